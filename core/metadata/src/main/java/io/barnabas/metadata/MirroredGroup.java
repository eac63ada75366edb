package io.barnabas.metadata;

import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.TreeMap;
import org.apache.kafka.common.Uuid;

/**
 * What a mirror remembers of one of its source's groups. It outlasts both the source and the active
 * controller.
 *
 * @param latest the offsets that were last read at the source. A reset to before them is refused
 * @param complete the offsets at a time up to which all topics are copied. A forced promotion
 *     returns to them. Empty if the group had none then
 * @param completeAtMs that time, by the active controller's wall clock
 * @param settings the settings that the mirror has set, and so may change or delete
 */
public record MirroredGroup(
    List<Offset> latest, List<Offset> complete, long completeAtMs, Map<String, String> settings) {
  public static final MirroredGroup EMPTY = new MirroredGroup(List.of(), List.of(), 0, Map.of());

  /**
   * An offset as it was committed at the source. Lists of offsets are in {@link #ORDER}.
   *
   * @param topicId of the copy
   */
  public record Offset(Uuid topicId, int partition, long offset, int leaderEpoch, String metadata) {
    public static final Comparator<Offset> ORDER =
        Comparator.comparing(Offset::topicId).thenComparingInt(Offset::partition);
  }

  public MirroredGroup {
    latest = List.copyOf(latest);
    complete = List.copyOf(complete);
    settings = Collections.unmodifiableMap(new TreeMap<>(settings));
  }

  /** The latest offset in a partition; empty if the group has none there at the source. */
  public OptionalLong latestOffset(Uuid topicId, int partition) {
    int index =
        Collections.binarySearch(latest, new Offset(topicId, partition, 0, 0, ""), Offset.ORDER);
    return index < 0 ? OptionalLong.empty() : OptionalLong.of(latest.get(index).offset());
  }

  /** The time changes only with the complete offsets, so that an idle group causes no records. */
  public MirroredGroup withOffsets(List<Offset> newLatest, List<Offset> newComplete, long atMs) {
    long sinceMs = newComplete.equals(complete) ? completeAtMs : atMs;
    return new MirroredGroup(newLatest, newComplete, sinceMs, settings);
  }

  public MirroredGroup withSettings(Map<String, String> others) {
    return new MirroredGroup(latest, complete, completeAtMs, others);
  }

  boolean isEmpty() {
    return latest.isEmpty() && complete.isEmpty() && settings.isEmpty();
  }
}
