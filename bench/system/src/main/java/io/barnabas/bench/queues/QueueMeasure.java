package io.barnabas.bench.queues;

import io.barnabas.bench.trial.Measure;
import io.barnabas.bench.trial.NodesMeasure;
import java.util.List;
import java.util.Map;

/** Share groups on one node. */
public final class QueueMeasure {
  private QueueMeasure() {}

  /** Throughput, latency and CPU with more and more consumers on one partition. */
  public static Measure create() {
    // The locks must outlast the writing of a backlog.
    Map<String, String> settings =
        Map.of(
            "offsets.topic.num.partitions", "50",
            "share.coordinator.state.topic.num.partitions", "50",
            "share.coordinator.state.topic.replication.factor", "1",
            "share.coordinator.state.topic.min.isr", "1",
            "group.share.record.lock.duration.ms", "60000");
    return new NodesMeasure("queues", /* isCluster= */ false, settings, List.of(QueueLoads::run));
  }
}
