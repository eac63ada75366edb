package io.barnabas.testkit.node;

import io.barnabas.admin.Blocking;
import io.barnabas.cli.Logging;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.slf4j.LoggerFactory;

/** Runs a whole test cluster in one process, so that the JVM learns what its AOT cache needs. */
public final class Rehearsal {
  private static final String NAME = "rehearsal";

  private Rehearsal() {}

  /**
   * Starts the nodes, produces and consumes once, and exits. The arguments are the files with the
   * nodes' settings.
   */
  public static void main(String[] arguments) {
    Locale.setDefault(Locale.ROOT);
    Logging.configure("start");
    try (ExecutorService threads = Executors.newCachedThreadPool()) {
      List<Future<HostedNode>> starting =
          Stream.of(arguments)
              .map(file -> threads.submit(() -> new HostedNode(Path.of(file))))
              .toList();
      use(starting.stream().map(Blocking::await).toList().getLast());
      System.exit(0);
    } catch (IOException | RuntimeException e) {
      LoggerFactory.getLogger(Rehearsal.class).error("The rehearsal has failed", e);
      Runtime.getRuntime().halt(1);
    }
  }

  private static void use(HostedNode node) throws IOException {
    node.run("create-topic", List.of(NAME, "1"));
    Map<String, Object> config =
        Map.of(
            "bootstrap.servers", node.address(), "group.id", NAME, "auto.offset.reset", "earliest");
    try (var producer =
            new KafkaProducer<>(config, new StringSerializer(), new StringSerializer());
        var consumer =
            new KafkaConsumer<>(config, new StringDeserializer(), new StringDeserializer())) {
      Blocking.await(producer.send(new ProducerRecord<>(NAME, NAME)));
      consumer.subscribe(List.of(NAME));
      consumer.poll(Duration.ofMinutes(1));
      consumer.commitSync();
      node.run("check-lag", List.of(NAME));
    }
  }
}
