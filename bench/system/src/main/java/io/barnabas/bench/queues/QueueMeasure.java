package io.barnabas.bench.queues;

import io.barnabas.bench.trial.Measure;
import io.barnabas.bench.trial.NodesMeasure;
import java.util.List;
import java.util.Map;

/** Share groups on one node or on three. */
public final class QueueMeasure {
  private QueueMeasure() {}

  /** Throughput, latency and CPU with more and more consumers on one partition. */
  public static Measure ofLoads(String name, boolean isCluster) {
    return new NodesMeasure(name, isCluster, settings(isCluster), List.of(QueueLoads::run));
  }

  /** The heap that groups and records in flight take on one node. */
  public static Measure ofMemory(String name) {
    return new NodesMeasure(name, false, settings(false), List.of(QueueMemory::run));
  }

  /** The locks must outlast the writing of a backlog, and the reading of the heap. */
  private static Map<String, String> settings(boolean isCluster) {
    return Map.of(
        "offsets.topic.num.partitions", "50",
        "share.coordinator.state.topic.num.partitions", "50",
        "share.coordinator.state.topic.replication.factor", isCluster ? "3" : "1",
        "share.coordinator.state.topic.min.isr", isCluster ? "2" : "1",
        "group.share.record.lock.duration.ms", "60000");
  }
}
