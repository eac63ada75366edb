package io.barnabas.bench.steady;

import io.barnabas.bench.client.BulkProducer;
import io.barnabas.bench.client.Endpoint;
import io.barnabas.bench.client.FirstRecord;
import io.barnabas.bench.client.KafkaTools;
import io.barnabas.bench.client.PacedProducer;
import io.barnabas.bench.meter.Figures;
import io.barnabas.bench.trial.NodesTrial;
import io.barnabas.harness.BrokerProcess;
import io.barnabas.harness.Commands;
import io.barnabas.harness.faults.CpuGroup;
import io.barnabas.harness.faults.Neighbours;
import java.io.IOException;
import java.util.List;
import java.util.Map;

/** One contender's round of loads by Kafka's producer. */
final class ProduceLoads {
  private static final int MANY_PARTITIONS = 1_000;
  private static final String MANY = "many";

  /** Longer than the brokers keep the files of a deleted topic. */
  private static final int DELETION_MS = 1_500;

  /** A load by ProducerPerformance, whose own JVM is still compiling. */
  private record Load(String title, int recordBytes, String acks, String compression) {}

  private static final Load LARGE = new Load("1000 B, acks=all", 1_000, "all", "none");
  private static final Load SMALL = new Load("100 B, acks=1", 100, "1", "none");
  private static final Load COMPRESSED = new Load("1000 B, acks=all, lz4", 1_000, "all", "lz4");
  private static final Load SPREAD =
      new Load("1000 B, acks=all, 1000 partitions", 1_000, "all", "none");

  private final NodesTrial trial;
  private int rounds;

  private ProduceLoads(NodesTrial trial) {
    this.trial = trial;
  }

  static ProduceLoads prepare(NodesTrial trial) throws IOException, InterruptedException {
    if (!trial.isCluster()) {
      trial.topics().create(MANY, MANY_PARTITIONS);
      FirstRecord.awaitAcknowledged(endpoint(trial), MANY, MANY_PARTITIONS);
    }
    return new ProduceLoads(trial);
  }

  private static Endpoint endpoint(NodesTrial trial) {
    return Endpoint.plain(trial.nodes().getFirst().address());
  }

  NodesTrial trial() {
    return trial;
  }

  /** Runs all loads, and leaves no dirty pages to the next contender. */
  void run(Figures figures) throws Exception {
    String topic = "round-" + ++rounds;
    trial.createServedTopic(topic);
    paced(figures, "5000/s of 1000 B, acks=all", topic);
    if (!trial.isCluster()) {
      besideNeighbours(figures, topic);
      byTool(figures, SMALL, topic);
      byTool(figures, COMPRESSED, topic);
      byTool(figures, SPREAD, MANY);
    }
    byTool(figures, LARGE, topic);
    byWarmClient(figures, topic);
    trial.deleteTopics(List.of(topic));
    Thread.sleep(DELETION_MS);
    Commands.run("sync");
  }

  private void besideNeighbours(Figures figures, String topic) throws Exception {
    if (CpuGroup.missing().isPresent()) {
      System.err.printf("  left out, %s: busy neighbours%n", CpuGroup.missing().get());
      return;
    }
    try (CpuGroup group = CpuGroup.ofLowestWeight();
        Neighbours neighbours = new Neighbours()) {
      neighbours.startLoops(Runtime.getRuntime().availableProcessors(), group.runner());
      paced(figures, "5000/s beside busy neighbours", topic);
    }
  }

  private void paced(Figures figures, String load, String topic) throws Exception {
    // The first second has the connections, and the producer's ID.
    int records = (1 + seconds()) * PacedProducer.PER_SECOND;
    figures.metered(
        pids(),
        load,
        () -> {
          PacedProducer.run(connection(), topic, NodesTrial.PARTITIONS, records)
              .report(figures, load, PacedProducer.PER_SECOND);
          return (long) records * PacedProducer.RECORD_BYTES;
        });
  }

  private void byTool(Figures figures, Load load, String topic) throws Exception {
    long records =
        trial.sizes().toolRecords(load.recordBytes())
            / (load.equals(SMALL) || trial.isCluster() ? 2 : 1);
    KafkaTools tools =
        new KafkaTools(connection(), trial.turn().classPaths(), trial.turn().scratch());
    String figure = "ProducerPerformance, " + load.title();
    figures.metered(
        pids(),
        figure,
        () -> {
          figures.add(
              figure + ": records/s",
              tools.producerPerformance(
                  topic, records, load.recordBytes(), load.acks(), load.compression()));
          return records * load.recordBytes();
        });
  }

  /** This client leaves the processors to the brokers, so it finds the limit of the disk. */
  private void byWarmClient(Figures figures, String topic) throws Exception {
    String figure = "a warm producer, 1000 B, acks=all";
    figures.metered(
        pids(),
        figure,
        () -> {
          BulkProducer.Outcome outcome =
              BulkProducer.run(connection(), topic, trial.sizes().loadSeconds(), Long.MAX_VALUE);
          figures.add(figure + ": records/s", outcome.recordsPerSecond());
          return outcome.records() * BulkProducer.RECORD_BYTES;
        });
  }

  private Map<String, String> connection() {
    return Map.of("bootstrap.servers", trial.bootstrapServers());
  }

  /** The latencies of three nodes vary more. */
  private int seconds() {
    return trial.sizes().loadSeconds() * (trial.isCluster() ? 2 : 1);
  }

  private List<Long> pids() {
    return trial.nodes().stream().map(BrokerProcess::pid).toList();
  }
}
