package io.barnabas.clusters.simulation.mirror;

import static java.util.Objects.requireNonNull;

import io.barnabas.clusters.simulation.History.Part;
import io.barnabas.clusters.simulation.PartitionContent;
import io.barnabas.clusters.simulation.Simulation;
import io.barnabas.clusters.simulation.mirror.ReplicaContent.Entry;
import io.barnabas.clusters.simulation.tools.CommittedNames;
import io.barnabas.clusters.simulation.tools.SimpleProducer;
import io.barnabas.log.LogView;
import io.barnabas.metadata.MirrorStop;
import io.barnabas.metadata.MirrorTopic;
import io.barnabas.metadata.MirrorTopic.MirrorGap;
import io.barnabas.replica.ReadLimit;
import io.barnabas.replica.Replica;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;

/**
 * What was seen of a partition in both clusters, and the rules for it. Each replica of the mirror,
 * up to its log end, is a prefix of what the source has committed. Only compaction and the source's
 * log start remove records from it. A copy stops, or has a gap, only for a cause that the source
 * has given.
 */
final class MirroredPartition {
  private final TopicIdPartition id;
  private final Simulation source;
  private final MirrorTarget target;

  /** All that was ever seen below the source's high watermark. */
  private final NavigableMap<Long, Entry> committed = new TreeMap<>();

  /** By the wall clock, how far the source was seen to have committed. */
  private final NavigableMap<Long, Long> committedEnds = new TreeMap<>(Map.of(0L, 0L));

  /** Of a promoted copy, which applies the topic's retention by itself, or of a read-only one. */
  private record Look(ReplicaContent copy, boolean isPromoted) {}

  private final List<Look> looks = new ArrayList<>();
  private final Map<Integer, ReplicaContent> newest = new TreeMap<>();

  /** The source at rest; empty before, or if the topic is deleted there. */
  private Optional<ReplicaContent> last = Optional.empty();

  MirroredPartition(TopicIdPartition id, Simulation source, MirrorTarget target) {
    this.id = id;
    this.source = source;
    this.target = target;
  }

  TopicPartition name() {
    return id.topicPartition();
  }

  private long committedEnd() {
    return committedEnds.lastEntry().getValue();
  }

  long sourceEndAt(long wallMs) {
    return committedEnds.floorEntry(Math.max(0, wallMs)).getValue();
  }

  /** Begins to read the replicas that have changed. Returns whether none has. */
  boolean look() {
    Map<Integer, Replica> atSource = source.replicas(name());
    atSource
        .values()
        .removeIf(it ->
            last.isPresent()
                || !it.id().equals(id)
                || !it.isLeader()
                || it.highWatermark() <= committedEnd());
    atSource.forEach(
        (node, replica) -> read(node, replica, ReadLimit.HIGH_WATERMARK, this::noteOriginal));
    Map<Integer, Replica> here = target.replicas(name());
    here.entrySet()
        .removeIf(
            it -> !isCopy(it.getValue().id().topicId()) || isKnown(it.getKey(), it.getValue()));
    here.forEach((node, replica) -> read(node, replica, ReadLimit.LOG_END, this::noteCopy));
    return here.isEmpty();
  }

  private boolean isCopy(Uuid topic) {
    MirrorTopic copy = target.copies().get(topic);
    return copy != null && copy.sourceId().equals(id.topicId());
  }

  /** A replica that has truncated its log may have other records within the same offsets. */
  void readAllAgain() {
    newest.clear();
  }

  private boolean isKnown(int node, Replica replica) {
    ReplicaContent known = newest.get(node);
    LogView view = replica.log().view();
    return known != null
        && known.start() == view.logStartOffset()
        && known.end() == view.logEndOffset();
  }

  private void read(int node, Replica replica, ReadLimit limit, Consumer<ReplicaContent> note) {
    target
        .nodes()
        .on(node)
        .threads()
        .startPlatform("look", () -> ReplicaContent.read(node, replica, limit).ifPresent(note));
  }

  private void noteOriginal(ReplicaContent content) {
    content.entries().forEach(committed::putIfAbsent);
    committedEnds.put(
        source.world().clock().wallTimeMillis(), Math.max(committedEnd(), content.end()));
  }

  private void noteCopy(ReplicaContent content) {
    note(content);
    newest.put(content.node(), content);
  }

  private void note(ReplicaContent copy) {
    looks.add(new Look(copy, !requireNonNull(target.copies().get(copy.topic())).isReadOnly()));
  }

  void readSource() {
    if (source.nodes().newest().topicById(id.topicId()).isPresent()) {
      last =
          Optional.of(
              ReplicaContent.of(
                  id.topicId(),
                  PartitionContent.await(source, source.operator().client(), name())));
      last.ifPresent(this::noteOriginal);
    }
  }

  private ReplicaContent readCopy() {
    PartitionContent served = PartitionContent.await(target, target.operator().client(), name());
    return ReplicaContent.of(
        target.nodes().newest().topicByName(id.topic()).orElseThrow().id(), served);
  }

  boolean hasSourcesEnd() {
    return last.isPresent() && target.logEnd(name()).equals(OptionalLong.of(last.get().end()));
  }

  /** Below it the source may have deleted records. */
  private long deletedTo() {
    // A start that the mirror has seen may be lost with the records.
    return source.shared(id.topic()).hasRetention() && source.mayLack(id.topic())
        ? Long.MAX_VALUE
        : sourceStart();
  }

  private long sourceStart() {
    long trimmed = source.history().trimmedTo(new Part(id.topicId(), id.partition()));
    long start = Math.max(trimmed, last.map(ReplicaContent::start).orElse(0L));
    if (!source.shared(id.topic()).hasRetention()) {
      return start;
    }
    // Retention goes on after the source was read.
    return source.replicas(name()).values().stream()
        .map(replica -> replica.view().logStartOffset())
        .reduce(start, Math::max);
  }

  /**
   * Compares a copy that has caught up or stopped with the source at rest. If the source has lost
   * records, the copy must have stopped, and must not name too high an offset for the loss.
   */
  void checkAgainstEnd() {
    MirrorTopic topic = target.copy(id.topic()).orElseThrow();
    MirrorStop stop = topic.stopped().get(id.partition());
    if (last.isEmpty() || (stop == null && !hasSourcesEnd())) {
      return;
    }
    ReplicaContent copy = readCopy();
    note(copy);
    long agreesTo = stop == null ? Long.MAX_VALUE : provenEnd(stop);
    copy.entries()
        .headMap(Math.max(agreesTo, copy.start()))
        .forEach((offset, entry) -> {
          Entry original = last.get().entries().get(offset);
          require(
              original == null || isSame(original, entry),
              "a copy differs from its source, and has the stop " + stop,
              copy,
              offset);
        });
  }

  /** The offset up to which a stop promises equal records. A source cannot compare deleted ones. */
  private long provenEnd(MirrorStop stop) {
    return stop.reason() == MirrorStop.Reason.TRUNCATED && stop.sourceOffset() > sourceStart()
        ? stop.sourceOffset()
        : 0;
  }

  /** After a planned promotion. */
  void checkComplete() {
    ReplicaContent copy = readCopy();
    require(
        copy.end() == last.orElseThrow().end(),
        "a planned promotion loses or adds records",
        copy,
        copy.end());
    if (!source.isCompacted(id.topic()) && !source.shared(id.topic()).hasRetention()) {
      // The copy may have followed a trim that the source did not confirm, and then lost. It then
      // begins with a later batch, even if its log start has not moved.
      long first = copy.entries().isEmpty() ? copy.end() : copy.entries().firstKey();
      long start = Math.min(first, deletedTo());
      CommittedNames.requireAll(
          CommittedNames.readFrom(start, source, source.operator().client(), name()),
          CommittedNames.readAll(target, target.operator().client(), name()));
    }
  }

  /** Checks every copy that was seen, and every stop. */
  void checkPrefixes() {
    target.copies().values().stream()
        .filter(topic -> topic.sourceId().equals(id.topicId()))
        .forEach(this::checkStop);
    if (!source.mayLack(id.topic())) {
      looks.forEach(it -> checkPrefix(it.copy(), it.isPromoted()));
    }
  }

  private void checkStop(MirrorTopic topic) {
    MirrorStop stop = topic.stopped().get(id.partition());
    boolean hasCause =
        stop == null
            || switch (stop.reason()) {
              case TRUNCATED -> source.mayLack(id.topic());
              case RECREATED -> source.history().mayBeDeleted(id.topicId());
              case DELETED_BEFORE_COPIED ->
                  stop.offset() < deletedTo() && source.has("transactions");
              case MARKER_MISSED -> source.isCompacted(id.topic());
              case INVALID_BATCH -> false;
            };
    if (!hasCause) {
      throw new AssertionError("a copy has stopped without a cause: " + topic);
    }
    MirrorGap gap = topic.gap(id.partition());
    if (gap.endOffset() > deletedTo()) {
      throw new AssertionError("a copy has a gap without a cause: " + topic);
    }
    source.count("gaps skipped", gap.totalOffsets() > 0 ? 1 : 0);
  }

  private void checkPrefix(ReplicaContent copy, boolean isPromoted) {
    long deletedTo =
        isPromoted && source.shared(id.topic()).hasRetention() ? Long.MAX_VALUE : deletedTo();
    MirrorTopic topic = requireNonNull(target.copies().get(copy.topic()));
    long promotedEnd = topic.isReadOnly() ? Long.MAX_VALUE : topic.endOffsets().get(id.partition());
    boolean isLocalPart = copy.node() >= 0 && target.tiersCopies();
    require(
        isLocalPart || copy.start() <= deletedTo,
        "log start beyond the source's",
        copy,
        copy.start());
    long copiedEnd = Math.min(copy.end(), promotedEnd);
    for (var each : copy.entries().entrySet()) {
      long offset = each.getKey();
      Entry entry = each.getValue();
      if (entry.isFromSource()) {
        Entry original = committed.get(offset);
        require(
            original == null ? mayBeUnseen(offset) : isSame(original, entry),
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
    long from = Math.max(copy.start(), Math.min(first, deletedTo));
    committed
        .subMap(Math.min(from, copiedEnd), copiedEnd)
        .forEach((offset, entry) ->
            require(
                copy.entries().containsKey(offset) || mayBeCompacted(copy, offset, entry),
                "record skipped",
                copy,
                offset));
  }

  private boolean isSame(Entry original, Entry copied) {
    return source.isCompacted(id.topic())
        ? original.withoutChecksum().equals(copied.withoutChecksum())
        : original.equals(copied);
  }

  /** Whether the source may have removed a record between two looks. */
  private boolean mayBeUnseen(long offset) {
    return last.isEmpty()
        || offset < last.get().start()
        || (source.isCompacted(id.topic()) && offset < committedEnd());
  }

  private boolean mayBeCompacted(ReplicaContent copy, long offset, Entry entry) {
    return source.isCompacted(id.topic())
        && (entry.isMarker()
            || entry.isTombstone()
            || last.filter(it -> it.entries().containsKey(offset)).isEmpty()
            || isObsolete(entry, committed.tailMap(offset, false))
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

  /** Checks that all replicas have these writes in the end, unless they were deleted. */
  void checkKept(List<SimpleProducer.Write> writes) {
    List<ReplicaContent> all = new ArrayList<>(newest.values());
    all.add(readCopy());
    note(all.getLast());
    for (SimpleProducer.Write write :
        writes.stream().filter(it -> it.partition().equals(name())).toList()) {
      for (ReplicaContent copy : all) {
        Entry entry = copy.entries().get(write.offset());
        require(
            entry == null ? write.offset() < copy.start() : entry.value().equals(write.value()),
            "acknowledged write lost",
            copy,
            write.offset());
      }
    }
  }

  boolean hasProducer(long producerId) {
    return committed.values().stream().anyMatch(entry -> entry.producerId() == producerId);
  }

  boolean hasCopies() {
    return looks.stream().anyMatch(it -> !it.copy().entries().isEmpty());
  }

  int copiesSeen() {
    return looks.size();
  }

  private void require(boolean holds, String what, ReplicaContent copy, long offset) {
    if (!holds) {
      throw new AssertionError(
          "%s: %s at %s on node %s (%s to %s) has %s, the source %s"
              .formatted(
                  what,
                  name(),
                  offset,
                  copy.node(),
                  copy.start(),
                  copy.end(),
                  copy.entries().get(offset),
                  committed.get(offset)));
    }
  }
}
