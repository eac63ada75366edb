package io.barnabas.conformance;

import static io.barnabas.conformance.OpenApiCheck.at;
import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.world.simulated.fixtures.FreePorts;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Real responses fit the OpenAPI description; {@link ConsoleClient} compares each. */
@Tag("slow")
class ConsoleApiTest {
  /** A value for each name that a required parameter has. */
  private static final Map<String, String> EXAMPLES =
      Map.of(
          "topic",
          "orders",
          "partition",
          "0",
          "node",
          "1",
          "group",
          "billing",
          "client",
          "biller",
          "user",
          "alice",
          "program",
          "console",
          "subject",
          "orders-value");

  private static final String NEEDS_NO_MEMBERS = "/group/deletion";

  @TempDir Path directory = Path.of("target");

  @Test
  void everyGetRespondsAsDescribed() throws Exception {
    String address = "127.0.0.1:" + FreePorts.one();
    Map<String, String> settings =
        Map.of(
            "listeners",
            "PLAINTEXT://" + address,
            "group.initial.rebalance.delay.ms",
            "0",
            "schema.registry.listener",
            "http://127.0.0.1:" + FreePorts.one());
    try (ConsoleNode node = ConsoleNode.begin(directory, settings)) {
      ConsoleClient client = ConsoleClient.of(node.awaitUrl());
      client.post("/topics", "{'topic':'orders'}").ok();
      client
          .post(
              "/topics/orders/records",
              "{'record':{'key':'k','valueBase64':'/w==','headers':[{'name':'h','value':'v'}]}}")
          .ok();
      client.post("/topics/orders/records/search", "{}").ok();
      schemasAndDecodedRecords(client, address);
      try (KafkaConsumer<String, String> consumer = consumer(address)) {
        consumer.subscribe(List.of("orders"));
        Await.until(
            "a record is read", 60_000, () -> !consumer.poll(Duration.ofMillis(100)).isEmpty());
        consumer.commitSync();
        for (Map.Entry<?, ?> path : client.api().paths().entrySet()) {
          if (at(path.getValue()).get("get") instanceof Map<?, ?> operation
              && !String.valueOf(path.getKey()).endsWith(NEEDS_NO_MEMBERS)) {
            client.get(target(String.valueOf(path.getKey()), operation)).ok();
          }
        }
      }
      client.get(NEEDS_NO_MEMBERS + "?group=billing").ok();
      assertThat(client.post("/dev/nodes/1/kill", "").status()).isEqualTo(404);
      assertThat(client.with("X-Forwarded-For", "10.0.0.1").get("/explain/cluster").status())
          .isEqualTo(403);

      Map<?, ?> error = Map.of("$ref", "#/components/schemas/ErrorResponse");
      assertThat(client.api().faults(error, "{\"error\":1,\"more\":2}"))
          .as("the check can fail")
          .hasSize(3);
    }
  }

  private static void schemasAndDecodedRecords(ConsoleClient client, String address)
      throws Exception {
    SchemaPagesTest.register(address, "orders-value", "\"long\"");
    assertThat(
            client
                .post("/subject/trial", "{'subject':'orders-value','type':'avro','schema':'[]'}")
                .ok())
        .contains("\"compatible\":false", "MISSING_UNION_BRANCH", "\"REMOVED\"");
    client
        .post(
            "/topics/orders/records",
            "{'record':{'value':'9007199254740993','valueEncoding':{'format':'schema'}}}")
        .ok();
    String search = "{'valueFormat':'schema','keyFormat':'long'}";
    assertThat(client.post("/topics/orders/records/search", search).ok())
        .contains("\"json\":\"9007199254740993\"", "The key is no long: it has 1 byte, not 8.");
    assertThat(client.get("/topics/orders/records/export?valueFormat=schema&contains=4740993").ok())
        .endsWith("\"valueJson\":9007199254740993}\n")
        .hasLineCount(1);
  }

  private static KafkaConsumer<String, String> consumer(String address) {
    return new KafkaConsumer<>(
        Map.of(
            "bootstrap.servers",
            address,
            "group.id",
            "billing",
            "client.id",
            "biller",
            "auto.offset.reset",
            "earliest"),
        new StringDeserializer(),
        new StringDeserializer());
  }

  private static String target(String path, Map<?, ?> operation) {
    String target = path + "?";
    for (Object each : (List<?>) Objects.requireNonNull(operation.get("parameters"))) {
      String name = String.valueOf(at(each).get("name"));
      if (Objects.equals(at(each).get("required"), true)) {
        String value =
            Objects.requireNonNull(EXAMPLES.get(name), () -> path + " needs an example of " + name);
        String variable = "{" + name + "}";
        target =
            target.contains(variable)
                ? target.replace(variable, value)
                : target + name + "=" + value + "&";
      }
    }
    return target;
  }
}
