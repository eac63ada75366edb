package io.barnabas.chaos.scenario.takeover;

import io.barnabas.chaos.scenario.Report;
import io.barnabas.chaos.scenario.Scenario;
import io.barnabas.chaos.scenario.Testbed;
import io.barnabas.harness.BrokerProcess;
import io.barnabas.harness.KafkaRelease;
import io.barnabas.harness.Reads;
import io.barnabas.harness.TakeoverCluster;
import io.barnabas.harness.Until;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.LongAdder;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Measures the pause of a takeover, and that of a plain restart of the same Kafka. */
@Command(
    name = "takeover-pause",
    header = "The pause of one Kafka node's takeover, beside that of its restart.",
    description =
        "Both count from the signal that stops Kafka. The data is in the page cache, if it fits.")
public final class TakeoverPauseScenario extends Scenario {
  private static final String TOPIC = "filled";
  private static final int RECORD_BYTES = 16_000;
  private static final int STOP_SECONDS = 600;
  private static final Map<String, String> IMPATIENT =
      Map.of(
          "linger.ms", "0",
          // Otherwise a new partition may take the second batch first, and then never the first.
          "max.in.flight.requests.per.connection", "1",
          "reconnect.backoff.ms", "20",
          "reconnect.backoff.max.ms", "20",
          "retry.backoff.ms", "20",
          "retry.backoff.max.ms", "20",
          "delivery.timeout.ms", "900000");

  @Option(names = "--megabytes", description = "Of records. Default: ${DEFAULT-VALUE}.")
  private int megabytes = 1_000;

  @Option(names = "--partitions", description = "Default: ${DEFAULT-VALUE}.")
  private int partitions = 1_000;

  @Option(
      names = "--voters",
      description = "With controller.quorum.voters, so that Barnabas runs a quorum of one.")
  private boolean hasVoters;

  @Override
  protected String run(Testbed bed, Report report) throws Exception {
    var layout =
        new TakeoverCluster.Layout(
            KafkaRelease.KRAFT_4_4, 1, !hasVoters, BrokerProcess.KAFKA_JVM, Map.of());
    try (TakeoverCluster cluster = new TakeoverCluster(layout, bed.launcher(), bed.directory())) {
      cluster.startKafka(cluster.ids());
      cluster.clients().createTopic(new NewTopic(TOPIC, partitions, (short) 1));
      long records = megabytes * 1_000_000L / RECORD_BYTES;
      try (var producer = cluster.clients().producer(IMPATIENT)) {
        for (long i = 0; i < records; i++) {
          var _ =
              producer.send(
                  new ProducerRecord<>(
                      TOPIC, (int) (i % partitions), null, new byte[RECORD_BYTES]));
        }
        producer.flush();
        // Otherwise the first stop would flush all records, and the second none.
        cluster.node(1).stop();
        cluster.startKafka(cluster.ids());
        for (var each : sendToAll(producer)) {
          each.get();
        }
        report.tell("%,d MB in %,d partitions.", megabytes, partitions);
        report.tell(
            "%n%s", TakeoverCluster.succeeded(cluster.takeover("check", 1)).strip().indent(4));
        report.table(
            "ms until",
            "Kafka has ended",
            "the first acknowledgement",
            "all partitions acknowledge");
        measure("Kafka's restart", cluster, producer, () -> cluster.launchKafka(1), report);
        measure(
            "the takeover",
            cluster,
            producer,
            () -> cluster.launchBarnabas(1, "--take-over"),
            report);
      }
      LongAdder found = new LongAdder();
      try (var consumer = cluster.clients().consumer(Map.of())) {
        Reads.topic(consumer, TOPIC, _ -> found.increment());
      }
      if (found.sum() != records + 3L * partitions) {
        report.complain(
            "the topic has %s records, not %s".formatted(found, records + 3L * partitions));
      }
    }
    return "All records are there.";
  }

  private void measure(
      String name,
      TakeoverCluster cluster,
      Producer<byte[], byte[]> producer,
      Callable<BrokerProcess> next,
      Report report)
      throws Exception {
    long beganNanos = System.nanoTime();
    if (!cluster.node(1).stop(STOP_SECONDS)) {
      report.complain("Kafka did not stop by itself");
    }
    long endedMs = Until.millisSince(beganNanos);
    BrokerProcess node = next.call();
    List<CompletableFuture<RecordMetadata>> sent = sendToAll(producer);
    CompletableFuture.anyOf(sent.toArray(CompletableFuture[]::new)).get();
    long firstMs = Until.millisSince(beganNanos);
    CompletableFuture.allOf(sent.toArray(CompletableFuture[]::new)).get();
    report.row(name, endedMs, firstMs, Until.millisSince(beganNanos));
    node.awaitReady();
  }

  private List<CompletableFuture<RecordMetadata>> sendToAll(Producer<byte[], byte[]> producer) {
    List<CompletableFuture<RecordMetadata>> sent = new ArrayList<>();
    for (int partition = 0; partition < partitions; partition++) {
      CompletableFuture<RecordMetadata> done = new CompletableFuture<>();
      var _ =
          producer.send(
              new ProducerRecord<>(TOPIC, partition, null, new byte[1]),
              (where, failure) -> {
                if (failure == null) {
                  done.complete(where);
                } else {
                  done.completeExceptionally(failure);
                }
              });
      sent.add(done);
    }
    return sent;
  }
}
