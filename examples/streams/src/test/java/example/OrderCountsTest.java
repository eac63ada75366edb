package example;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.barnabas.testkit.TestCluster;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.LongDeserializer;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Uses a cluster without the annotation, as any test framework can. */
class OrderCountsTest {
  @Test
  void eachOrderCountsOnceDespiteALostCommitResponseAndACrash(@TempDir Path state)
      throws Exception {
    try (var cluster = TestCluster.builder().topic("orders", 1).topic("counts", 1).start();
        var streams = OrderCounts.start(cluster.bootstrapServers(), state)) {
      order(cluster, "tea");

      cluster.node(1).dropNextResponses("EndTxn", 1);
      order(cluster, "milk");
      cluster.node(1).awaitFaultsHit();

      cluster.node(1).kill();
      cluster.node(1).restart();
      order(cluster, "sugar");

      assertEquals(List.of(1L, 2L, 3L), committedCounts(cluster));
    }
  }

  private static void order(TestCluster cluster, String item) throws Exception {
    try (var producer =
        new KafkaProducer<>(
            cluster.clientConfig(), new StringSerializer(), new StringSerializer())) {
      producer.send(new ProducerRecord<>("orders", "alice", item)).get();
    }
    cluster.awaitNoLag("order-counts");
  }

  private static List<Long> committedCounts(TestCluster cluster) throws Exception {
    TopicPartition partition = new TopicPartition("counts", 0);
    Map<String, Object> config = cluster.clientConfig();
    config.put("isolation.level", "read_committed");
    config.put("auto.offset.reset", "earliest");
    try (var admin = Admin.create(cluster.clientConfig());
        var consumer =
            new KafkaConsumer<>(config, new StringDeserializer(), new LongDeserializer())) {
      var offsets = admin.listOffsets(Map.of(partition, OffsetSpec.latest()));
      long end = offsets.partitionResult(partition).get().offset();
      consumer.assign(List.of(partition));
      List<Long> counts = new ArrayList<>();
      while (consumer.position(partition) < end) {
        consumer.poll(Duration.ofMillis(100)).forEach(record -> counts.add(record.value()));
      }
      return counts;
    }
  }
}
