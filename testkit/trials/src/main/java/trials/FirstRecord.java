package trials;

import io.barnabas.testkit.BarnabasTest;
import io.barnabas.testkit.TestCluster;
import java.io.PrintWriter;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Test;
import org.junit.platform.engine.discovery.DiscoverySelectors;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;
import org.junit.platform.launcher.listeners.SummaryGeneratingListener;
import org.springframework.kafka.test.EmbeddedKafkaBroker;
import org.springframework.kafka.test.context.EmbeddedKafka;

/** Runs one JUnit test, and prints the time from its start to its first acknowledged record. */
public final class FirstRecord {
  private static final CompletableFuture<Long> ACKNOWLEDGED_NANOS = new CompletableFuture<>();

  private FirstRecord() {}

  /** The argument names one of the test classes below. */
  public static void main(String[] arguments) {
    var launcher = LauncherFactory.create();
    var test = DiscoverySelectors.selectClass(FirstRecord.class.getName() + "$" + arguments[0]);
    var plan = launcher.discover(LauncherDiscoveryRequestBuilder.request().selectors(test).build());
    var listener = new SummaryGeneratingListener();
    // The clock starts with JUnit's engine. Before that, a listener of Spring sets up its logging.
    var beganNanos = new CompletableFuture<Long>();
    var clock =
        new TestExecutionListener() {
          @Override
          public void executionStarted(TestIdentifier started) {
            beganNanos.complete(System.nanoTime());
          }
        };
    launcher.execute(plan, listener, clock);
    listener.getSummary().printFailuresTo(new PrintWriter(System.err, true));
    if (!ACKNOWLEDGED_NANOS.isDone()) {
      System.exit(1);
    }
    System.out.println("result: " + (ACKNOWLEDGED_NANOS.join() - beganNanos.join()) / 1_000_000);
    System.exit(0);
  }

  private static void produce(String servers) throws Exception {
    Map<String, Object> config = Map.of("bootstrap.servers", servers);
    try (var producer =
        new KafkaProducer<>(config, new StringSerializer(), new StringSerializer())) {
      producer.send(new ProducerRecord<>("t", "first")).get();
      ACKNOWLEDGED_NANOS.complete(System.nanoTime());
    }
  }

  @BarnabasTest(topics = "t")
  static class Barnabas1 {
    @Test
    void test(TestCluster cluster) throws Exception {
      produce(cluster.bootstrapServers());
    }
  }

  @BarnabasTest(nodes = 3, topics = "t")
  static class Barnabas3 extends Barnabas1 {}

  @EmbeddedKafka(topics = "t", partitions = 1)
  static class Kafka1 {
    @Test
    void test(EmbeddedKafkaBroker cluster) throws Exception {
      produce(cluster.getBrokersAsString());
    }
  }

  @EmbeddedKafka(count = 3, topics = "t", partitions = 1)
  static class Kafka3 extends Kafka1 {}
}
