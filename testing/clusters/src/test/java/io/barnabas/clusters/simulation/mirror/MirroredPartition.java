package io.barnabas.clusters.simulation.mirror;

import io.barnabas.clusters.simulation.mirror.ReplicaContent.Entry;
import io.barnabas.log.LogView;
import io.barnabas.replica.ReadLimit;
import io.barnabas.replica.Replica;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.apache.kafka.common.TopicPartition;

/**
 * What was seen of a partition in both clusters, and the rules for it. Each replica of the mirror,
 * up to its log end, is a prefix of what the source has committed. Only compaction and the source's
 * log start remove records from it.
 */
final class MirroredPartition {
  private final TopicPartition name;
  private final MirrorSide source;
  private final MirrorSide target;

  /** All that was ever seen below the source's high watermark. */
  private final NavigableMap<Long, Entry> committed = new TreeMap<>();

  private final List<ReplicaContent> copies = new ArrayList<>();
  private final Map<Integer, ReplicaContent> newest = new TreeMap<>();
  private long committedEnd;
  private long deletedUpTo;

  MirroredPartition(TopicPartition name, MirrorSide source, MirrorSide target) {
    this.name = name;
    this.source = source;
    this.target = target;
  }

  TopicPartition name() {
    return name;
  }

  long committedEnd() {
    return committedEnd;
  }

  void mayBeDeletedUpTo(long offset) {
    deletedUpTo = Math.max(deletedUpTo, offset);
  }

  /** Begins to read the replicas that have changed. Returns whether none has. */
  boolean look() {
    Map<Integer, Replica> atSource = source.replicas(name);
    atSource
        .values()
        .removeIf(replica -> !replica.isLeader() || replica.highWatermark() <= committedEnd);
    atSource.forEach((node, replica) -> read(node, replica, ReadLimit.HIGH_WATERMARK));
    Map<Integer, Replica> here = target.replicas(name);
    here.entrySet().removeIf(each -> isKnown(each.getKey(), each.getValue().view()));
    here.forEach((node, replica) -> read(node, replica, ReadLimit.LOG_END));
    return atSource.isEmpty() && here.isEmpty();
  }

  /** A replica that has truncated its log may have other records within the same offsets. */
  void readAllAgain() {
    newest.clear();
  }

  private boolean isKnown(int node, LogView view) {
    ReplicaContent last = newest.get(node);
    return last != null
        && last.start() == view.logStartOffset()
        && last.end() == view.logEndOffset();
  }

  private void read(int node, Replica replica, ReadLimit limit) {
    target
        .nodes()
        .on(node)
        .threads()
        .startPlatform(
            "look", () -> ReplicaContent.read(node, replica, limit).ifPresent(this::note));
  }

  private void note(ReplicaContent content) {
    if (source.nodes().ids().contains(content.node())) {
      committed.putAll(content.entries());
      committedEnd = Math.max(committedEnd, content.end());
    } else {
      copies.add(content);
      newest.put(content.node(), content);
    }
  }

  /**
   * Checks every copy that was seen.
   *
   * @param promotedEnd where the topic became writable
   */
  void checkPrefixes(long promotedEnd) {
    for (ReplicaContent copy : copies) {
      require(copy.start() <= deletedUpTo, "log start beyond the source's", copy, copy.start());
      long copiedEnd = Math.min(copy.end(), promotedEnd);
      for (var each : copy.entries().entrySet()) {
        long offset = each.getKey();
        Entry entry = each.getValue();
        if (entry.isFromSource()) {
          Entry original = committed.get(offset);
          require(
              original == null ? isCompacted() && offset < committedEnd : original.equals(entry),
              "not the source's record",
              copy,
              offset);
        } else {
          require(
              entry.isMarker() || offset >= promotedEnd,
              "written before the promotion",
              copy,
              offset);
          copiedEnd = Math.min(copiedEnd, offset);
        }
      }
      // A copy takes the source's log start once its first batch is replicated.
      long first = copy.entries().isEmpty() ? copy.end() : copy.entries().firstKey();
      long from = Math.max(copy.start(), Math.min(first, deletedUpTo));
      committed
          .subMap(Math.min(from, copiedEnd), copiedEnd)
          .forEach(
              (offset, entry) ->
                  require(
                      copy.entries().containsKey(offset) || mayBeCompacted(copy, offset, entry),
                      "record skipped",
                      copy,
                      offset));
    }
  }

  private boolean isCompacted() {
    return name.topic().equals(MirrorSide.COMPACTED);
  }

  private boolean mayBeCompacted(ReplicaContent copy, long offset, Entry entry) {
    return isCompacted()
        && !entry.isMarker()
        && (isObsolete(entry, committed.tailMap(offset, false))
            || isObsolete(entry, copy.entries().tailMap(offset, false)));
  }

  /** Whether a later record has its key, or its transaction was aborted. */
  private static boolean isObsolete(Entry entry, Map<Long, Entry> later) {
    return later.values().stream().anyMatch(each -> each.key().equals(entry.key()))
        || later.values().stream()
            .filter(each -> each.isMarker() && each.producerId() == entry.producerId())
            .limit(1)
            .anyMatch(Entry::isAbort);
  }

  /** Checks that all replicas have a write in the end, unless it was deleted or compacted. */
  void checkKept(MirrorProducer.Write write) {
    for (ReplicaContent copy : newest.values()) {
      Entry entry = copy.entries().get(write.offset());
      require(
          entry == null
              ? write.offset() < (isCompacted() ? copy.end() : copy.start())
              : entry.value().equals(write.value()),
          "acknowledged write lost",
          copy,
          write.offset());
    }
  }

  /** Whether a copy has lacked offsets because of compaction. */
  boolean hasGaps() {
    return copies.stream().anyMatch(copy -> copy.entries().size() < copy.end() - copy.start());
  }

  boolean hasOwnAbort() {
    return newest.values().stream()
        .flatMap(copy -> copy.entries().values().stream())
        .anyMatch(
            entry ->
                entry.isAbort()
                    && !entry.isFromSource()
                    && committed.values().stream()
                        .anyMatch(each -> each.producerId() == entry.producerId()));
  }

  int copiesSeen() {
    return copies.size();
  }

  private void require(boolean holds, String what, ReplicaContent copy, long offset) {
    if (!holds) {
      throw new AssertionError(
          "%s: %s at %s on node %s (%s to %s) has %s, the source %s"
              .formatted(
                  what,
                  name,
                  offset,
                  copy.node(),
                  copy.start(),
                  copy.end(),
                  copy.entries().get(offset),
                  committed.get(offset)));
    }
  }
}
