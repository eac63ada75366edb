package io.barnabas.mirror.control;

import io.barnabas.metadata.MirrorsImage.MirroredGroup.Offset;
import io.barnabas.world.heap.HeapShare;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/** Collects the offsets that one round reads at the source, up to a limit. For one thread. */
final class OffsetReading {
  private static final long MAX_BYTES = 4 << 20;

  /**
   * The maximum size of one group's offsets, which keeps its metadata record within one entry of
   * the metadata log.
   */
  private static final long MAX_GROUP_BYTES = 1 << 20;

  private static final long OFFSET_BYTES = 56;
  private static final long GROUP_BYTES = 64;

  private final long beganMs;
  private final long beganNanos;
  private final SortedMap<String, List<Offset>> groups = new TreeMap<>();
  private long bytes;
  private boolean hasFailed;

  OffsetReading(long beganMs, long beganNanos) {
    this.beganNanos = beganNanos;
    this.beganMs = beganMs;
  }

  /** An estimate of the heap that a group's offsets take. */
  static long bytesOf(String group, List<Offset> offsets) {
    return GROUP_BYTES
        + HeapShare.bytesOf(group)
        + offsets.stream()
            .map(Offset::metadata)
            .mapToLong(text -> OFFSET_BYTES + (text.isEmpty() ? 0 : HeapShare.bytesOf(text)))
            .sum();
  }

  /**
   * Adds a group's offsets, unless they exceed the size limits. A forced promotion warns about a
   * group that was left out.
   */
  void add(String group, List<Offset> offsets) {
    long groupBytes = bytesOf(group, offsets);
    if (!offsets.isEmpty() && groupBytes <= MAX_GROUP_BYTES && bytes + groupBytes <= MAX_BYTES) {
      groups.put(group, offsets.stream().sorted(Offset.ORDER).toList());
      bytes += groupBytes;
    }
  }

  /**
   * Marks this reading as incomplete, because the source has withheld an offset that must not be
   * mistaken for a missing one.
   */
  void fail() {
    hasFailed = true;
  }

  boolean hasFailed() {
    return hasFailed;
  }

  long beganMs() {
    return beganMs;
  }

  long beganNanos() {
    return beganNanos;
  }

  SortedMap<String, List<Offset>> groups() {
    return groups;
  }

  long bytes() {
    return bytes;
  }
}
