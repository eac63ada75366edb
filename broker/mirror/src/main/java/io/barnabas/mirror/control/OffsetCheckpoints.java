package io.barnabas.mirror.control;

import io.barnabas.metadata.MirrorTopic;
import io.barnabas.metadata.MirrorsImage.MirroredGroup;
import io.barnabas.metadata.MirrorsImage.MirroredGroup.Offset;
import io.barnabas.mirror.commands.StoreGroupOffsets;
import io.barnabas.mirror.control.OffsetHistory.Checkpoint;
import io.barnabas.mirror.control.OffsetHistory.Progress;
import io.barnabas.mirror.source.SourceMetadata;
import io.barnabas.reports.mirror.MirrorPartition;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;

/** Fills a mirror's {@link OffsetHistory}, and stores it in the metadata. For one thread. */
final class OffsetCheckpoints {
  /**
   * The maximum size of the group offsets that one round writes to the metadata log. If more has
   * changed, the groups are written in rotation.
   */
  private static final long STORED_BYTES_PER_ROUND = 256 << 10;

  private final TargetCluster target;
  private final SourceCluster source;
  private final OffsetHistory history;
  private String lastStoredGroup = "";

  OffsetCheckpoints(TargetCluster target, SourceCluster source, OffsetHistory history) {
    this.target = target;
    this.source = source;
    this.history = history;
  }

  /** The groups that had offsets when they were last read. */
  Set<String> groups() {
    return history.newest().map(newest -> newest.groups().keySet()).orElse(Set.of());
  }

  /** Reads the source's end offsets, and adds a checkpoint of the offsets that were just read. */
  void addCheckpoint(OffsetReading reading, SourceMetadata metadata) throws IOException {
    if (reading.hasFailed()) {
      return;
    }
    Map<Uuid, MirrorTopic> topics = target.topics();
    // A source without groups is spared the request for its end offsets.
    boolean hasGroups = !reading.groups().isEmpty() || history.hasGroups();
    topics.values().removeIf(topic -> !OffsetHistory.mayLackOutput(topic) || !hasGroups);
    // A promoted topic lacks nothing if the source still ends where the copy did, and has no open
    // transaction, which the promotion would have aborted. The last stable offsets are read first,
    // so that the end offsets cover the markers.
    List<MirrorTopic> promoted = topics.values().stream().filter(it -> !it.isReadOnly()).toList();
    Map<TopicPartition, Long> stable =
        source.fetchEndOffsets(metadata, promoted, IsolationLevel.READ_COMMITTED);
    Map<TopicPartition, Long> all = source.fetchEndOffsets(metadata, topics.values());
    Map<Uuid, Optional<List<Long>>> ends = new HashMap<>();
    topics.forEach((id, topic) -> {
      SourceMetadata.Topic there = metadata.topics().get(topic.name());
      // A topic that is deleted at the source gets no more output, so no group waits for it. If it
      // is created again, no end offsets are read for it, and its new output is never reached.
      if (there != null) {
        List<TopicPartition> ids =
            LeaderReports.partitionsOf(topic.name(), there.partitions().size());
        if (ids.isEmpty() || !all.keySet().containsAll(ids)) {
          ends.put(id, Optional.empty());
        } else if (!wasPromotedAt(topic, ids, stable) || !wasPromotedAt(topic, ids, all)) {
          ends.put(id, Optional.of(ids.stream().map(all::get).toList()));
        }
      }
    });
    history.add(reading, ends);
  }

  private static boolean wasPromotedAt(
      MirrorTopic topic, List<TopicPartition> ids, Map<TopicPartition, Long> offsets) {
    return !topic.isReadOnly()
        && ids.stream()
            .allMatch(id -> offsets.getOrDefault(id, -1L) == topic.copiedEnd(id.partition()));
  }

  /**
   * Updates the history with the checkpoints whose source end offsets the local copies have now
   * reached.
   */
  void markReachedCheckpoints(LeaderReports leaders) {
    history.markReachedCheckpoints(target.topics(), (id, ends) -> progress(leaders, id, ends));
  }

  /** Returns the progress of a topic's slowest partition. A promoted topic stays behind. */
  private static Progress progress(LeaderReports leaders, Uuid topicId, List<Long> ends) {
    return leaders.image().mirrors().topic(topicId).stream()
        .flatMap(topic ->
            LeaderReports.partitionsOf(topic.name(), ends.size()).stream()
                .map(id -> progress(topic, leaders.reportOf(id), ends.get(id.partition()))))
        .min(Comparator.naturalOrder())
        .orElse(Progress.BEHIND);
  }

  /**
   * Returns how far a partition's copy is relative to an end offset of the source. A stopped
   * partition counts as behind, because it may have other records than the source below the same
   * offset.
   */
  private static Progress progress(MirrorTopic topic, Optional<MirrorPartition> led, long end) {
    if (end == 0) {
      return Progress.DECIDED;
    }
    if (led.isEmpty()
        || topic.stopped().containsKey(led.get().partition())
        || led.get().copy().flatMap(MirrorPartition.Copy::stop).isPresent()) {
      return Progress.BEHIND;
    }
    MirrorPartition here = led.get();
    // The abort markers of a forced promotion are not the source's outcomes.
    Optional<Long> decidedEnd =
        topic.isForced()
            ? here.sealedEndOffset().filter(sealedEnd -> sealedEnd == here.logEndOffset())
            : here.lastStableOffset();
    long copiedEnd = topic.isForced() ? here.sealedEndOffset().orElse(0L) : here.highWatermark();
    if (decidedEnd.orElse(0L) >= end) {
      return Progress.DECIDED;
    }
    return copiedEnd >= end ? Progress.COPIED : Progress.BEHIND;
  }

  /**
   * Stores in the metadata the groups' offsets of the newest checkpoint, and of the checkpoint that
   * all topics' copies have reached.
   */
  void store() throws IOException {
    Optional<Checkpoint> newest = history.newest();
    if (newest.isEmpty()) {
      return;
    }
    Optional<Checkpoint> complete = history.completeForAll();
    String mirror = target.mirror().name();
    Map<String, MirroredGroup> stored = target.image().mirrors().groupsOf(mirror);
    NavigableSet<String> names = new TreeSet<>(stored.keySet());
    names.addAll(newest.get().groups().keySet());
    List<String> inTurn = new ArrayList<>(names.tailSet(lastStoredGroup, false));
    inTurn.addAll(names.headSet(lastStoredGroup, true));
    Map<String, MirroredGroup> changed = new TreeMap<>();
    long bytes = 0;
    for (String name : inTurn) {
      MirroredGroup before = stored.getOrDefault(name, MirroredGroup.EMPTY);
      List<Offset> latest = newest.get().offsetsOf(name);
      MirroredGroup after =
          before.withOffsets(
              latest,
              complete.map(it -> it.offsetsOf(name)).orElse(List.of()),
              complete.map(Checkpoint::timeMs).orElse(0L));
      if (!after.equals(before) && bytes < STORED_BYTES_PER_ROUND) {
        changed.put(name, after);
        bytes += OffsetReading.bytesOf(name, latest) + OffsetReading.bytesOf("", after.complete());
        lastStoredGroup = name;
      }
    }
    boolean _ = target.submitAndWait(new StoreGroupOffsets(mirror, changed));
  }
}
