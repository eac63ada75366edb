package io.barnabas.queues.state;

import io.barnabas.world.heap.HeapShare;
import java.util.Optional;
import org.pcollections.TreePMap;

/** The share partitions in one partition of the state topic. Immutable. */
public final class ShareStates {
  static final ShareStates EMPTY =
      new ShareStates(TreePMap.empty(), TreePMap.empty(), 0, 0, Optional.empty());

  // Upper estimates of the heap for a share partition and for a range, including map nodes.
  private static final int PARTITION_BYTES = 280;
  static final int RANGE_BYTES = 120;

  private final TreePMap<SharePartitionKey, SharePartitionState> partitions;

  /** The number of stored ranges by group ID, for the groups that have any. */
  private final TreePMap<String, Long> rangesByGroup;

  private final long bytes;
  private final long changes;
  private final Optional<SharePartitionKey> checkpointCursor;

  private ShareStates(
      TreePMap<SharePartitionKey, SharePartitionState> partitions,
      TreePMap<String, Long> rangesByGroup,
      long bytes,
      long changes,
      Optional<SharePartitionKey> checkpointCursor) {
    this.partitions = partitions;
    this.rangesByGroup = rangesByGroup;
    this.bytes = bytes;
    this.changes = changes;
    this.checkpointCursor = checkpointCursor;
  }

  /** The summary of a share partition, or {@link StateSummary#UNINITIALIZED}. */
  public StateSummary summary(SharePartitionKey key) {
    return find(key)
        .map(found ->
            new StateSummary(
                found.stateEpoch(),
                found.leaderEpoch(),
                found.startOffset(),
                found.deliveryCompleteCount()))
        .orElse(StateSummary.UNINITIALIZED);
  }

  TreePMap<SharePartitionKey, SharePartitionState> partitions() {
    return partitions;
  }

  long bytes() {
    return bytes;
  }

  /** The number of changes that were replayed or decided since the last checkpoint. */
  long changes() {
    return changes;
  }

  /**
   * Returns the key at which the running checkpoint continues, or empty if none is running. It is
   * not stored, so a new coordinator starts over.
   */
  Optional<SharePartitionKey> checkpointCursor() {
    return checkpointCursor;
  }

  Optional<SharePartitionState> find(SharePartitionKey key) {
    return Optional.ofNullable(partitions.get(key));
  }

  ShareStates with(SharePartitionKey key, SharePartitionState state) {
    return new ShareStates(
        partitions.plus(key, state),
        rangesWith(key, state.ranges().size()),
        bytesWithout(key) + bytesOf(key, state),
        changes + 1,
        checkpointCursor);
  }

  ShareStates without(SharePartitionKey key) {
    return new ShareStates(
        partitions.minus(key),
        rangesWith(key, 0),
        bytesWithout(key),
        changes + 1,
        checkpointCursor);
  }

  ShareStates checkpointedUpTo(Optional<SharePartitionKey> cursor) {
    return new ShareStates(partitions, rangesByGroup, bytes, 0, cursor);
  }

  int rangeCount(SharePartitionKey key) {
    return find(key).map(state -> state.ranges().size()).orElse(0);
  }

  long rangesOfGroup(String group) {
    return rangesByGroup.getOrDefault(group, 0L);
  }

  private TreePMap<String, Long> rangesWith(SharePartitionKey key, int ranges) {
    int more = ranges - rangeCount(key);
    if (more == 0) {
      return rangesByGroup;
    }
    long sum = rangesOfGroup(key.group()) + more;
    return sum == 0 ? rangesByGroup.minus(key.group()) : rangesByGroup.plus(key.group(), sum);
  }

  private long bytesWithout(SharePartitionKey key) {
    SharePartitionState old = partitions.get(key);
    return old == null ? bytes : bytes - bytesOf(key, old);
  }

  private static long bytesOf(SharePartitionKey key, SharePartitionState state) {
    return PARTITION_BYTES
        + HeapShare.bytesOf(key.group())
        + (long) RANGE_BYTES * state.ranges().size();
  }
}
