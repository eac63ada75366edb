package io.barnabas.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.admin.schemas.Decoded;
import io.barnabas.harness.BrokerProcess;
import io.barnabas.harness.ClassPaths;
import io.barnabas.reports.json.Json;
import io.barnabas.world.simulated.fixtures.FreePorts;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Base64;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Large schemas on a node with 128 MiB of heap, which exits if that is exhausted. */
@Tag("slow")
class SchemaHeapTest {
  private static final int AT_ONCE = 3;
  private static final String COMPATIBLE = "{\"is_compatible\":true}";
  private static final int HUGE_ID = 100;

  /** Valid, and within all limits of a schema. */
  private static final String HUGE =
      "{\"allOf\":[" + String.join(",", Collections.nCopies(99_000, "{}")) + "]}";

  private final HttpClient http = HttpClient.newHttpClient();
  private final List<Integer> ports = FreePorts.several(2);
  private final String registry = "http://127.0.0.1:" + ports.get(0);
  private final RecordsApi console = new RecordsApi(http, "http://127.0.0.1:" + ports.get(1), "");

  @TempDir Path directory = Path.of("target");

  @Test
  void theyTakeTurnsOrAreRefusedInTheRegistryAndInTheConsole() throws Exception {
    ClassPaths paths = ClassPaths.ofBuild();
    try (BrokerProcess node =
        BrokerProcess.barnabas(
            paths,
            directory,
            StartCache.options(paths.barnabas(), "-Xmx128m", "-XX:+ExitOnOutOfMemoryError"),
            Map.of("schema.registry.listener", registry, "http.listener", console.console()))) {
      Await.until("the console serves", 60_000, this::isListed);
      for (int id = 1; id <= 2; id++) {
        assertThat(
                post("/subjects/t%s-value/versions".formatted(id), "JSON", large(id)).join().body())
            .isEqualTo("{\"id\":%s}".formatted(id));
      }
      String trial = "/compatibility/subjects/t1-value/versions";
      assertThat(atOnce(trial, HUGE))
          .allSatisfy(body -> assertThat(body).contains("42209", "24 MiB", "larger heap"));
      assertThat(post(trial, "AVRO", manyAliases()).join().body()).contains("42209");
      String fields = numbered(13_000, "int32 f%1$s = %1$s;", "");
      String text = "syntax = \"proto3\"; message M {" + fields + "}";
      assertThat(post(trial, "PROTOBUF", text).join().body()).contains("42209");
      // A descriptor of empty messages, whose names have six bytes.
      byte[] messages = numbered(13_000, "\42\10\12\6M%05d", "").getBytes(StandardCharsets.UTF_8);
      assertThat(
              post(trial, "PROTOBUF", Base64.getEncoder().encodeToString(messages)).join().body())
          .contains("42209");
      // On a slow machine the last ones have waited for too long.
      assertThat(atOnce(trial, large(3)))
          .allMatch(body -> body.equals(COMPATIBLE) || body.contains("50301"));
      assertThat(post(trial, "JSON", large(3)).join().body()).isEqualTo(COMPATIBLE);

      produce(node);
      Await.until(
          "the huge schema is read", 60_000, () -> get(registry + "/subjects").contains("huge"));
      List<Decoded> shown =
          console.search("t1", Map.of("valueFormat", "schema")).records().stream()
              .map(record -> record.value().orElseThrow().decoded().orElseThrow())
              .toList();
      assertThat(shown)
          .map(each -> each.json().isPresent())
          .containsExactly(true, true, false, true);
      assertThat(shown.get(2).problem().orElseThrow()).contains("MiB of heap", "consume --decode");
      assertThat(encode("t1-value").statusCode()).isEqualTo(200);
      assertThat(encode("huge").body()).contains("MiB of heap", "produce --encode");

      for (String share : List.of("parsed_schemas", "console")) {
        String level = "barnabas_heap_share_used_bytes{share=\"%s\"} 0\n".formatted(share);
        Await.until(
            "all is given back", 60_000, () -> get(console.console() + "/metrics").contains(level));
      }
    }
  }

  private boolean isListed() throws Exception {
    return console.send("GET", "subjects", "").statusCode() == 200;
  }

  /** Two of these fit into the registry's share, and no more. */
  private static String large(int title) {
    return IntStream.range(0, 5_000)
        .mapToObj("\"p%s\":{\"type\":\"string\"}"::formatted)
        .collect(Collectors.joining(",", "{\"title\":\"" + title + "\",\"properties\":{", "}}"));
  }

  /** Each alias has a copy of the long namespace. */
  private static String manyAliases() {
    return "{\"type\":\"fixed\",\"size\":1,\"name\":\"F\",\"namespace\":\"%s\",\"aliases\":[%s]}"
        .formatted("n".repeat(500), numbered(9_900, "\"a%s\"", ","));
  }

  private static String numbered(int count, String format, String separator) {
    return IntStream.rangeClosed(1, count)
        .mapToObj(i -> String.format(Locale.ROOT, format, i))
        .collect(Collectors.joining(separator));
  }

  private List<String> atOnce(String path, String schema) {
    var sent = IntStream.range(0, AT_ONCE).mapToObj(_ -> post(path, "JSON", schema)).toList();
    return sent.stream().map(response -> response.join().body()).toList();
  }

  private CompletableFuture<HttpResponse<String>> post(String path, String type, String schema) {
    String body = Json.of(Map.of("schemaType", type, "schema", schema));
    return http.sendAsync(
        HttpRequest.newBuilder(URI.create(registry + path))
            .POST(HttpRequest.BodyPublishers.ofString(body))
            .build(),
        HttpResponse.BodyHandlers.ofString());
  }

  private String get(String url) throws Exception {
    var request = HttpRequest.newBuilder(URI.create(url)).build();
    return http.send(request, HttpResponse.BodyHandlers.ofString()).body();
  }

  private HttpResponse<String> encode(String subject) throws Exception {
    Map<String, ?> encoding = Map.of("format", "schema", "subject", subject);
    return console.send(
        "POST",
        "topics/t1/records",
        Map.of("record", Map.of("value", "{}", "valueEncoding", encoding)));
  }

  /** The huge schema comes as from a registry with a larger heap. */
  private static void produce(BrokerProcess node) throws Exception {
    var key = Map.of("keytype", "SCHEMA", "subject", "huge", "version", 1);
    var version = Map.of("id", HUGE_ID, "schemaType", "JSON", "schema", HUGE);
    Map<String, Object> config = Map.of("bootstrap.servers", node.bootstrapServers());
    try (var producer =
        new KafkaProducer<>(config, new ByteArraySerializer(), new ByteArraySerializer())) {
      producer
          .send(new ProducerRecord<>("_schemas", Json.bytesOf(key), Json.bytesOf(version)))
          .get();
      for (int id : List.of(1, 2, HUGE_ID, 1)) {
        var value =
            ByteBuffer.allocate(7)
                .put((byte) 0)
                .putInt(id)
                .put("{}".getBytes(StandardCharsets.UTF_8));
        producer.send(new ProducerRecord<>("t1", value.array())).get();
      }
    }
  }
}
