package trials;

import io.barnabas.testkit.TestCluster;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;

/** Uses one cluster after the other, and restarts a node of each. Every fifth has three nodes. */
public final class ManyClusters {
  private ManyClusters() {}

  /** The argument is the number of clusters. */
  public static void main(String[] arguments) throws Exception {
    int count = Integer.parseInt(arguments[0]);
    for (int i = 1; i <= count; i++) {
      var builder = TestCluster.builder().nodes(i % 5 == 0 ? 3 : 1);
      // The producer would not find this topic at another cluster's port.
      String topic = ProcessHandle.current().pid() + "-" + i;
      builder.topic(topic, 1).setting("auto.create.topics.enable", "false");
      try (TestCluster cluster = builder.start();
          var producer =
              new KafkaProducer<>(
                  cluster.clientConfig(), new StringSerializer(), new StringSerializer())) {
        producer.send(new ProducerRecord<>(topic, "before")).get();
        cluster.leader(topic, 0).kill();
        cluster.heal();
        if (producer.send(new ProducerRecord<>(topic, "after")).get().offset() != 1) {
          throw new AssertionError(cluster.diagnostics());
        }
      }
    }
    System.out.println("result: " + count + " clusters");
  }
}
