package io.barnabas.bench.limits;

import io.barnabas.bench.client.KafkaTools;
import io.barnabas.bench.client.KcatProducer;
import io.barnabas.bench.trial.Contender;
import io.barnabas.bench.trial.FreshMeasure;
import io.barnabas.bench.trial.Turn;
import java.util.Map;

/**
 * The loads of the produce measures without a broker: the rate that each client reaches if its
 * records are discarded, and what the kernel and the disk need to store as many bytes durably.
 */
public final class FloorMeasure implements FreshMeasure {
  private static final int PARTITIONS = 6;

  @Override
  public String name() {
    return "floor";
  }

  /** No broker runs, so one column has the figures. */
  @Override
  public boolean concerns(Contender contender) {
    return contender == Contender.BARNABAS;
  }

  @Override
  public void take(Turn turn) throws Exception {
    javaProducer(turn, PARTITIONS, 1_000, 1);
    javaProducer(turn, PARTITIONS, 100, 1);
    javaProducer(turn, turn.sizes().partitions(), 1_000, 2);
    try (DiscardingBroker broker = new DiscardingBroker(PARTITIONS);
        KcatProducer kcat =
            new KcatProducer(broker.bootstrapServer(), turn.scratch(), turn.sizes().toolMiB())) {
      turn.add("records discarded, librdkafka: records/s", kcat.send(DiscardingBroker.TOPIC));
    }
    // The Java producer has five requests in flight, each with a batch of 16 KB per partition.
    bare(turn, 1, 5 * PARTITIONS * 16_000, 1, 1);
    bare(turn, 3, 5 * PARTITIONS * 16_000 / 3, 1, 3);
    // librdkafka sends batches of 1 MB.
    bare(turn, 1, 1_000_000, 1, PARTITIONS);
    bare(turn, 3, 1_000_000, 1, PARTITIONS);
    // Each partition is fsynced once while half of the journal fills, eight of them at a time.
    bare(turn, 1, 64_000, turn.sizes().partitions() / 8, 8);
    // A recovery writes and fsyncs each partition once, 64 of them at a time.
    int files = Math.max(1, turn.sizes().veryManyPartitions() / 64);
    new BareReplicas(1, 12_000, files, 64, files)
        .measure(turn.directory(), turn, "no broker, %s files of 12 KB".formatted(64 * files));
    new BareReplicas(3, 1_000, 1, 1, 1_000)
        .measure(turn.directory(), turn, "no broker, 3 replicas, one record of 1000 B at a time");
  }

  /** Sends as many records as the measure that it is compared with, or a part of them. */
  private static void javaProducer(Turn turn, int partitions, int recordBytes, int part)
      throws Exception {
    try (DiscardingBroker broker = new DiscardingBroker(partitions)) {
      KafkaTools tools =
          new KafkaTools(
              Map.of("bootstrap.servers", broker.bootstrapServer()),
              turn.classPaths(),
              turn.scratch());
      long records = turn.sizes().toolRecords(recordBytes, turn.contender()) / part;
      turn.add(
          "records discarded, ProducerPerformance, %s partitions, %s B: records/s"
              .formatted(partitions, recordBytes),
          tools
              .producerPerformance(DiscardingBroker.TOPIC, records, recordBytes, "all")
              .recordsPerSecond());
    }
  }

  private static void bare(Turn turn, int replicas, int roundBytes, int files, int groups)
      throws Exception {
    int rounds = (int) Math.max(1, ((long) turn.sizes().toolMiB() << 20) / roundBytes / groups);
    String figure =
        "no broker, %s replicas, %s files, fsync per %s KB"
            .formatted(replicas, files * groups, roundBytes / 1_000);
    new BareReplicas(replicas, roundBytes, files, groups, rounds)
        .measure(turn.directory(), turn, figure);
  }
}
