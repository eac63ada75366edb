package io.barnabas.replica;

import io.barnabas.log.PartitionLog;
import io.barnabas.log.partition.OffsetAndTimestamp;
import io.barnabas.log.segment.EpochEnd;
import io.barnabas.replica.isr.Role;
import java.io.IOException;
import org.apache.kafka.common.errors.OffsetOutOfRangeException;
import org.apache.kafka.common.requests.ListOffsetsRequest;

/**
 * Reads for a request that has found the replica in a role. A change of the role may cut the log
 * and its epochs at any time. So an answer that moves a reader to another offset is given only if
 * the role is still the same afterwards. Thread-safe.
 */
final class RoleReads {
  private final PartitionLog log;
  private final ReplicationState replication;

  RoleReads(PartitionLog log, ReplicationState replication) {
    this.log = log;
    this.replication = replication;
  }

  /** As {@link Replica#read}. */
  ReplicaRead read(Role role, FetchSpec spec) throws IOException {
    try {
      ReplicaRead read = ReplicaReads.read(log, spec, replication.highWatermark());
      if (read.divergingEpoch().isPresent()) {
        checkStill(role);
      }
      return read;
    } catch (OffsetOutOfRangeException e) {
      checkStill(role);
      throw e;
    }
  }

  /** As {@link Replica#listOffset}, for the limits that only a leader knows. */
  OffsetAndTimestamp listOffset(Role.Leader role, long timestampMs, ReadLimit limit)
      throws IOException {
    // Asked first, because the high watermark may settle after it was read.
    boolean mayLag = !replication.isSettled();
    long watermark = replication.highWatermark();
    long upTo = limit == ReadLimit.LAST_STABLE_OFFSET ? log.lastStableOffset(watermark) : watermark;
    if (mayLag && mayHaveBeenServed(timestampMs, upTo, role)) {
      throw ReplicaErrors.unsettled(log.id());
    }
    OffsetAndTimestamp found = ReplicaReads.listOffset(log, timestampMs, upTo, role.leaderEpoch());
    checkStill(role);
    return found;
  }

  /** Whether the previous leader may have given an answer at or above this offset. */
  private boolean mayHaveBeenServed(long timestampMs, long upTo, Role role) throws IOException {
    if (timestampMs < 0 && timestampMs != ListOffsetsRequest.MAX_TIMESTAMP) {
      return timestampMs == ListOffsetsRequest.LATEST_TIMESTAMP;
    }
    long end = log.view().logEndOffset();
    return ReplicaReads.listOffset(log, timestampMs, end, role.leaderEpoch()).offset() >= upTo;
  }

  /** As {@link Replica#endOffsetForEpoch}. */
  EpochEnd endOffsetForEpoch(Role.Leader role, int epoch) {
    EpochEnd end = log.endOffsetForEpoch(epoch);
    checkStill(role);
    return end;
  }

  private void checkStill(Role before) {
    Role now = replication.roleAfterChange();
    if (now.leaderEpoch() != before.leaderEpoch()
        || now instanceof Role.Leader != before instanceof Role.Leader) {
      throw ReplicaErrors.notLeader(log.id());
    }
  }
}
