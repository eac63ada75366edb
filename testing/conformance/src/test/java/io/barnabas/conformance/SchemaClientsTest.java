package io.barnabas.conformance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.barnabas.admin.records.ShownRecord;
import io.barnabas.harness.JavaProcess;
import io.barnabas.world.simulated.fixtures.FreePorts;
import java.io.File;
import java.net.http.HttpClient;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.InvalidRecordException;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Confluent's Java, Python and JavaScript clients run at once against one node, whose topics refuse
 * records without a fitting schema. Each evolves the schemas of the one before, and reads all
 * records.
 */
class SchemaClientsTest {
  private static final int LIMIT_SECONDS = 300;
  private static final List<String> TOPICS = List.of("avro", "json", "protobuf");

  private static final List<String> AVRO =
      List.of("read avro java Oslo", "read avro python Zürich", "read avro javascript Kyoto");

  private static final List<String> OTHERS =
      List.of(
          "read json python Zürich",
          "read json javascript Kyoto",
          "read json java Oslo",
          "read protobuf java Oslo",
          "read protobuf python Zürich",
          "read protobuf javascript Kyoto");

  @TempDir Path directory = Path.of("target");

  @Test
  void whatOneClientWritesTheOthersAndTheConsoleRead() throws Exception {
    ForeignClient.PYTHON_SERIALIZERS.mustBeInstalled();
    ForeignClient.JAVASCRIPT_SERIALIZERS.mustBeInstalled();
    List<Integer> ports = FreePorts.several(2);
    String bootstrap = "127.0.0.1:" + ports.get(0);
    String registry = "http://127.0.0.1:" + ports.get(1);
    Map<String, String> settings =
        Map.of(
            "listeners",
            "PLAINTEXT://" + bootstrap,
            "schema.registry.listener",
            registry,
            "group.initial.rebalance.delay.ms",
            "0");
    try (ConsoleNode node = ConsoleNode.begin(directory.resolve("data"), settings)) {
      RecordsApi console =
          new RecordsApi(HttpClient.newHttpClient(), node.awaitUrl().replaceFirst("/$", ""), "");
      for (String topic : TOPICS) {
        console.expect(
            200,
            "POST",
            "topics",
            Map.of("topic", topic, "settings", Map.of("value.schema.validation", "refuse")));
      }

      Map<String, String> outputs = runClients(bootstrap, registry);

      List<String> all = Stream.concat(AVRO.stream(), OTHERS.stream()).toList();
      assertThat(outputs.get("java"))
          .contains(AVRO)
          .contains("versions [1, 2, 3]")
          .contains("evolved JSON to version 3 with address.json of JSON")
          .contains("evolved PROTOBUF to version 3 with address.proto of PROTOBUF")
          .containsPattern("refused JSON .*note")
          .containsPattern("refused PROTOBUF .*note");
      assertThat(outputs.get("python")).contains(all).containsPattern("refused 409 .*price");
      assertThat(outputs.get("javascript")).contains(all);
      assertThat(decoded(console, "avro"))
          .satisfiesExactly(
              java -> assertThat(java).contains("\"Oslo\""),
              python -> assertThat(python).contains("\"Zürich\"", "\"count\":2"),
              javascript -> assertThat(javascript).contains("\"Kyoto\"", "\"note\":\"new\""));
      for (String topic : List.of("json", "protobuf")) {
        assertThat(decoded(console, topic))
            .satisfiesExactly(
                python -> assertThat(python).contains("\"city\":\"Zürich\""),
                javascript -> assertThat(javascript).contains("\"Kyoto\"", "\"note\":\"new\""),
                java -> assertThat(java).contains("\"Oslo\"", "\"rush\":true"));
      }
      explainNamesAClientWithoutASerializer(console, bootstrap);
    }
  }

  /** A topic's values as the console shows them, the oldest first. */
  private static List<String> decoded(RecordsApi console, String topic) throws Exception {
    return console.search(topic, Map.of("valueFormat", "schema")).records().stream()
        .sorted(Comparator.comparingLong(ShownRecord::offset))
        .map(each -> each.value().orElseThrow().decoded().orElseThrow())
        .map(each -> each.json().orElseGet(each::toString))
        .toList();
  }

  /** The output of each. The first client that fails ends the others, which would wait for it. */
  private Map<String, String> runClients(String bootstrap, String registry) throws Exception {
    List<String> quickStart =
        List.of("-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-Dstdout.encoding=UTF-8");
    Map<String, List<String>> commands =
        Map.of(
            "java",
                JavaProcess.command(
                    quickStart, flinkClassPath(), "flink/SchemasClient.java", List.of()),
            "python",
                List.of(
                    ForeignClient.NEW_PYTHON, "-X", "utf8", "src/test/python/schemas_confluent.py"),
            "javascript", List.of("node", "src/test/javascript/schemas_confluent.js"));
    Map<String, Process> running = new TreeMap<>();
    try {
      for (var each : commands.entrySet()) {
        List<String> command =
            Stream.concat(each.getValue().stream(), Stream.of(bootstrap, registry)).toList();
        File output = directory.resolve(each.getKey()).toFile();
        running.put(
            each.getKey(),
            new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(output).start());
      }
      Await.until(
          "the clients end",
          LIMIT_SECONDS * 1_000,
          () ->
              running.values().stream().noneMatch(Process::isAlive)
                  || running.values().stream()
                      .anyMatch(each -> !each.isAlive() && each.exitValue() != 0));
      Map<String, String> outputs = new TreeMap<>();
      for (String name : running.keySet()) {
        outputs.put(name, Files.readString(directory.resolve(name)));
      }
      assertThat(
              running.values().stream().allMatch(each -> !each.isAlive() && each.exitValue() == 0))
          .as("%s", outputs)
          .isTrue();
      return outputs;
    } finally {
      running.values().forEach(Process::destroyForcibly);
    }
  }

  private static String flinkClassPath() throws Exception {
    List<String> jars = new ArrayList<>(List.of("target/flink/*"));
    for (Class<?> type : List.of(KafkaProducer.class, Class.forName("org.slf4j.Logger"))) {
      jars.add(
          Path.of(type.getProtectionDomain().getCodeSource().getLocation().toURI()).toString());
    }
    return String.join(File.pathSeparator, jars);
  }

  private static void explainNamesAClientWithoutASerializer(RecordsApi console, String bootstrap)
      throws Exception {
    console.expect(
        200,
        "POST",
        "topics",
        Map.of("topic", "counted", "settings", Map.of("value.schema.validation", "count")));
    Map<String, Object> config = Map.of("bootstrap.servers", bootstrap, "client.id", "legacy");
    try (var producer =
        new KafkaProducer<>(config, new StringSerializer(), new StringSerializer())) {
      producer.send(new ProducerRecord<>("counted", "plain text")).get();
      assertThatThrownBy(() -> producer.send(new ProducerRecord<>("avro", "plain text")).get())
          .hasCauseInstanceOf(InvalidRecordException.class)
          .hasMessageContaining("avro-value");
      assertThat(console.expect(200, "GET", "explain/topic?topic=counted", ""))
          .contains("WRONG_SCHEMA_STORED", "'legacy'", "counted-value");
      assertThat(console.expect(200, "GET", "explain/topic?topic=avro", ""))
          .contains("WRITES_REFUSED", "'legacy'");
      assertThat(console.expect(200, "GET", "explain/client?client=legacy", ""))
          .contains("WRONG_SCHEMA", "They are stored.", "fail with INVALID_RECORD");
    }
  }
}
