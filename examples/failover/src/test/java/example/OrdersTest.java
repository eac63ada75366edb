package example;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.barnabas.testkit.BarnabasTest;
import io.barnabas.testkit.TestCluster;
import java.util.List;
import org.junit.jupiter.api.Test;

@BarnabasTest(
    nodes = 3,
    topics = {"orders", "plain", "idempotent"})
class OrdersTest {
  private final TestCluster cluster;

  OrdersTest(TestCluster cluster) {
    this.cluster = cluster;
  }

  @Test
  void producerAndConsumerSurviveAFailover() throws Exception {
    try (var writer = new OrderWriter(cluster.bootstrapServers(), true);
        var reader = new OrderReader(cluster.bootstrapServers(), "billing", "orders")) {
      writer.write("orders", "tea");
      cluster.awaitNoLag("billing");

      cluster.leader("orders", 0).kill();

      writer.write("orders", "milk");
      cluster.awaitNoLag("billing");
      assertEquals(List.of("tea", "milk"), reader.orders());
    }
  }

  @Test
  void aLostAcknowledgementDuplicatesARecordWithoutIdempotence() throws Exception {
    assertEquals(List.of("tea", "tea"), writeWithLostAcknowledgement("plain", false));
  }

  @Test
  void idempotencePreventsTheDuplicate() throws Exception {
    assertEquals(List.of("tea"), writeWithLostAcknowledgement("idempotent", true));
  }

  private List<String> writeWithLostAcknowledgement(String topic, boolean isIdempotent)
      throws Exception {
    String group = topic + "-readers";
    try (var writer = new OrderWriter(cluster.bootstrapServers(), isIdempotent);
        var reader = new OrderReader(cluster.bootstrapServers(), group, topic)) {
      cluster.leader(topic, 0).dropNextResponses("Produce", 1);
      writer.write(topic, "tea");
      cluster.leader(topic, 0).awaitFaultsHit();
      cluster.awaitNoLag(group);
      return reader.orders();
    }
  }
}
