package io.barnabas.mirror.control;

import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.MirrorStatus.Kind;
import io.barnabas.metadata.MirrorStatus.Note;
import io.barnabas.metadata.MirrorTopic;
import io.barnabas.metadata.MirrorTopic.OffsetChoice;
import io.barnabas.metadata.MirrorTopic.Phase;
import io.barnabas.metadata.MirrorTopic.Promotion;
import io.barnabas.mirror.commands.AdvancePromotion;
import io.barnabas.mirror.source.SourceMetadata;
import io.barnabas.reports.mirror.MirrorPartition;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Promotes mirror topics, which makes them writable. The topics of planned promotions take each
 * step together, because one application may write to several. Those of forced promotions do not
 * wait for each other. Not thread-safe.
 */
final class Promoter {
  private static final Logger LOG = LoggerFactory.getLogger(Promoter.class);

  /**
   * How long the source's end offsets must stay unchanged before topics are sealed, which ends
   * their copying.
   */
  private static final long QUIET_NANOS = TimeUnit.SECONDS.toNanos(3);

  private static final String NOT_REPLICATED =
      "A partition here has no leader, or too few in-sync replicas.";

  /** A topic's end offsets at the source, and when they were first seen. */
  private record Ends(List<Long> offsets, long sinceNanos) {}

  /**
   * The results of one round of the mirror's loop on which a planned promotion depends.
   *
   * @param isComplete whether offsets and settings were copied after the leaders' reports
   * @param doubts the notes on topics that may have missed tombstones
   * @param settings gives the reason why a topic's settings forbid its promotion; current if the
   *     round is complete
   */
  record Round(
      boolean hasSource,
      boolean isComplete,
      List<Note> doubts,
      Function<String, Optional<String>> settings) {
    Optional<String> obstacle(MirrorTopic topic) {
      return doubts.stream()
          .filter(note -> note.subject().equals(topic.name()) && !topic.ignoresMissedTombstones())
          .map(Note::sentence)
          .findFirst()
          .or(() -> isComplete ? settings.apply(topic.name()) : Optional.empty());
    }
  }

  private final TargetCluster target;
  private final SourceCluster source;
  private final Map<Uuid, Ends> ends = new HashMap<>();

  Promoter(TargetCluster target, SourceCluster source) {
    this.target = target;
    this.source = source;
  }

  boolean hasWork() {
    return !topicsBeingPromoted(target.image(), _ -> true).isEmpty();
  }

  /**
   * Returns whether a topic that is being promoted has finished copying records, so that it only
   * needs the final copy of the source's offsets and settings.
   */
  boolean hasSealedTopic(LeaderReports leaders) {
    return topicsBeingPromoted(leaders.image(), _ -> true).keySet().stream()
        .anyMatch(id -> leaders.sealedEnds(id).isPresent());
  }

  private Map<Uuid, MirrorTopic> topicsBeingPromoted(
      ClusterImage image, Predicate<MirrorTopic> filter) {
    Map<Uuid, MirrorTopic> topics = image.mirrors().topicsOf(target.mirror().name());
    topics
        .values()
        .removeIf(
            each -> !each.isReadOnly() || each.promotion() == Promotion.NONE || !filter.test(each));
    return topics;
  }

  /**
   * Makes the topics of forced promotions writable once all their partitions have stopped copying
   * and replicated their ends.
   *
   * @param offsetsObstacle the reason why the groups' offsets are not rewound yet, if any
   */
  void advanceForced(LeaderReports leaders, Optional<String> offsetsObstacle, Consumer<Note> waits)
      throws IOException {
    Map<Uuid, MirrorTopic> next = new TreeMap<>();
    topicsBeingPromoted(leaders.image(), MirrorTopic::isForced)
        .forEach((id, topic) -> {
          Optional<List<Long>> sealedEnds = leaders.sealedEnds(id);
          if (sealedEnds.isEmpty()) {
            waits.accept(waitingNote(topic.name(), NOT_REPLICATED));
          } else if (offsetsObstacle.isPresent() && topic.offsetChoice() != OffsetChoice.KEEP) {
            waits.accept(waitingNote(topic.name(), offsetsObstacle.get()));
          } else {
            next.put(id, topic.promotedAt(sealedEnds.get()));
          }
        });
    advance(leaders, next);
  }

  /**
   * Rereads the source's end offsets and takes the next step of the planned promotions: seals the
   * topics, promotes them, or resumes copying if the source has changed.
   */
  void advancePlanned(LeaderReports leaders, Round round, Consumer<Note> waits) throws IOException {
    Map<Uuid, MirrorTopic> topics =
        topicsBeingPromoted(leaders.image(), topic -> !topic.isForced());
    ends.keySet().retainAll(topics.keySet());
    if (topics.isEmpty()) {
      return;
    } else if (!round.hasSource()) {
      waits.accept(waitingNote("", "The mirror is paused, or its source fails."));
      return;
    }
    readEnds(topics);
    Map<Uuid, MirrorTopic> late = new TreeMap<>();
    List<Note> obstacles = new ArrayList<>();
    topics.forEach((id, topic) -> {
      if (topic.phase() == Phase.SEALED && !endsMatchSource(leaders, id)) {
        late.put(id, topic.withPhase(Phase.COPYING, Promotion.PLANNED));
      }
      obstacle(leaders, id, topic)
          .or(() -> round.obstacle(topic))
          .ifPresent(why -> obstacles.add(waitingNote(topic.name(), why)));
    });
    obstacles.forEach(waits);
    if (!obstacles.isEmpty()) {
      advance(leaders, late);
    } else if (topics.values().stream().anyMatch(topic -> topic.phase() == Phase.COPYING)) {
      topics.replaceAll((_, topic) -> topic.withPhase(Phase.SEALED, Promotion.PLANNED));
      advance(leaders, topics);
    } else if (round.isComplete()) {
      topics.replaceAll((id, topic) -> topic.promotedAt(leaders.sealedEnds(id).orElseThrow()));
      advance(leaders, topics);
    } else {
      waits.accept(waitingNote("", "The last copy of offsets, settings and ACLs is not complete."));
    }
  }

  private void readEnds(Map<Uuid, MirrorTopic> topics) throws IOException {
    SourceMetadata metadata = source.metadata();
    Map<TopicPartition, Long> all = source.fetchEndOffsets(metadata, topics.values());
    topics.forEach((id, topic) -> {
      int count = partitionsAtSource(metadata, topic);
      List<TopicPartition> ids = LeaderReports.partitionsOf(topic.name(), count);
      if (count == 0 || !all.keySet().containsAll(ids)) {
        ends.remove(id);
      } else {
        Ends now = new Ends(ids.stream().map(all::get).toList(), target.nowNanos());
        ends.merge(id, now, (old, _) -> old.offsets().equals(now.offsets()) ? old : now);
      }
    });
  }

  private static int partitionsAtSource(SourceMetadata metadata, MirrorTopic topic) {
    return SourceCluster.sourceTopicOf(metadata, topic)
        .map(there -> there.partitions().size())
        .orElse(0);
  }

  /**
   * Returns false if a topic's local logs are known to end at other offsets than the source's, or
   * within an open transaction.
   */
  private boolean endsMatchSource(LeaderReports leaders, Uuid id) {
    Ends there = ends.get(id);
    return there == null
        || (there.offsets().size() == leaders.partitionsOf(id).size()
            && reports(leaders, id)
                .allMatch(here ->
                    !here.hasOpenTransaction()
                        && here.logEndOffset() == there.offsets().get(here.partition())));
  }

  private static Stream<MirrorPartition> reports(LeaderReports leaders, Uuid id) {
    return leaders.partitionsOf(id).stream().flatMap(each -> leaders.reportOf(each).stream());
  }

  private Optional<String> obstacle(LeaderReports leaders, Uuid id, MirrorTopic topic) {
    Ends there = ends.get(id);
    if (!topic.stopped().isEmpty()) {
      return Optional.of("It has stopped partitions, so only --force promotes it.");
    } else if (there == null) {
      return Optional.of("The source has not reported the end offsets of all its partitions.");
    } else if (target.nowNanos() - there.sinceNanos() < QUIET_NANOS) {
      return Optional.of("Producers at the source must have stopped for 3 seconds.");
    } else if (reports(leaders, id).anyMatch(MirrorPartition::hasOpenTransaction)) {
      return Optional.of("A transaction is open.");
    } else if (!endsMatchSource(leaders, id)) {
      return Optional.of("The copy has not reached the source's end offsets.");
    } else if (topic.phase() == Phase.SEALED) {
      return leaders.sealedEnds(id).isPresent() ? Optional.empty() : Optional.of(NOT_REPLICATED);
    }
    return reports(leaders, id).filter(Promoter::isCaughtUp).count() == there.offsets().size()
        ? Optional.empty()
        : Optional.of("A leader here has not confirmed and replicated the end of its copy.");
  }

  /**
   * Returns whether a partition's leader has copied and replicated all of the source's records
   * without an error. Equal end offsets alone prove nothing until its fetch has shown no
   * divergence.
   */
  private static boolean isCaughtUp(MirrorPartition here) {
    return here.copy().filter(copy -> copy.error().isEmpty() && copy.stop().isEmpty()).isPresent()
        && here.lagRecords().equals(Optional.of(0L))
        && here.highWatermark() == here.logEndOffset();
  }

  private void advance(LeaderReports leaders, Map<Uuid, MirrorTopic> next) throws IOException {
    if (target.submitAndWait(new AdvancePromotion(leaders.image(), next))) {
      for (MirrorTopic topic : next.values()) {
        LOG.info(
            "Topic {} of mirror {} {}",
            topic.name(),
            topic.mirror(),
            switch (topic.phase()) {
              case COPYING -> "is copied again, because the source has changed since it was sealed";
              case SEALED -> "is sealed";
              case PROMOTED -> "is promoted, and accepts producers";
            });
      }
    }
  }

  private static Note waitingNote(String topic, String why) {
    return new Note(Kind.PROMOTION, topic, why);
  }

  /**
   * Returns notes on promoted topics for which the source has records that were not copied, because
   * producers were not moved or the promotion was forced. A note stays even if the source no longer
   * shows it.
   */
  List<Note> findLateWritesAtSource(SourceMetadata metadata) throws IOException {
    List<Note> notes = new ArrayList<>(target.storedNotes());
    notes.removeIf(note -> note.kind() != Kind.LATE_WRITE || note.subject().isEmpty());
    List<MirrorTopic> promoted =
        target.topics().values().stream().filter(topic -> !topic.isReadOnly()).toList();
    Map<TopicPartition, Long> all = source.fetchEndOffsets(metadata, promoted);
    for (MirrorTopic topic : promoted) {
      for (TopicPartition id :
          LeaderReports.partitionsOf(topic.name(), partitionsAtSource(metadata, topic))) {
        long end = topic.copiedEnd(id.partition());
        if (all.getOrDefault(id, end) > end) {
          notes.add(
              new Note(
                  Kind.LATE_WRITE,
                  topic.name(),
                  "The source has records in partition %s from offset %s on that are not here."
                      .formatted(id.partition(), end)));
        }
      }
    }
    return notes;
  }
}
