package io.barnabas.bench.limits;

import io.barnabas.bench.client.KafkaTools;
import io.barnabas.bench.client.KcatProducer;
import io.barnabas.bench.trial.Contender;
import io.barnabas.bench.trial.ContenderTurn;
import io.barnabas.bench.trial.FreshMeasure;
import java.util.Map;

/** The rate that each client of the produce measures reaches if its records are discarded. */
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
  public void take(ContenderTurn turn) throws Exception {
    javaProducer(turn, PARTITIONS, 1_000, 1);
    javaProducer(turn, PARTITIONS, 100, 1);
    javaProducer(turn, turn.sizes().partitions(), 1_000, 2);
    try (DiscardingBroker broker = new DiscardingBroker(PARTITIONS);
        KcatProducer kcat =
            new KcatProducer(broker.bootstrapServer(), turn.scratch(), turn.sizes().toolMiB())) {
      turn.add("records discarded, librdkafka: records/s", kcat.send(DiscardingBroker.TOPIC));
    }
  }

  /** Sends as many records as the measure that it is compared with, or a part of them. */
  private static void javaProducer(ContenderTurn turn, int partitions, int recordBytes, int part)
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
}
