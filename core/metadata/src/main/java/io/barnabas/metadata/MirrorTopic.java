package io.barnabas.metadata;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.apache.kafka.common.Uuid;

/**
 * A topic that a mirror has created as a copy of a source topic.
 *
 * @param sourceId the topic's ID at the source; zero if the source has no IDs. The local ID is the
 *     same, unless an earlier copy has used it
 * @param stopped the partitions that are no longer copied, with the reasons
 * @param endOffsets the end offset of each partition when the topic became writable. Until then the
 *     list holds flags: 0 for a partition that was empty at the source, and a negative number or no
 *     entry for any other. A final -2 lets a planned promotion ignore missed tombstones
 * @param gaps by partition, the records that were skipped because the source had deleted them
 */
public record MirrorTopic(
    String mirror,
    String name,
    Uuid sourceId,
    Phase phase,
    Promotion promotion,
    Map<Integer, MirrorStop> stopped,
    List<Long> endOffsets,
    Map<Integer, MirrorGap> gaps,
    OffsetChoice offsetChoice) {
  private static final long IGNORES_TOMBSTONES = -2;

  /**
   * The most recent range of a partition's offsets that a mirror's source deleted before they were
   * copied. The leader skips a gap only once it is in the metadata, so that no gap goes unreported.
   *
   * @param startOffset the log end offset of the copy
   * @param endOffset the source's log start offset, which may have risen further before the skip
   * @param totalOffsets the size of this gap plus that of all earlier ones in the partition
   */
  public record MirrorGap(long startOffset, long endOffset, long totalOffsets) {
    /** The state of a partition that has had no gap. */
    public static final MirrorGap NONE = new MirrorGap(0, 0, 0);

    /** Returns the state after another gap. A gap that begins within this one is the same gap. */
    public MirrorGap followedBy(long nextStartOffset, long nextEndOffset) {
      return nextStartOffset < endOffset
          ? this
          : new MirrorGap(
              nextStartOffset, nextEndOffset, totalOffsets + nextEndOffset - nextStartOffset);
    }
  }

  /** The stage of a mirrored topic between copying and promotion. The ordinals are stored. */
  public enum Phase {
    /** The leaders append the source's batches, and refuse producers. */
    COPYING,
    /**
     * The leaders have stopped copying, and still refuse producers. A planned promotion goes back
     * to COPYING if the source has grown. Both transitions raise the leader epochs.
     */
    SEALED,
    /**
     * The topic has been promoted and is an ordinary, writable topic. The mirror never copies a
     * topic of this name again.
     */
    PROMOTED
  }

  /**
   * The kind of promotion that an operator has requested for a mirrored topic. The ordinals are
   * stored.
   */
  public enum Promotion {
    NONE,
    PLANNED,
    /**
     * The promotion is forced: once the topic is sealed, its leaders abort open transactions. It
     * cannot be undone.
     */
    FORCED
  }

  /** What the promotion does with the groups' offsets in this topic. The ordinals are stored. */
  public enum OffsetChoice {
    /**
     * Groups that have committed in this cluster keep their offsets. Other groups get the source's
     * offsets; in a forced promotion, those from a time up to which the promoted topics are
     * completely copied.
     */
    DEFAULT,
    /** All groups get the source's offsets, even those that have committed in this cluster. */
    RESTORE,
    /** A forced promotion does not move any group's offsets backwards. */
    KEEP
  }

  public MirrorTopic {
    gaps = Collections.unmodifiableMap(new TreeMap<>(gaps));
    stopped = Collections.unmodifiableMap(new TreeMap<>(stopped));
    endOffsets = List.copyOf(endOffsets);
  }

  public static MirrorTopic copying(String mirror, String name, Uuid sourceId) {
    return new MirrorTopic(
        mirror,
        name,
        sourceId,
        Phase.COPYING,
        Promotion.NONE,
        Map.of(),
        List.of(),
        Map.of(),
        OffsetChoice.DEFAULT);
  }

  public boolean isReadOnly() {
    return phase != Phase.PROMOTED;
  }

  /**
   * Returns whether the source topic with this ID is the one that was copied. If either ID is
   * unknown, it is assumed to be.
   */
  public boolean isCopyOf(Uuid id) {
    return sourceId.equals(id) || sourceId.equals(Uuid.ZERO_UUID) || id.equals(Uuid.ZERO_UUID);
  }

  public boolean isForced() {
    return promotion == Promotion.FORCED;
  }

  public MirrorTopic withPhase(Phase next, Promotion asked) {
    return new MirrorTopic(
        mirror, name, sourceId, next, asked, stopped, endOffsets, gaps, offsetChoice);
  }

  public MirrorTopic withStopped(Map<Integer, MirrorStop> others) {
    return new MirrorTopic(
        mirror, name, sourceId, phase, promotion, others, endOffsets, gaps, offsetChoice);
  }

  public MirrorGap gap(int partition) {
    return gaps.getOrDefault(partition, MirrorGap.NONE);
  }

  public MirrorTopic withGaps(Map<Integer, MirrorGap> others) {
    return new MirrorTopic(
        mirror, name, sourceId, phase, promotion, stopped, endOffsets, others, offsetChoice);
  }

  public MirrorTopic withOffsetChoice(OffsetChoice choice) {
    return new MirrorTopic(
        mirror, name, sourceId, phase, promotion, stopped, endOffsets, gaps, choice);
  }

  /**
   * Returns whether a partition's copy must begin at offset 0, because the partition was empty at
   * the source, whatever the source's log start offset is by now.
   */
  public boolean beginsAtZero(int partition) {
    return isReadOnly() && partition < endOffsets.size() && endOffsets.get(partition) == 0;
  }

  public MirrorTopic beginningAtZero(Set<Integer> partitions) {
    int count = Math.max(endOffsets.size(), Collections.max(partitions) + 1);
    List<Long> marks =
        IntStream.range(0, count)
            .mapToObj(each -> partitions.contains(each) || beginsAtZero(each) ? 0L : -1L)
            .toList();
    return withMarks(marks, ignoresMissedTombstones());
  }

  /**
   * Returns whether the operator has allowed the pending planned promotion to proceed although the
   * copy may have missed tombstones.
   */
  public boolean ignoresMissedTombstones() {
    return promotion == Promotion.PLANNED && endOffsets.contains(IGNORES_TOMBSTONES);
  }

  public MirrorTopic ignoringMissedTombstones(boolean ignores) {
    return withMarks(endOffsets, ignores);
  }

  private MirrorTopic withMarks(List<Long> ofPartitions, boolean ignoresTombstones) {
    List<Long> marks = new ArrayList<>(ofPartitions);
    marks.removeIf(mark -> mark == IGNORES_TOMBSTONES);
    if (ignoresTombstones) {
      marks.add(IGNORES_TOMBSTONES);
    }
    return new MirrorTopic(
        mirror, name, sourceId, phase, promotion, stopped, marks, gaps, offsetChoice);
  }

  /**
   * Returns the offset at which the copied records of a promoted topic's partition end, or 0 if the
   * copy did not have that partition.
   */
  public long copiedEnd(int partition) {
    return partition < endOffsets.size() ? endOffsets.get(partition) : 0;
  }

  public MirrorTopic promotedAt(List<Long> ends) {
    return new MirrorTopic(
        mirror, name, sourceId, Phase.PROMOTED, promotion, Map.of(), ends, gaps, offsetChoice);
  }
}
