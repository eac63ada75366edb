package io.barnabas.bench;

import java.util.List;

/** Something that is measured on brokers that are started for it. */
interface Measure {

  /** What the command line calls it. */
  String name();

  /** Whether a run that names no measures takes this one. */
  default boolean isTakenUnasked() {
    return true;
  }

  /** Whether a contender takes part: not if what sets it apart from another changes nothing. */
  boolean concerns(Contender contender);

  /** Starts the contender, measures it, notes the figures and ends it. */
  void take(Turn turn) throws Exception;

  /** All there are, in the order of the table. */
  static List<Measure> all() {
    return List.of(
        new ProduceMeasure(100),
        new ProduceMeasure(1_000),
        new LatencyMeasure(),
        new PartitionsMeasure(),
        new ManyPartitionsMeasure(),
        new ForcedMeasure(),
        new GrowthMeasure(),
        new ColdReadersMeasure(),
        new ConsumeMeasure(),
        new StartMeasure(),
        new CrashStartMeasure(),
        new SecurityMeasure(),
        new ScrapeMeasure(),
        new ClusterProduceMeasure(),
        new ClusterPacedMeasure(),
        new FailoverMeasure(),
        new ClusterRestartMeasure(),
        new GroupsMeasure(),
        TransactionMeasure.ofLoads("transactions", /* isCluster= */ false),
        TransactionMeasure.ofLoads("cluster-transactions", /* isCluster= */ true),
        TransactionMeasure.ofIds("transactional-ids", /* isCluster= */ false),
        TransactionMeasure.ofIds("cluster-transactional-ids", /* isCluster= */ true));
  }
}
