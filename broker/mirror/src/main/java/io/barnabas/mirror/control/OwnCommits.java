package io.barnabas.mirror.control;

import io.barnabas.metadata.MirrorStatus;
import io.barnabas.metadata.MirrorStatus.Kind;
import io.barnabas.metadata.MirrorStatus.Note;
import io.barnabas.world.Printable;
import io.barnabas.world.heap.HeapAllowance;
import io.barnabas.world.heap.HeapShare;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import org.apache.kafka.common.TopicPartition;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Distinguishes the offsets that a mirror has committed from those that clients have committed in
 * this cluster. It lasts for one term of the active controller, and the mirror's stored notes carry
 * its findings to the next. Used by one thread at a time.
 */
final class OwnCommits {
  private static final Logger LOG = LoggerFactory.getLogger(OwnCommits.class);
  private static final long MAX_BYTES = 16 << 20;
  private static final long ENTRY_BYTES = 160;
  private static final int MAX_USED_HERE = 10_000;
  private static final String USED_HERE =
      MirrorStatus.COMMITTED_HERE
          + ", so its offsets only move forward to the source's, and it may skip records. To get"
          + " the source's offsets, delete it here before the promotion.";

  enum Origin {
    MIRROR,
    CLIENT,
    /** The offset was committed before this controller's term, so its origin is not known. */
    UNKNOWN
  }

  private record Key(String group, TopicPartition id) {}

  /**
   * The two values that a group's offset may have without a client's commit. A commit of the mirror
   * that got no response may or may not have replaced the earlier value.
   */
  private record Offsets(long before, long sent, Origin origin) {}

  private final String mirror;
  private final Map<Key, Offsets> known = new HashMap<>();
  private final Set<String> usedHere = new LinkedHashSet<>();
  private final HeapAllowance heap;
  private long bytes;

  /** Whether an offset could not be tracked for lack of memory since entries were last freed. */
  private boolean isFull;

  private boolean hasSeenAll;

  OwnCommits(String mirror, List<Note> stored, HeapAllowance heap) {
    this.heap = heap;
    this.mirror = mirror;
    stored.stream()
        .filter(note -> note.sentence().equals(USED_HERE))
        .forEach(note -> usedHere.add(note.subject()));
  }

  Origin originOf(String group, TopicPartition id, long offset) {
    Offsets own = known.get(new Key(group, id));
    if (own == null) {
      // If memory ran out, a false warning about a group is better than overwriting its commit.
      return hasSeenAll || isFull ? Origin.CLIENT : Origin.UNKNOWN;
    }
    return offset == own.before() || offset == own.sent() ? own.origin() : Origin.CLIENT;
  }

  /** Notes that a group has this offset unless a client commits. */
  void recordExpectedOffset(String group, TopicPartition id, long offset) {
    recordExpectedOffset(group, id, offset, offset);
  }

  /** Notes that a group has one of these two offsets unless a client commits. */
  void recordExpectedOffset(String group, TopicPartition id, long before, long sent) {
    put(group, id, new Offsets(before, sent, Origin.MIRROR));
  }

  /**
   * Records an offset whose origin stays unknown, because it cannot be compared with the source's
   * yet.
   */
  void recordUnknownOrigin(String group, TopicPartition id, long offset) {
    if (!known.containsKey(new Key(group, id))) {
      put(group, id, new Offsets(offset, offset, Origin.UNKNOWN));
    }
  }

  private void put(String group, TopicPartition id, Offsets offsets) {
    Key key = new Key(group, id);
    if (known.containsKey(key)) {
      known.put(key, offsets);
    } else if (bytes < MAX_BYTES && heap.tryTake(bytesOf(key))) {
      known.put(key, offsets);
      bytes += bytesOf(key);
    } else {
      isFull = true;
      heap.recordRefusal();
    }
  }

  private static long bytesOf(Key key) {
    return ENTRY_BYTES + HeapShare.bytesOf(key.group()) + HeapShare.bytesOf(key.id().topic());
  }

  /**
   * Stops tracking the topics that are no longer copied. Groups that the source lacks are dropped
   * only when memory runs out, because one that reappears would count as used in this cluster.
   */
  void prune(Set<String> groupsAtSource, Predicate<String> isCopied) {
    known
        .keySet()
        .removeIf(key ->
            !isCopied.test(key.id().topic()) || (isFull && !groupsAtSource.contains(key.group())));
    long freedBytes = bytes - known.keySet().stream().mapToLong(OwnCommits::bytesOf).sum();
    bytes -= freedBytes;
    heap.add(-freedBytes);
    isFull &= freedBytes == 0;
  }

  /** Releases the reserved heap. Called when no loop uses this object any more. */
  void close() {
    prune(Set.of(), _ -> false);
  }

  /**
   * Records that a round has seen the offsets of all groups, so that any untracked offset from now
   * on is a client's.
   */
  void markAllGroupsSeen() {
    hasSeenAll = true;
  }

  boolean isUsedHere(String group) {
    return usedHere.contains(printableName(group));
  }

  void markUsedHere(String group) {
    if (usedHere.size() < MAX_USED_HERE && usedHere.add(printableName(group))) {
      LOG.warn("Mirror {}, group {}: {}", mirror, printableName(group), USED_HERE);
    }
  }

  void unmarkUsedHere(String group) {
    usedHere.remove(printableName(group));
  }

  /** Returns a group's name as it appears in a note: printable, and limited in length. */
  private static String printableName(String group) {
    return Printable.line(group, StatusNotes.MAX_CHARACTERS);
  }

  List<Note> notes() {
    return usedHere.stream().map(group -> new Note(Kind.GROUP, group, USED_HERE)).toList();
  }
}
