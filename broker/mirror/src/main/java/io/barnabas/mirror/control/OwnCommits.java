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
 * Tells the offsets that a mirror has committed from those that clients have committed here. It
 * lasts for a term of the active controller; the notes carry its findings to the next. For one
 * thread at a time.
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
    /** The offset is older than this term. */
    UNKNOWN
  }

  private record Key(String group, TopicPartition id) {}

  /** A commit without a response may or may not have replaced the offset before it. */
  private record Offsets(long before, long sent, Origin origin) {}

  private final String mirror;
  private final Map<Key, Offsets> known = new HashMap<>();
  private final Set<String> usedHere = new LinkedHashSet<>();
  private final HeapAllowance heap;
  private long bytes;

  /** Whether an offset was left out since the last that were forgotten. */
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
      // Without memory, a group is rather named in vain than its commit replaced.
      return hasSeenAll || isFull ? Origin.CLIENT : Origin.UNKNOWN;
    }
    return offset == own.before() || offset == own.sent() ? own.origin() : Origin.CLIENT;
  }

  /** Notes that a group has this offset unless a client commits. */
  void expect(String group, TopicPartition id, long offset) {
    expect(group, id, offset, offset);
  }

  /** Notes that a group has one of these two offsets unless a client commits. */
  void expect(String group, TopicPartition id, long before, long sent) {
    put(group, id, new Offsets(before, sent, Origin.MIRROR));
  }

  /** Notes an offset that cannot be compared with the source's yet, so its origin stays open. */
  void postpone(String group, TopicPartition id, long offset) {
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
      heap.refused();
    }
  }

  private static long bytesOf(Key key) {
    return ENTRY_BYTES + HeapShare.bytesOf(key.group()) + HeapShare.bytesOf(key.id().topic());
  }

  /**
   * Forgets the topics that are no longer copied. Groups that the source lacks go only when memory
   * runs out, because one that returns would count as used here.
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

  /** Gives its heap back, when no loop uses it any more. */
  void close() {
    prune(Set.of(), _ -> false);
  }

  /** Notes that a round has seen all groups' offsets, so that any other is a client's. */
  void sawAll() {
    hasSeenAll = true;
  }

  boolean isUsedHere(String group) {
    return usedHere.contains(shown(group));
  }

  void markUsedHere(String group) {
    if (usedHere.size() < MAX_USED_HERE && usedHere.add(shown(group))) {
      LOG.warn("Mirror {}, group {}: {}", mirror, shown(group), USED_HERE);
    }
  }

  void unmark(String group) {
    usedHere.remove(shown(group));
  }

  /** As a note has it, which also bounds its size. */
  private static String shown(String group) {
    return Printable.line(group, StatusNotes.MAX_CHARACTERS);
  }

  List<Note> notes() {
    return usedHere.stream().map(group -> new Note(Kind.GROUP, group, USED_HERE)).toList();
  }
}
