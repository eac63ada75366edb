package io.barnabas.mirror.control;

import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.MirrorTopic;
import io.barnabas.metadata.MirrorsImage.MirroredGroup;
import io.barnabas.metadata.MirrorsImage.MirroredGroup.Offset;
import io.barnabas.world.Clock;
import io.barnabas.world.heap.HeapAllowance;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import java.util.stream.IntStream;
import org.apache.kafka.common.Uuid;

/**
 * Earlier offsets of the source's groups, to which a forced promotion rewinds them. A group writes
 * its output before it commits, so end offsets that are read after its offsets cover that output.
 * The history lasts for one term of the active controller, and is initialized from the metadata.
 * Used by one thread at a time.
 */
final class OffsetHistory {
  private static final int MAX_CHECKPOINTS = 16;
  private static final long MAX_BYTES = 16 << 20;
  private static final long END_OFFSET_BYTES = 32;

  /**
   * The time within which a transaction writes all its markers. One that stays open for longer
   * after a checkpoint had not committed any of its offsets, so a hanging transaction holds no
   * group back.
   */
  private static final long MARKER_NANOS = TimeUnit.MINUTES.toNanos(1);

  /** How far a topic's copy is, compared with some end offsets of the source. */
  enum Progress {
    BEHIND,
    /**
     * The copy has all records below the source's end offsets, but a transaction among them is
     * still open.
     */
    COPIED,
    /**
     * The copy has all records below the source's end offsets, and the markers of their
     * transactions.
     */
    DECIDED
  }

  /**
   * The groups' offsets at one time.
   *
   * @param awaited the topics whose copies have not reached the end offsets that the source had
   *     then. A topic without end offsets, which the source did not list, never reaches them
   */
  record Checkpoint(
      long timeMs,
      long timeNanos,
      SortedMap<String, List<Offset>> groups,
      Map<Uuid, Optional<List<Long>>> awaited,
      long bytes) {
    boolean isCompleteFor(Set<Uuid> topics) {
      return Collections.disjoint(awaited.keySet(), topics);
    }

    List<Offset> offsetsOf(String group) {
      return groups.getOrDefault(group, List.of());
    }
  }

  /**
   * The checkpoints, oldest first. Only the oldest can have been reached by the copies of all
   * topics.
   */
  private final List<Checkpoint> checkpoints = new ArrayList<>();

  private final Set<Uuid> knownTopics = new HashSet<>();

  /** The new copies whose end offsets at the source have not been read yet. */
  private final Set<Uuid> unmeasuredTopics = new HashSet<>();

  private final HeapAllowance heap;
  private long bytes;

  OffsetHistory(ClusterImage image, String mirror, Clock clock, HeapAllowance heap) {
    this.heap = heap;
    knownTopics.addAll(image.mirrors().topicsOf(mirror).keySet());
    SortedMap<String, List<Offset>> complete = new TreeMap<>();
    SortedMap<String, List<Offset>> latest = new TreeMap<>();
    long timeMs = 0;
    for (var each : image.mirrors().groupsOf(mirror).entrySet()) {
      MirroredGroup group = each.getValue();
      if (!group.complete().isEmpty()) {
        complete.put(each.getKey(), group.complete());
        timeMs = Math.max(timeMs, group.completeAtMs());
      }
      if (!group.latest().isEmpty()) {
        latest.put(each.getKey(), group.latest());
      }
    }
    // Both checkpoints share their offsets with the image, so they count as 0 bytes.
    if (!complete.isEmpty()) {
      checkpoints.add(new Checkpoint(timeMs, clock.nanoTime(), complete, new HashMap<>(), 0));
    }
    if (!latest.isEmpty()) {
      Map<Uuid, Optional<List<Long>>> all = new HashMap<>();
      knownTopics.forEach(id -> all.put(id, Optional.empty()));
      checkpoints.add(new Checkpoint(clock.wallTimeMillis(), clock.nanoTime(), latest, all, 0));
    }
  }

  /**
   * Returns whether checkpoints wait for a topic. Only a planned promotion ends that: after a
   * forced one, an application at the source may still write output that the copy never gets.
   */
  static boolean mayLackOutput(MirrorTopic topic) {
    return topic.isReadOnly() || topic.isForced();
  }

  /**
   * Adds the newest checkpoint, unless the heap has no space for it.
   *
   * @param endOffsets of the source's topics, read after the groups' offsets
   */
  void add(OffsetReading reading, Map<Uuid, Optional<List<Long>>> endOffsets) {
    noteTopics(endOffsets.keySet());
    endOffsets.forEach((id, ends) -> {
      if (ends.isPresent() && unmeasuredTopics.remove(id)) {
        checkpoints.forEach(earlier -> earlier.awaited().replace(id, ends));
      }
    });
    long partitions =
        endOffsets.values().stream().mapToLong(it -> it.map(List::size).orElse(0) + 1).sum();
    checkpoints.add(
        new Checkpoint(
            reading.beganMs(),
            reading.beganNanos(),
            reading.groups(),
            new HashMap<>(endOffsets),
            reading.bytes() + partitions * END_OFFSET_BYTES));
    long limitBytes = Math.min(MAX_BYTES, bytes + heap.freeBytes());
    while (checkpoints.size() > 3
        && (checkpoints.size() > MAX_CHECKPOINTS || neededBytes() > limitBytes)) {
      checkpoints.remove(indexOfLeastUseful());
    }
    if (neededBytes() > limitBytes) {
      checkpoints.removeLast();
      heap.recordRefusal();
    }
    updateHeapUsage();
  }

  /**
   * Makes all checkpoints wait for each topic that is new to the mirror, until its copy reaches the
   * first end offsets read for it. A new copy may lack output that is older than all checkpoints,
   * as when a topic is copied again.
   */
  private void noteTopics(Set<Uuid> topics) {
    for (Uuid id : topics) {
      if (knownTopics.add(id)) {
        unmeasuredTopics.add(id);
        checkpoints.forEach(earlier -> earlier.awaited().put(id, Optional.empty()));
      }
    }
  }

  /**
   * Returns the index of the checkpoint to drop: the one whose removal leaves the shortest interval
   * relative to its age, so that recent checkpoints stay close together. The two oldest always
   * stay, or a copy with a long lag would never reach one.
   */
  private int indexOfLeastUseful() {
    long nowNanos = checkpoints.getLast().timeNanos();
    return IntStream.range(2, checkpoints.size() - 1)
        .boxed()
        .min(
            Comparator.comparingDouble(index ->
                (checkpoints.get(index + 1).timeNanos() - checkpoints.get(index - 1).timeNanos())
                    / Math.max(1.0, (double) (nowNanos - checkpoints.get(index).timeNanos()))))
        .orElseThrow();
  }

  /**
   * Records which checkpoints the topics' copies have reached, and drops those older than the
   * newest one that all have reached.
   *
   * @param topics the mirror's topics. One that a planned promotion has made writable has reached
   *     every checkpoint
   * @param progress compares a topic's copy with end offsets of the source
   */
  void markReachedCheckpoints(
      Map<Uuid, MirrorTopic> topics, BiFunction<Uuid, List<Long>, Progress> progress) {
    knownTopics.retainAll(topics.keySet());
    unmeasuredTopics.retainAll(topics.keySet());
    noteTopics(topics.keySet());
    for (Checkpoint checkpoint : checkpoints) {
      for (Uuid id : List.copyOf(checkpoint.awaited().keySet())) {
        MirrorTopic topic = topics.get(id);
        Progress reached =
            topic == null || !mayLackOutput(topic)
                ? Progress.DECIDED
                : Objects.requireNonNull(checkpoint.awaited().get(id))
                    .map(ends -> progress.apply(id, ends))
                    .orElse(Progress.BEHIND);
        if (reached == Progress.DECIDED) {
          checkpoint.awaited().remove(id);
        } else if (reached == Progress.COPIED) {
          checkpoints.stream()
              .filter(earlier -> checkpoint.timeNanos() - earlier.timeNanos() >= MARKER_NANOS)
              .forEach(earlier -> earlier.awaited().remove(id));
        }
      }
    }
    checkpoints.subList(0, newestCompleteFor(topics.keySet())).clear();
    updateHeapUsage();
  }

  /**
   * Returns the index of the newest checkpoint that the copies of these topics have reached, or 0
   * if there is none.
   */
  private int newestCompleteFor(Set<Uuid> topics) {
    int index = Math.max(0, checkpoints.size() - 1);
    while (index > 0 && !checkpoints.get(index).isCompleteFor(topics)) {
      index--;
    }
    return index;
  }

  private long neededBytes() {
    return checkpoints.stream().mapToLong(Checkpoint::bytes).sum();
  }

  private void updateHeapUsage() {
    heap.add(neededBytes() - bytes);
    bytes = neededBytes();
  }

  /**
   * Returns the newest checkpoint that the copies of these topics have reached, or else the oldest,
   * followed by all later ones.
   */
  List<Checkpoint> checkpointsFromLastReached(Set<Uuid> topics) {
    return List.copyOf(checkpoints.subList(newestCompleteFor(topics), checkpoints.size()));
  }

  boolean hasGroups() {
    return checkpoints.stream().anyMatch(each -> !each.groups().isEmpty());
  }

  Optional<Checkpoint> newest() {
    return checkpoints.isEmpty() ? Optional.empty() : Optional.of(checkpoints.getLast());
  }

  Optional<Checkpoint> completeForAll() {
    return checkpoints.stream().findFirst().filter(oldest -> oldest.awaited().isEmpty());
  }

  /**
   * Drops all checkpoints and releases their heap. Called when no loop uses the history any more.
   */
  void close() {
    checkpoints.clear();
    updateHeapUsage();
  }
}
