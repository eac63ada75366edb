package io.barnabas.admin.explain.topic;

import io.barnabas.admin.explain.Finding;
import io.barnabas.admin.explain.ShellCommand;
import io.barnabas.admin.explain.TopicCause;
import io.barnabas.admin.topics.PartitionView;
import io.barnabas.admin.topics.PartitionView.ReplicaPosition;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.TopicPartition;

/**
 * Builds the finding about records that consumers cannot read, because the high watermark stops
 * while the ISR is below min.insync.replicas.
 */
final class HighWatermarkFindings {
  private record Stopped(TopicPartition id, int inSync, long highWatermark, long logEndOffset) {}

  private HighWatermarkFindings() {}

  /**
   * Returns one finding for all partitions whose high watermark has stopped, with the offsets of
   * the first; empty if there are none.
   */
  static Optional<Finding> of(List<PartitionView> partitions) {
    List<Stopped> all = partitions.stream().flatMap(each -> stopped(each).stream()).toList();
    if (all.isEmpty()) {
      return Optional.empty();
    }
    Stopped first = all.getFirst();
    PartitionNames names = new PartitionNames(all.stream().map(Stopped::id).toList());
    return Optional.of(
        Finding.of(
                TopicCause.HIGH_WATERMARK_STOPPED,
                names.withVerb("has", "have") + " records that consumers cannot read.")
            .because(
                "The high watermark stops while the ISR is below min.insync.replicas. After a"
                    + " change of leader it can stand below acknowledged records, and then"
                    + " consumers cannot seek to the end either. The leader has these records.")
            .details(
                List.of(
                    "%s has the high watermark %s and the log end offset %s."
                        .formatted(first.id(), first.highWatermark(), first.logEndOffset())))
            .step("Bring a replica back. The records can be read once it is in the ISR.")
            .step(
                "Or lower the minimum until then. New records are acknowledged with fewer copies.",
                ShellCommand.of(
                    "topics config set",
                    first.id().topic(),
                    "min.insync.replicas=" + first.inSync())));
  }

  private static Optional<Stopped> stopped(PartitionView partition) {
    int inSync = partition.isr().size();
    Optional<ReplicaPosition> leader =
        partition.replicas().stream().filter(ReplicaPosition::isLeader).findFirst();
    Optional<Long> highWatermark = leader.flatMap(ReplicaPosition::highWatermark);
    long logEnd = leader.flatMap(ReplicaPosition::logEndOffset).orElse(0L);
    TopicPartition id = new TopicPartition(partition.topic(), partition.partition());
    return highWatermark
        .filter(offset -> inSync < partition.minIsr() && offset < logEnd)
        .map(offset -> new Stopped(id, inSync, offset, logEnd));
  }
}
