package io.barnabas.mirror.commands;

import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.Command;
import io.barnabas.metadata.Decision;
import io.barnabas.metadata.Features;
import io.barnabas.metadata.MetadataRecord;
import io.barnabas.metadata.Mirror;
import io.barnabas.metadata.MirrorChange;
import io.barnabas.metadata.MirrorSource;
import io.barnabas.metadata.MirrorStop;
import io.barnabas.metadata.MirrorTopic;
import io.barnabas.metadata.MirrorTopic.OffsetChoice;
import io.barnabas.metadata.MirrorTopic.Phase;
import io.barnabas.metadata.MirrorTopic.Promotion;
import io.barnabas.metadata.RecordOutput;
import io.barnabas.metadata.ReleaseLevels;
import io.barnabas.metadata.cluster.SkippedEpochsAndIds;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.internals.Topic;

/**
 * Decides an operator's request, or refuses it with an {@link InvalidRequestException}. The caller
 * has checked the source's settings and the regular expression. Each request is safe to repeat.
 * Returns whether anything changed.
 */
public record ApplyMirrorRequest(MirrorRequest request) implements Command<Boolean> {
  public static final int MAX_MIRRORS = 16;
  private static final int MAX_MIRROR_BYTES = 256 << 10;

  @Override
  public Decision<Boolean> decide(ClusterImage image, long nowMs) {
    require(
        Features.release(image) >= ReleaseLevels.MIRRORS,
        "Mirrors need level %s of %s.".formatted(ReleaseLevels.MIRRORS, Features.RELEASE));
    require(
        Topic.isValid(request.name()),
        "A mirror's name has up to 249 ASCII letters, digits, '.', '_' and '-'.");
    List<MetadataRecord> records =
        switch (request) {
          case MirrorRequest.Create(Mirror mirror) -> create(image, mirror, nowMs);
          case MirrorRequest.Update update ->
              List.of(definitionRecord(updated(existingMirror(image), update)));
          case MirrorRequest.Pause _ ->
              List.of(definitionRecord(existingMirror(image).paused(true)));
          case MirrorRequest.Resume _ -> resume(image);
          case MirrorRequest.Delete _ ->
              image.mirrors().mirror(request.name()).isEmpty() ? List.of() : delete(image);
          case MirrorRequest.Promote promote -> promote(image, promote);
          case MirrorRequest.CancelPromotion _ -> cancel(image);
        };
    return new Decision<>(records, !records.isEmpty());
  }

  private Mirror existingMirror(ClusterImage image) {
    return image
        .mirrors()
        .mirror(request.name())
        .orElseThrow(
            () -> new InvalidRequestException("There is no mirror " + request.name() + "."));
  }

  private Map<Uuid, MirrorTopic> topics(ClusterImage image) {
    return image.mirrors().topicsOf(existingMirror(image).name());
  }

  private static List<MetadataRecord> create(ClusterImage image, Mirror mirror, long nowMs) {
    if (image.mirrors().byName().containsValue(mirror)) {
      return List.of();
    }
    require(
        image.mirrors().mirror(mirror.name()).isEmpty(),
        "The mirror %s exists already.".formatted(mirror.name()));
    require(
        image.mirrors().byName().size() < MAX_MIRRORS,
        "A cluster may have %s mirrors. Delete one first.".formatted(MAX_MIRRORS));
    return List.of(
        definitionRecord(mirror),
        SkippedEpochsAndIds.skipProducerIdsRecord(image.nextProducerId(), nowMs));
  }

  private static Mirror updated(Mirror old, MirrorRequest.Update update) {
    MirrorSource source = old.source();
    String servers = update.bootstrapServers().orElse(source.bootstrapServers());
    require(
        servers.equals(source.bootstrapServers())
            || source.settings().isEmpty()
            || update.settings().isPresent(),
        "Give the client settings again: stored credentials are not sent to another address.");
    return new Mirror(
        old.name(),
        new MirrorSource(servers, update.settings().orElse(source.settings())),
        update.topics().orElse(old.topics()),
        update.bytesPerSecond().orElse(old.bytesPerSecond()),
        old.copiesAccess(),
        old.isPaused());
  }

  private static MetadataRecord definitionRecord(Mirror mirror) {
    require(mirror.bytesPerSecond() >= 0, "A rate limit is 0, for none, or more.");
    RecordOutput out = new RecordOutput();
    MirrorChange.writeMirror(out, mirror);
    require(
        out.toByteArray().length <= MAX_MIRROR_BYTES,
        "A mirror's settings may have %s bytes.".formatted(MAX_MIRROR_BYTES));
    return MirrorChange.of(mirror).record();
  }

  private List<MetadataRecord> resume(ClusterImage image) {
    List<MetadataRecord> records = new ArrayList<>();
    records.add(definitionRecord(existingMirror(image).paused(false)));
    topics(image)
        .forEach((id, topic) -> {
          Map<Integer, MirrorStop> stopped = new TreeMap<>(topic.stopped());
          if (stopped.values().removeIf(stop -> isRetried(stop.reason()))) {
            records.addAll(
                MirrorEpochs.changeAndRaiseEpochs(image, id, topic.withStopped(stopped)));
          }
        });
    return records;
  }

  /**
   * Returns whether resuming a mirror restarts a partition that stopped for this reason. Deleted
   * source records qualify, because they may have stopped a partition before the cluster could
   * store gaps.
   */
  private static boolean isRetried(MirrorStop.Reason reason) {
    return reason == MirrorStop.Reason.INVALID_BATCH
        || reason == MirrorStop.Reason.DELETED_BEFORE_COPIED;
  }

  private List<MetadataRecord> delete(ClusterImage image) {
    List<MetadataRecord> records = new ArrayList<>();
    topics(image)
        .forEach((id, topic) -> {
          require(
              !topic.isReadOnly(),
              "The mirror still has read-only topics. Promote them, or pause the mirror and"
                  + " delete them.");
          records.add(new MirrorChange.TopicChanged(id, Optional.empty()).record());
        });
    records.addAll(FollowAcls.detachCopiedAcls(image, request.name()));
    records.add(new MirrorChange.Observed(request.name(), Optional.empty()).record());
    records.add(new MirrorChange.Defined(request.name(), Optional.empty()).record());
    return records;
  }

  private List<MetadataRecord> promote(ClusterImage image, MirrorRequest.Promote promote) {
    require(
        promote.offsetChoice() == OffsetChoice.DEFAULT || ReleaseLevels.hasMirrorMemory(image),
        "The options --restore-offsets and --keep-offsets need level %s of %s."
            .formatted(ReleaseLevels.MIRROR_MEMORY, Features.RELEASE));
    require(
        promote.offsetChoice() != OffsetChoice.KEEP || promote.isForced(),
        "The option --keep-offsets needs --force.");
    Map<Uuid, MirrorTopic> topics = topics(image);
    List<MetadataRecord> records = new ArrayList<>();
    for (String name : new TreeSet<>(promote.topics())) {
      require(Topic.isValid(name), "The request has an invalid topic name.");
      Uuid id = image.topicIds().getOrDefault(name, Uuid.ZERO_UUID);
      MirrorTopic topic = topics.get(id);
      if (topic == null) {
        throw new InvalidRequestException("The mirror has no topic %s.".formatted(name));
      }
      MirrorTopic next =
          topic.isReadOnly() ? stateAfterPromoteRequest(image, topic, promote) : topic;
      if (next.isForced() && !topic.isForced()) {
        records.addAll(MirrorEpochs.changeAndRaiseEpochs(image, id, next));
      } else if (!next.equals(topic)) {
        records.add(MirrorChange.of(id, next).record());
      }
    }
    return records;
  }

  /**
   * Returns a topic's state after a request to promote it, or throws if the request is not allowed.
   * Repeating the request without an option leaves that option as it is.
   */
  private MirrorTopic stateAfterPromoteRequest(
      ClusterImage image, MirrorTopic topic, MirrorRequest.Promote promote) {
    MirrorTopic chosen =
        promote.offsetChoice() == OffsetChoice.DEFAULT
            ? topic
            : topic.withOffsetChoice(promote.offsetChoice());
    if (topic.isForced()) {
      return chosen;
    } else if (promote.isForced()) {
      require(
          !promote.keepsUnresolved() || !hasMissedMarker(topic),
          ("A transaction in %s may be committed at the source, and aborting it hides its records."
               + " Delete the topic here to copy it anew, or promote it with --abort-unresolved.")
              .formatted(topic.name()));
      return chosen.withPhase(Phase.SEALED, Promotion.FORCED);
    } else if (topic.promotion() == Promotion.PLANNED) {
      return promote.ignoresMissedTombstones() ? chosen.ignoringMissedTombstones(true) : chosen;
    }
    require(!existingMirror(image).isPaused(), "The mirror is paused. Resume it, or use --force.");
    require(
        topic.stopped().isEmpty(),
        "The topic %s has stopped partitions, so only --force promotes it."
            .formatted(topic.name()));
    return chosen
        .withPhase(Phase.COPYING, Promotion.PLANNED)
        .ignoringMissedTombstones(promote.ignoresMissedTombstones());
  }

  private static boolean hasMissedMarker(MirrorTopic topic) {
    return topic.stopped().values().stream()
        .anyMatch(stop -> stop.reason() == MirrorStop.Reason.MARKER_MISSED);
  }

  private List<MetadataRecord> cancel(ClusterImage image) {
    List<MetadataRecord> records = new ArrayList<>();
    topics(image)
        .forEach((id, topic) -> {
          if (topic.isReadOnly() && topic.promotion() == Promotion.PLANNED) {
            MirrorTopic copying =
                topic
                    .withPhase(Phase.COPYING, Promotion.NONE)
                    .withOffsetChoice(OffsetChoice.DEFAULT);
            records.addAll(MirrorEpochs.changeAndRaiseEpochs(image, id, copying));
          }
        });
    return records;
  }

  private static void require(boolean holds, String sentence) {
    if (!holds) {
      throw new InvalidRequestException(sentence);
    }
  }
}
