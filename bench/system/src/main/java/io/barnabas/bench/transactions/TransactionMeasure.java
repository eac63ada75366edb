package io.barnabas.bench.transactions;

import io.barnabas.bench.trial.ClusterTrial;
import io.barnabas.bench.trial.Contender;
import io.barnabas.bench.trial.Measure;
import io.barnabas.bench.trial.Trial;
import io.barnabas.bench.trial.Turn;
import io.barnabas.harness.BrokerProcess;
import io.barnabas.harness.ClusterProcess;
import io.barnabas.harness.NodeHost;
import java.util.Comparator;
import java.util.List;
import java.util.Map;

/**
 * Transactions on one node or on three.
 *
 * @param parts run one after the other on the same nodes, so that only the first needs to warm them
 */
public record TransactionMeasure(String name, boolean isCluster, List<Part> parts)
    implements Measure {
  /** Both brokers come with so many partitions in each topic of their coordinators. */
  static final int INTERNAL_PARTITIONS = 50;

  /** {@link BrokerProcess} would give a single node of Kafka one partition in each. */
  private static final Map<String, String> SETTINGS =
      Map.of(
          "offsets.topic.num.partitions", "" + INTERNAL_PARTITIONS,
          "transaction.state.log.num.partitions", "" + INTERNAL_PARTITIONS);

  /** Measures running nodes and notes the figures. */
  interface Part {
    void run(TransactionTrial trial) throws Exception;
  }

  public TransactionMeasure {
    parts = List.copyOf(parts);
  }

  /** How quick transactions are for Kafka's own clients. */
  public static Measure ofLoads(String name, boolean isCluster) {
    return new TransactionMeasure(
        name, isCluster, List.of(TransactionRates::run, TransformLoop::run, CountedWords::run));
  }

  /** What many open transactions cost. */
  public static Measure ofIds(String name, boolean isCluster) {
    return new TransactionMeasure(name, isCluster, List.of(OpenTransactions::run));
  }

  /** The other contenders flush otherwise in their own topics, but not in the coordinators'. */
  @Override
  public boolean concerns(Contender contender) {
    return contender.isDefault();
  }

  @Override
  public void take(Turn turn) throws Exception {
    if (isCluster) {
      takeOnCluster(turn);
    } else {
      try (Trial trial = Trial.start(turn, "node", SETTINGS)) {
        run(new TransactionTrial(List.of(trial.broker()), trial::createEmptyTopic, turn));
      }
    }
  }

  private void takeOnCluster(Turn turn) throws Exception {
    try (ClusterProcess cluster =
        turn.startCluster(ClusterTrial.SIZE, SETTINGS, _ -> NodeHost.LOCAL)) {
      ClusterTrial trial = new ClusterTrial(cluster, turn);
      trial.awaitAllNodes();
      int controller = trial.activeController();
      List<BrokerProcess> nodes =
          cluster.ids().stream()
              .sorted(Comparator.comparing(id -> id == controller))
              .map(cluster::node)
              .toList();
      run(new TransactionTrial(nodes, trial::createTopic, turn));
    }
  }

  private void run(TransactionTrial trial) throws Exception {
    for (Part part : parts) {
      part.run(trial);
    }
  }
}
