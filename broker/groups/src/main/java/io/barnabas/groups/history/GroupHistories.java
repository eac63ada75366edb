package io.barnabas.groups.history;

import io.barnabas.world.heap.HeapShare;
import org.pcollections.HashTreePMap;
import org.pcollections.PMap;

/**
 * The event histories of all groups in one partition of {@code __consumer_offsets}. Immutable, with
 * cheap updates.
 *
 * @param bytes an upper estimate of their heap use
 * @param sequence the sequence number of the newest event
 * @param budgetBytes above this total, no history grows beyond a few events, so that histories do
 *     not displace groups and offsets
 * @param isStored whether {@code barnabas.version} allows history records; if not, histories are
 *     lost when the coordinator changes
 */
public record GroupHistories(
    PMap<String, GroupHistory> byGroup,
    long bytes,
    long sequence,
    long budgetBytes,
    boolean isStored) {
  public static final GroupHistories NONE =
      new GroupHistories(HashTreePMap.empty(), 0, 0, 0, false);

  /** The size limit of one group's encoded history, which holds about 50 events. */
  public static final int MAX_BYTES_PER_GROUP = 8 * 1024;

  private static final int MIN_BYTES_PER_GROUP = 512;

  /** The estimated heap use of one history and its map entry, excluding strings and events. */
  private static final int HISTORY_BYTES = 200;

  private static final int SEQUENCES_PER_MS = 1_000;

  public GroupHistory of(String group) {
    return byGroup.getOrDefault(group, GroupHistory.NONE);
  }

  /**
   * Returns the size limit in bytes for a group's encoded events. The limit is lower once all
   * histories together exceed their budget.
   */
  public int maxBytesOf(String group) {
    return bytes < budgetBytes
        ? MAX_BYTES_PER_GROUP
        : Math.max(MIN_BYTES_PER_GROUP, of(group).encoded().size());
  }

  /**
   * Returns the sequence number for the next group event. It is derived from the clock, so that it
   * also rises if the newest event was deleted with its group.
   */
  public long nextSequence(long nowMs) {
    return Math.max(sequence + 1, nowMs * SEQUENCES_PER_MS);
  }

  /** Returns a copy in which the group's history is replaced, or removed if it has no events. */
  public GroupHistories with(String group, GroupHistory history) {
    return new GroupHistories(
        history.encoded().size() == 0 ? byGroup.minus(group) : byGroup.plus(group, history),
        bytes + bytesOf(group, history) - bytesOf(group, of(group)),
        Math.max(sequence, history.newest().map(event -> event.sequence()).orElse(0L)),
        budgetBytes,
        isStored);
  }

  public GroupHistories withLimits(long newBudgetBytes, boolean stored) {
    return new GroupHistories(byGroup, bytes, sequence, newBudgetBytes, stored);
  }

  private static long bytesOf(String group, GroupHistory history) {
    long ofLate =
        history
            .lastAwaitedMember()
            .map(it -> HISTORY_BYTES + HeapShare.bytesOf(it.id()) + HeapShare.bytesOf(it.client()))
            .orElse(0L);
    int ofEvents = history.encoded().size();
    return ofEvents == 0 ? 0 : HISTORY_BYTES + HeapShare.bytesOf(group) + ofEvents + ofLate;
  }
}
