package io.barnabas.bench.transactions;

import io.barnabas.bench.trial.Measure;
import io.barnabas.bench.trial.NodesMeasure;
import io.barnabas.harness.BrokerProcess;
import java.util.List;
import java.util.Map;

/** Transactions on one node or on three. */
public final class TransactionMeasure {
  /** Both brokers come with so many partitions in each topic of their coordinators. */
  private static final int INTERNAL_PARTITIONS = 50;

  /** {@link BrokerProcess} would give a single node of Kafka one partition in each. */
  private static final Map<String, String> SETTINGS =
      Map.of(
          "offsets.topic.num.partitions", "" + INTERNAL_PARTITIONS,
          "transaction.state.log.num.partitions", "" + INTERNAL_PARTITIONS);

  private TransactionMeasure() {}

  /** How quick transactions are for Kafka's own clients. */
  public static Measure ofLoads(String name, boolean isCluster) {
    return new NodesMeasure(
        name,
        isCluster,
        SETTINGS,
        List.of(TransactionRates::run, TransformLoop::run, CountedWords::run));
  }
}
