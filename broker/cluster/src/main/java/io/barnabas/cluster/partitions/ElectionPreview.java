package io.barnabas.cluster.partitions;

import io.barnabas.log.recovery.ReplicaLog;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.MetadataRecord.BrokerImage;
import io.barnabas.metadata.PartitionImage;
import io.barnabas.metadata.partition.ElectLeaders;
import io.barnabas.metadata.partition.Elections;
import io.barnabas.reports.Query;
import io.barnabas.reports.json.Json;
import io.barnabas.reports.replicas.ElectionPreviewReport;
import io.barnabas.reports.replicas.ElectionPreviewReport.Partition;
import io.barnabas.reports.replicas.ElectionPreviewReport.Replica;
import io.barnabas.reports.replicas.ElectionPreviewReport.State;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import org.apache.kafka.common.ElectionType;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.protocol.Errors;

/**
 * Computes which replica an unclean election of one partition would choose, and what each replica
 * would lose. The winner comes from the controller's real election command, whose records are
 * applied to a private metadata image and never committed.
 *
 * @param logs the state of each replica's log by broker ID, for the replicas that have reported
 */
record ElectionPreview(
    ClusterImage image, PartitionImage partition, Map<Integer, ReplicaLog> logs) {
  /**
   * The maximum JSON size of the report's list of partitions, which leaves space for the report's
   * other fields.
   */
  private static final int MAX_LIST_BYTES = Query.MAX_REPORT_BYTES - 1_024;

  /**
   * Returns what an unclean election of these partitions would do, without changing anything. The
   * partitions must exist in the image.
   */
  static ElectionPreviewReport of(
      ClusterImage image,
      List<TopicPartition> names,
      Map<TopicPartition, Map<Integer, ReplicaLog>> logs,
      Optional<ElectLeaders.Comparison> comparison) {
    // An election does not depend on the time.
    var decision =
        new ElectLeaders(ElectionType.UNCLEAN, Optional.of(names), comparison).decide(image, 0);
    ClusterImage after = image.apply(decision.records());
    List<Partition> partitions = new ArrayList<>();
    for (ElectLeaders.Result result : decision.response()) {
      TopicPartition name = result.partition();
      var preview =
          new ElectionPreview(
              image, find(image, name).orElseThrow(), logs.getOrDefault(name, Map.of()));
      boolean isWaiting = result.error() != Errors.ELECTION_NOT_NEEDED;
      partitions.add(
          new Partition(
              name.topic(),
              name.partition(),
              isWaiting,
              result.error() == Errors.NONE
                  ? OptionalInt.of(find(after, name).orElseThrow().leader())
                  : OptionalInt.empty(),
              isWaiting ? preview.knownEndOffset() : OptionalLong.empty(),
              isWaiting ? preview.replicas() : List.of(),
              result.message().filter(_ -> result.error() == Errors.POLICY_VIOLATION)));
    }
    return new ElectionPreviewReport(Json.prefixThatFits(partitions, MAX_LIST_BYTES));
  }

  static Optional<PartitionImage> find(ClusterImage image, TopicPartition name) {
    return image
        .topicByName(name.topic())
        .flatMap(it -> image.partition(it.id(), name.partition()));
  }

  private OptionalLong knownEndOffset() {
    return logs.values().stream()
        .filter(log -> !hasDiverged(log))
        .mapToLong(ReplicaLog::knownEndOffset)
        .max();
  }

  /**
   * Returns whether this intact log has diverged: another replica's log ends in a later leader
   * epoch, at an offset that is not beyond this log's end.
   */
  private boolean hasDiverged(ReplicaLog log) {
    return log.isIntact()
        && logs.values().stream()
            .anyMatch(other ->
                other.readableEnd().epoch() > log.readableEnd().epoch()
                    && other.endOffset() <= log.endOffset());
  }

  List<Replica> replicas() {
    return partition.replicas().stream().map(this::replica).toList();
  }

  private Replica replica(int broker) {
    ReplicaLog log = logs.get(broker);
    boolean isEligible = partition.isInIsrOrElr(broker);
    if (log == null) {
      State state = stateWithoutLog(broker);
      OptionalLong unknown = OptionalLong.empty();
      OptionalLong lost = state == State.DIRECTORY_GONE ? knownEndOffset() : unknown;
      return new Replica(broker, state, isEligible, unknown, unknown, lost);
    }
    // A log that has diverged is known to agree with the newest one only below its high watermark.
    long keptEndOffset = hasDiverged(log) ? log.highWatermark() : log.endOffset();
    long lostAtEnd = Math.max(0, knownEndOffset().orElseThrow() - keptEndOffset);
    return new Replica(
        broker,
        state(log),
        isEligible,
        log.endOffset() > 0 ? OptionalLong.of(log.endOffset() - 1) : OptionalLong.empty(),
        OptionalLong.of(log.unreadableOffsets()),
        OptionalLong.of(lostAtEnd + log.unreadableOffsets()));
  }

  private static State state(ReplicaLog log) {
    if (log.isIntact()) {
      return State.INTACT;
    }
    return log.isDamaged() ? State.CORRUPT : State.AMBIGUOUS_TAIL;
  }

  private State stateWithoutLog(int broker) {
    Optional<BrokerImage> running = image.broker(broker).filter(it -> !it.fenced());
    if (running.isEmpty()) {
      return State.NOT_RUNNING;
    } else if (Elections.isDirectoryGone(
        partition.directoryOf(broker), running.get().directories())) {
      return State.DIRECTORY_GONE;
    }
    return partition.needsRepair(broker) ? State.CORRUPT : State.SILENT;
  }
}
