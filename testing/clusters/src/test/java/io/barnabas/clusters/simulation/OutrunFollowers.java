package io.barnabas.clusters.simulation;

import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;

/**
 * With slow fsyncs, a full truncation can outlast one of the simulation's short segments. Under
 * retention or tiering the follower then finds its leader's local start ahead of it each time,
 * until the operator lengthens the segments.
 */
final class OutrunFollowers {
  private static final long PATIENCE_NANOS = 5_000 * ClusterRun.MILLISECOND_NANOS;

  private final Simulation run;
  private final Set<String> slowedDown = new HashSet<>();

  OutrunFollowers(Simulation run) {
    this.run = run;
  }

  /** Called again and again after the faults. */
  void look() {
    if (!run.hasSlowFsyncs() || run.now() - run.peaceNanos() < PATIENCE_NANOS) {
      return;
    }
    for (SharedTopic topic : run.shared()) {
      if (!slowedDown.contains(topic.name())
          && run.partitions(topic.name()).stream().anyMatch(this::hasOutrunFollower)
          && run.operator().configure(topic.name(), Map.of("segment.ms", "2000"))) {
        slowedDown.add(topic.name());
      }
    }
  }

  private boolean hasOutrunFollower(TopicPartition partition) {
    var logs = run.replicas(partition).values().stream().map(it -> it.log().view()).toList();
    return logs.stream()
        .anyMatch(one -> logs.stream().anyMatch(it -> one.logEndOffset() < it.logStartOffset()));
  }
}
