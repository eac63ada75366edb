package io.barnabas.mirror.control;

import io.barnabas.metadata.MirrorStatus.Kind;
import io.barnabas.metadata.MirrorStatus.Note;
import io.barnabas.metadata.MirrorTopic;
import io.barnabas.metadata.MirrorTopic.OffsetChoice;
import io.barnabas.metadata.MirrorsImage.MirroredGroup.Offset;
import io.barnabas.metadata.ReleaseLevels;
import io.barnabas.mirror.control.LocalGroups.Position;
import io.barnabas.mirror.control.OffsetHistory.Checkpoint;
import io.barnabas.reports.mirror.MirrorPartition;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.internals.Topic;

/**
 * Moves groups back before a forced promotion, to offsets whose output the promoted topics have.
 * The copied offsets may be newer than a topic that lags, and an application would then skip input.
 * For one thread.
 */
final class ForcedOffsets {
  /**
   * The prefix of the notes about a forced promotion that has happened. They stay as long as the
   * mirror exists.
   */
  private static final String DONE = "The forced promotion";

  /** The prefix of the note about what a forced promotion would do now. */
  private static final String PREVIEW = "A forced promotion of all topics";

  private static final String ADVICE =
      " A group that writes to these topics may skip input: reset it to before its missing output.";

  /**
   * How far back in time a forced promotion must move groups before a note warns of it. A healthy
   * mirror moves them back only by seconds.
   */
  private static final long NOTABLE_AGE_MS = TimeUnit.MINUTES.toMillis(1);

  private static final int MAX_NOTES = 50;

  private final TargetCluster target;
  private final LocalGroups local;
  private final OffsetHistory history;
  private final Set<Note> outcomes = new LinkedHashSet<>();

  ForcedOffsets(TargetCluster target, LocalGroups local, OffsetHistory history) {
    this.target = target;
    this.local = local;
    this.history = history;
    target.storedNotes().stream()
        .filter(note -> note.sentence().startsWith(DONE))
        .forEach(outcomes::add);
  }

  /**
   * Returns whether a note only previews a forced promotion, and is therefore outdated once another
   * loop runs.
   */
  static boolean isPreview(Note note) {
    return note.sentence().startsWith(PREVIEW);
  }

  /**
   * Rewinds the groups' offsets in the topics whose forced promotion waits for nothing else. Safe
   * to repeat. Returns the reason if these topics must stay read-only for now.
   */
  Optional<String> rewindGroupOffsets(LeaderReports leaders) {
    Map<Uuid, MirrorTopic> topics = leaders.image().mirrors().topicsOf(target.mirror().name());
    topics.values().removeIf(topic -> !topic.isForced());
    List<Checkpoint> checkpoints = history.checkpointsFromLastReached(topics.keySet());
    boolean isComplete =
        !checkpoints.isEmpty() && checkpoints.getFirst().isCompleteFor(topics.keySet());
    topics
        .entrySet()
        .removeIf(each ->
            !each.getValue().isReadOnly()
                || each.getValue().offsetChoice() == OffsetChoice.KEEP
                || leaders.sealedEnds(each.getKey()).isEmpty());
    if (topics.isEmpty()
        || !target.image().topicIds().containsKey(Topic.GROUP_METADATA_TOPIC_NAME)) {
      return Optional.empty();
    }
    if (!isComplete) {
      note("", " had no offsets from a time at which its topics were complete." + ADVICE);
    }
    if (checkpoints.isEmpty()) {
      return Optional.empty();
    }
    noteTopicsLeftOut(checkpoints.getFirst(), leaders);
    try {
      // A group's first offsets may have been copied in a round that has made no checkpoint.
      Set<String> groups = new TreeSet<>(local.list(/* hasHadMembers= */ false));
      checkpoints.forEach(each -> groups.addAll(each.groups().keySet()));
      for (String group : groups) {
        try {
          rewindGroupOffsets(group, checkpoints, isComplete, topics, leaders);
        } catch (LocalGroups.RefusedException e) {
          note(group, " could not move it back. " + e.getMessage() + ADVICE);
        }
      }
      return Optional.empty();
    } catch (IOException e) {
      if (!ReleaseLevels.hasMirrorMemory(leaders.image())) {
        // At this feature level, the operator could not end a wait with --keep-offsets.
        note("", " could not move all groups back. " + e.getMessage() + ADVICE);
        return Optional.empty();
      }
      return Optional.of(
          "A group cannot be moved back yet. %s To promote without that, add --keep-offsets."
              .formatted(e.getMessage()));
    }
  }

  /**
   * Adds a warning if the forced promotion leaves out lagging topics. Promoting those later will
   * not rewind groups in the topics that are already writable.
   */
  private void noteTopicsLeftOut(Checkpoint chosen, LeaderReports leaders) {
    List<String> behind =
        chosen.awaited().keySet().stream()
            .flatMap(id -> leaders.image().mirrors().topic(id).stream())
            .filter(topic -> !topic.isForced())
            .map(MirrorTopic::name)
            .sorted()
            .toList();
    if (!behind.isEmpty() && !chosen.groups().isEmpty()) {
      note("", " has left out lagging topics, such as %s.".formatted(behind.getFirst()) + ADVICE);
    }
  }

  /**
   * Rewinds one group to its offsets in the first checkpoint. An offset that this checkpoint lacks
   * comes from the earliest one that has it.
   */
  private void rewindGroupOffsets(
      String group,
      List<Checkpoint> checkpoints,
      boolean isComplete,
      Map<Uuid, MirrorTopic> topics,
      LeaderReports leaders)
      throws IOException {
    Checkpoint first = checkpoints.getFirst();
    Map<TopicPartition, Position> earlier = positions(first.offsetsOf(group), topics, leaders);
    Set<TopicPartition> ofFirst = Set.copyOf(earlier.keySet());
    checkpoints.forEach(
        each -> positions(each.offsetsOf(group), topics, leaders).forEach(earlier::putIfAbsent));
    boolean hasOthers =
        Stream.concat(earlier.keySet().stream(), local.partitionsOf(group).stream())
            .filter(id -> !ofFirst.contains(id))
            .anyMatch(id -> topics.containsKey(leaders.image().topicIds().get(id.topic())));
    if (isComplete && hasOthers) {
      note(group, " had no offsets of it from a time at which its topics were complete." + ADVICE);
    }
    if (earlier.isEmpty()) {
      return;
    }
    switch (local.rewindOffsets(group, earlier, leaders.partitionsRestoringOffsets())) {
      case MOVED -> {
        if (!ofFirst.isEmpty()) {
          note("", " has moved groups back to their offsets of %s.".formatted(timeOf(first)));
        }
      }
      case HAS_MEMBERS -> note(group, " could not move it back: it has members here." + ADVICE);
      case UNCHANGED -> {}
    }
  }

  private static Map<TopicPartition, Position> positions(
      List<Offset> offsets, Map<Uuid, MirrorTopic> topics, LeaderReports leaders) {
    Map<TopicPartition, Position> positions = new LinkedHashMap<>();
    for (Offset each : offsets) {
      Optional<MirrorPartition> log =
          Optional.ofNullable(topics.get(each.topicId()))
              .flatMap(
                  topic -> leaders.reportOf(new TopicPartition(topic.name(), each.partition())));
      log.ifPresent(here ->
          positions.put(
              new TopicPartition(here.topic(), here.partition()),
              new Position(each.offset(), each.leaderEpoch(), each.metadata()).clampedTo(here)));
    }
    return positions;
  }

  private static Instant timeOf(Checkpoint checkpoint) {
    return Instant.ofEpochMilli(checkpoint.timeMs());
  }

  private void note(String group, String rest) {
    Note note = new Note(Kind.GROUP, group, DONE + rest);
    if (outcomes.size() < MAX_NOTES) {
      outcomes.add(note);
    } else if (!outcomes.contains(note)) {
      outcomes.add(new Note(Kind.GROUP, "", DONE + " has more groups to name." + ADVICE));
    }
  }

  /**
   * Returns the notes on what forced promotions have done to groups, and on what a forced promotion
   * of all topics would do now.
   */
  List<Note> notes() {
    List<Note> notes = new ArrayList<>(outcomes);
    Map<Uuid, MirrorTopic> topics = target.topics();
    topics.values().removeIf(topic -> !OffsetHistory.mayLackOutput(topic));
    long nowMs = target.node().world().clock().wallTimeMillis();
    history.checkpointsFromLastReached(topics.keySet()).stream()
        .findFirst()
        .filter(it -> !it.groups().isEmpty() && nowMs - it.timeMs() > NOTABLE_AGE_MS)
        .filter(_ -> topics.values().stream().anyMatch(topic -> !topic.isForced()))
        .map(it ->
            " would move groups back to their offsets of %s.%s"
                .formatted(
                    timeOf(it),
                    it.isCompleteFor(topics.keySet())
                        ? ""
                        : " Some topics lack even older records."))
        .ifPresent(rest -> notes.add(new Note(Kind.GROUP, "", PREVIEW + rest)));
    return notes;
  }
}
