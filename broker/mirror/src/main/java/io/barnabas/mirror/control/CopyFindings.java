package io.barnabas.mirror.control;

import io.barnabas.metadata.MirrorStatus;
import io.barnabas.metadata.MirrorStatus.Kind;
import io.barnabas.metadata.MirrorStatus.Note;
import io.barnabas.mirror.commands.MarkEmptyAtSource;
import io.barnabas.mirror.commands.StoreGaps;
import io.barnabas.reports.mirror.MirrorPartition;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.apache.kafka.common.Uuid;

/**
 * Preserves what partition leaders have learned about their copies and their successors would not
 * know: gaps, empty source partitions, and possibly missed tombstones. Not thread-safe.
 */
final class CopyFindings {
  private static final String TOMBSTONES =
      MirrorStatus.MAY_KEEP_DELETED_KEYS
          + ": it was behind for longer than delete.retention.ms. Run 'mirror verify'. If it finds"
          + " no difference, promote with --ignore-missed-tombstones. Otherwise delete the topic"
          + " here to copy it anew.";

  private final TargetCluster target;

  /**
   * The topics whose copies may have missed tombstones. They are kept by ID, so that a new copy of
   * a topic is not affected.
   */
  private final Set<Uuid> mayLackTombstones = new TreeSet<>();

  CopyFindings(TargetCluster target) {
    this.target = target;
    List<Note> stored = target.storedNotes();
    target
        .topics()
        .forEach((id, topic) -> {
          if (stored.contains(note(topic.name()))) {
            mayLackTombstones.add(id);
          }
        });
  }

  private static Note note(String topic) {
    return new Note(Kind.TOPIC, topic, TOMBSTONES);
  }

  /** A note for each topic that may have missed tombstones, now or earlier. */
  List<Note> missedTombstones(LeaderReports leaders) {
    for (MirrorPartition each : leaders.partitions().values()) {
      if (each.copy().filter(MirrorPartition.Copy::mayLackTombstones).isPresent()) {
        mayLackTombstones.add(each.topicId());
      }
    }
    mayLackTombstones.retainAll(leaders.image().topics().keySet());
    return mayLackTombstones.stream()
        .map(id -> note(leaders.image().topicById(id).orElseThrow().name()))
        .toList();
  }

  void storeGaps(LeaderReports leaders) throws IOException {
    Map<Uuid, Map<Integer, MirrorPartition.Gap>> gaps = new TreeMap<>();
    for (MirrorPartition each : leaders.partitions().values()) {
      each.copy()
          .flatMap(MirrorPartition.Copy::gap)
          .ifPresent(gap ->
              gaps.computeIfAbsent(each.topicId(), _ -> new TreeMap<>())
                  .put(each.partition(), gap));
    }
    boolean _ = target.submitAndWait(new StoreGaps(gaps));
  }

  void storeEmptyPartitions(LeaderReports leaders) throws IOException {
    Map<Uuid, Set<Integer>> empty = new TreeMap<>();
    for (MirrorPartition each : leaders.partitions().values()) {
      if (each.copy().filter(copy -> copy.sourceEndOffset() == 0).isPresent()) {
        empty.computeIfAbsent(each.topicId(), _ -> new TreeSet<>()).add(each.partition());
      }
    }
    boolean _ = target.submitAndWait(new MarkEmptyAtSource(empty));
  }
}
