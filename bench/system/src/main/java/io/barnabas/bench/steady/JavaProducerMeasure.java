package io.barnabas.bench.steady;

import io.barnabas.bench.client.KafkaTools;
import io.barnabas.bench.traffic.Shape;
import io.barnabas.bench.traffic.Traffic;
import io.barnabas.bench.trial.Contender;
import io.barnabas.bench.trial.ContenderTurn;
import io.barnabas.bench.trial.Sizes;
import io.barnabas.harness.NodeHost;
import io.barnabas.harness.faults.CpuGroup;
import io.barnabas.harness.faults.Neighbours;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Kafka's Java producer and one warm broker share all processors, as they do when a user tries a
 * broker on one machine. The client often limits these rates.
 */
public final class JavaProducerMeasure extends WarmMeasure<WarmNodes> {
  private static final Set<Shape.Trait> KEYS = Set.of(Shape.Trait.KEYS);
  private static final long WARM_UP_BURST_BYTES = 128 << 20;

  private record Bulk(String title, Shape shape) {}

  private static final List<Bulk> BULK_LOADS =
      List.of(
          new Bulk("two producers, keys, 12 partitions", new Shape(2, 12, 128, 1, 0, KEYS)),
          new Bulk("two producers, keys, 2000 partitions", new Shape(2, 2_000, 16, 8, 0, KEYS)));

  /** A load by ProducerPerformance, whose own JVM is still compiling. */
  private record Tool(String title, int partitions, int recordBytes, String acks, String codec) {}

  private static final List<Tool> TOOL_LOADS =
      List.of(
          new Tool("6 partitions", 6, 1_000, "all", "none"),
          new Tool("lz4", 6, 1_000, "all", "lz4"),
          new Tool("1000 partitions", 1_000, 1_000, "all", "none"),
          new Tool("100 B, acks=1", 6, 100, "1", "none"));

  @Override
  public String name() {
    return "warm";
  }

  @Override
  public boolean concerns(Contender contender) {
    return contender.nodeSettings().isEmpty();
  }

  @Override
  WarmNodes start(ContenderTurn turn, Deque<AutoCloseable> started) throws Exception {
    WarmNodes node = new WarmNodes(turn, 1, _ -> Map.of(), NodeHost.LOCAL);
    started.push(node);
    return node;
  }

  @Override
  void run(List<WarmNodes> nodes) throws Exception {
    for (WarmNodes node : nodes) {
      paced(node);
    }
    for (Bulk load : BULK_LOADS) {
      for (WarmNodes node : nodes) {
        bulk(node, load);
      }
    }
    for (Tool load : TOOL_LOADS) {
      for (WarmNodes node : nodes) {
        byTool(node, load);
      }
    }
  }

  private static void paced(WarmNodes node) throws Exception {
    Sizes sizes = node.turn().sizes();
    int rate = 5_000;
    node.createTopic(6, Map.of());
    try (Traffic traffic = node.connect(node.leader(), Shape.ofSingleRecords(1, 6, 0), true)) {
      node.warmUp("5000/s", sizes.warmUpSeconds(), () -> traffic.atRate(rate, 1).bytes());
      node.noteLatencies("5000/s", () -> traffic.atRate(rate, sizes.loadSeconds()));
      PlainWriter.run(node.turn().scratch(), 1, rate).report(node, "the disk's own fsync", 0);
      if (CpuGroup.missing().isPresent()) {
        System.err.printf("  left out, %s: busy neighbours%n", CpuGroup.missing().get());
      } else {
        try (CpuGroup group = CpuGroup.ofLowestWeight();
            Neighbours neighbours = new Neighbours()) {
          neighbours.startLoops(Runtime.getRuntime().availableProcessors(), group.runner());
          node.noteLatencies(
              "5000/s beside busy neighbours", () -> traffic.atRate(rate, sizes.loadSeconds()));
        }
      }
    }
    node.deleteTopic();
  }

  private static void bulk(WarmNodes node, Bulk load) throws Exception {
    Sizes sizes = node.turn().sizes();
    node.createTopic(load.shape.partitions(), Map.of());
    try (Traffic traffic = node.connect(node.leader(), load.shape, true)) {
      node.warmUp(
          load.title,
          sizes.warmUpSeconds() / 2,
          () -> traffic.atHighestRate(WARM_UP_BURST_BYTES, 1).bytes());
      var _ =
          node.noteHighestRate(
              load.title, () -> traffic.atHighestRate(Long.MAX_VALUE, sizes.loadSeconds()));
    }
    node.deleteTopic();
  }

  private static void byTool(WarmNodes node, Tool load) throws Exception {
    ContenderTurn turn = node.turn();
    long records = turn.sizes().toolRecords(load.recordBytes) / (load.recordBytes < 1_000 ? 2 : 1);
    node.createTopic(load.partitions, Map.of());
    var tools = new KafkaTools(node.leader().settings(), turn.classPaths(), turn.scratch());
    String title = "ProducerPerformance, " + load.title;
    var metered =
        node.meter()
            .run(
                node,
                title,
                () ->
                    tools.producerPerformance(
                        node.topic(), records, load.recordBytes, load.acks, load.codec),
                _ -> records * load.recordBytes);
    node.add(title + ": records/s", metered.outcome());
    node.deleteTopic();
  }
}
