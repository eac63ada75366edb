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
 * Earlier offsets of the source's groups, to which a forced promotion returns. A group writes its
 * output before it commits, so the end offsets that are read after its offsets cover that output.
 * The history lasts for a term of the active controller, and begins with what the metadata has. For
 * one thread at a time.
 */
final class OffsetHistory {
  private static final int MAX_CHECKPOINTS = 16;
  private static final long MAX_BYTES = 16 << 20;
  private static final long END_OFFSET_BYTES = 32;

  /**
   * A transaction writes all its markers within this time. One that is open for longer after a
   * checkpoint had not committed any of its offsets, so a hanging transaction holds no group back.
   */
  private static final long MARKER_NANOS = TimeUnit.MINUTES.toNanos(1);

  /** How far a topic's copy is, compared with some end offsets of the source. */
  enum Progress {
    BEHIND,
    /** It has all records below them, but a transaction among these is still open. */
    COPIED,
    /** It has all records below them, and the markers of their transactions. */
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

  /** The oldest first. Only that one may be complete for all topics. */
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
    // Both share their offsets with the image, so they take no bytes.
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
      checkpoints.remove(leastUseful());
    }
    if (neededBytes() > limitBytes) {
      checkpoints.removeLast();
      heap.refused();
    }
    account();
  }

  /**
   * A new copy may lack output that is older than all checkpoints, as when a topic is copied again.
   * So they all wait until it reaches the first end offsets that are read for it.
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
   * The index whose removal leaves the shortest interval in relation to its age, so that recent
   * checkpoints stay close together. The two oldest stay, or a long lag would never reach one.
   */
  private int leastUseful() {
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
   * Notes how far the copies are, and drops the checkpoints that a newer one makes needless.
   *
   * @param topics of the mirror. One that a planned promotion has made writable is complete
   * @param progress compares a topic's copy with end offsets of the source
   */
  void advance(Map<Uuid, MirrorTopic> topics, BiFunction<Uuid, List<Long>, Progress> progress) {
    knownTopics.retainAll(topics.keySet());
    unmeasuredTopics.retainAll(topics.keySet());
    noteTopics(topics.keySet());
    for (Checkpoint checkpoint : checkpoints) {
      for (Uuid id : List.copyOf(checkpoint.awaited().keySet())) {
        MirrorTopic topic = topics.get(id);
        Progress reached =
            topic == null || !(topic.isReadOnly() || topic.isForced())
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
    account();
  }

  /** The index of that checkpoint, or 0 if there is none. */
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

  private void account() {
    heap.add(neededBytes() - bytes);
    bytes = neededBytes();
  }

  /** The newest checkpoint that is complete for these topics, or else the oldest, and all later. */
  List<Checkpoint> since(Set<Uuid> topics) {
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

  /** Gives its heap back, when no loop uses it any more. */
  void close() {
    checkpoints.clear();
    account();
  }
}
