package io.barnabas.bench.steady;

import io.barnabas.bench.traffic.Shape;
import io.barnabas.bench.traffic.Traffic;
import io.barnabas.bench.trial.ClusterTrial;
import io.barnabas.bench.trial.Contender;
import io.barnabas.bench.trial.ContenderTurn;
import io.barnabas.harness.NodeHost;
import io.barnabas.harness.faults.DelayLine;
import io.barnabas.world.simulated.fixtures.FreePorts;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Three nodes that replicate through a delay line, as nodes in three zones do. */
public final class ReplicationMeasure extends WarmMeasure<ReplicationMeasure.Cluster> {
  private static final int PARTITIONS = 6;
  private static final int WARM_UP_RECORDS_PER_SECOND = 2_000;

  record Cluster(WarmNodes nodes, DelayLine line) {}

  private record Paced(int roundTripMs, int producers, int recordsPerSecond) {}

  private static final List<Paced> PACED_LOADS =
      List.of(
          new Paced(10, 1, 200),
          new Paced(10, 4, 400),
          new Paced(10, 1, 1_000),
          new Paced(2, 1, 1_000));

  /** The raw client keeps 10 MB in flight, so that its own window is not the limit. */
  private static final Shape ONE_PARTITION = new Shape(8, 1, 256, 1, 0, Set.of());

  private static final Shape JAVA_DEFAULTS = new Shape(1, PARTITIONS, 16, 4, 0, Set.of());

  @Override
  public String name() {
    return "replication";
  }

  @Override
  public boolean concerns(Contender contender) {
    return contender != Contender.KAFKA_SHORT_SESSION;
  }

  @Override
  Cluster start(ContenderTurn turn, Deque<AutoCloseable> started) throws Exception {
    DelayLine line = new DelayLine();
    started.push(line);
    List<Map<String, String>> settings = new ArrayList<>();
    for (int port : FreePorts.several(ClusterTrial.SIZE)) {
      settings.add(
          Map.of(
              "listeners",
              WarmNodes.listenersWith("NODES", port),
              "advertised.listeners",
              "PLAINTEXT://127.0.0.1:{port},NODES://127.0.0.1:" + line.forwardTo(port),
              "inter.broker.listener.name",
              "NODES"));
    }
    var nodes = new WarmNodes(turn, settings.size(), id -> settings.get(id - 1), NodeHost.LOCAL);
    started.push(nodes);
    return new Cluster(nodes, line);
  }

  @Override
  void run(List<Cluster> clusters) throws Exception {
    for (Cluster cluster : clusters) {
      warmUp(cluster);
    }
    for (Paced load : PACED_LOADS) {
      for (Cluster cluster : clusters) {
        paced(cluster, load);
      }
    }
    for (Cluster cluster : clusters) {
      bulk(cluster, 10, "one partition", ONE_PARTITION);
    }
    for (Cluster cluster : clusters) {
      bulk(cluster, 0, "a Java producer", JAVA_DEFAULTS);
    }
  }

  private static void warmUp(Cluster cluster) throws Exception {
    WarmNodes nodes = cluster.nodes;
    try (Traffic traffic = connect(cluster, 0, Shape.ofSingleRecords(4, PARTITIONS, 1))) {
      nodes.warmUp(
          "three nodes",
          2 * nodes.turn().sizes().warmUpSeconds(),
          () -> traffic.atRate(WARM_UP_RECORDS_PER_SECOND, 1).bytes());
    }
    nodes.deleteTopic();
  }

  private static void paced(Cluster cluster, Paced load) throws Exception {
    Shape shape = Shape.ofSingleRecords(load.producers, PARTITIONS, 1);
    int seconds = cluster.nodes.turn().sizes().loadSeconds();
    try (Traffic traffic = connect(cluster, load.roundTripMs, shape)) {
      cluster.nodes.noteLatencies(
          "round trip of %s ms, %s/s by %s"
              .formatted(load.roundTripMs, load.recordsPerSecond, load.producers),
          () -> traffic.atRate(load.recordsPerSecond, seconds));
    }
    cluster.nodes.deleteTopic();
  }

  private static void bulk(Cluster cluster, int roundTripMs, String title, Shape shape)
      throws Exception {
    int seconds = cluster.nodes.turn().sizes().loadSeconds();
    try (Traffic traffic = connect(cluster, roundTripMs, shape)) {
      var _ = traffic.atHighestRate(Long.MAX_VALUE, seconds / 4.0);
      var _ =
          cluster.nodes.noteHighestRate(
              "round trip of %s ms, %s".formatted(roundTripMs, title),
              () -> traffic.atHighestRate(Long.MAX_VALUE, seconds));
    }
    cluster.nodes.deleteTopic();
  }

  /** The first records wait for connections, and for the followers to fetch the new topic. */
  private static Traffic connect(Cluster cluster, int roundTripMs, Shape shape) throws Exception {
    cluster.line.setRoundTrip(Duration.ofMillis(roundTripMs));
    cluster.nodes.createTopic(shape.partitions(), Map.of());
    Traffic traffic = cluster.nodes.connect(cluster.nodes.leader(), shape, shape.partitions() > 1);
    var _ = traffic.atRate(1_000, 0.2);
    return traffic;
  }
}
