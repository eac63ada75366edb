package io.barnabas.metadata;

import io.barnabas.metadata.MirrorTopic.MirrorGap;
import io.barnabas.metadata.MirrorTopic.OffsetChoice;
import io.barnabas.metadata.MirrorsImage.MirroredGroup;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.Uuid;

/**
 * A change of the mirrors' part of the cluster metadata, the {@link MirrorsImage}. Written from
 * feature level {@link ReleaseLevels#MIRRORS} on, or from a later level if it {@link
 * #needsMirrorMemoryLevel}.
 */
public sealed interface MirrorChange {
  /** Creates or updates a mirror's definition. An empty value deletes the mirror. */
  record Defined(String name, Optional<Mirror> mirror) implements MirrorChange {}

  record Observed(String name, Optional<MirrorStatus> status) implements MirrorChange {}

  record TopicChanged(Uuid id, Optional<MirrorTopic> topic) implements MirrorChange {}

  /**
   * Records that a local copy has used this source topic ID, so that a later copy gets another ID;
   * see {@link MirrorsImage#usedIds}.
   */
  record IdUsed(Uuid id) implements MirrorChange {}

  record GroupChanged(String mirror, String name, Optional<MirroredGroup> group)
      implements MirrorChange {}

  static MirrorChange of(Mirror mirror) {
    return new Defined(mirror.name(), Optional.of(mirror));
  }

  static MirrorChange of(String mirror, MirrorStatus status) {
    return new Observed(mirror, Optional.of(status));
  }

  static MirrorChange of(Uuid id, MirrorTopic topic) {
    return new TopicChanged(id, Optional.of(topic));
  }

  /**
   * Returns the change that stores what a mirror remembers of a source group, or removes the group
   * if there is nothing to remember.
   */
  static MirrorChange of(String mirror, String name, MirroredGroup group) {
    return new GroupChanged(mirror, name, Optional.of(group).filter(each -> !each.isEmpty()));
  }

  /**
   * Returns whether this change may be written only from feature level {@link
   * ReleaseLevels#MIRROR_MEMORY} on, because older nodes cannot read it.
   */
  default boolean needsMirrorMemoryLevel() {
    return switch (this) {
      case GroupChanged _ -> true;
      case TopicChanged(_, Optional<MirrorTopic> topic) ->
          topic
              .filter(it -> !it.gaps().isEmpty() || it.offsetChoice() != OffsetChoice.DEFAULT)
              .isPresent();
      case Defined _, Observed _, IdUsed _ -> false;
    };
  }

  default MetadataRecord record() {
    return new MetadataRecord.MirrorChanged(this);
  }

  /**
   * Serializes this change as a type number followed by its fields. Type numbers are never reused.
   */
  default void write(RecordOutput out) {
    switch (this) {
      case Defined(String name, Optional<Mirror> mirror) -> {
        out.count(0);
        out.string(name);
        out.optional(mirror, MirrorChange::writeMirror);
      }
      case Observed(String name, Optional<MirrorStatus> status) -> {
        out.count(1);
        out.string(name);
        out.optional(status, MirrorChange::writeStatus);
      }
      case TopicChanged(Uuid id, Optional<MirrorTopic> topic) when needsMirrorMemoryLevel() -> {
        out.count(4);
        out.uuid(id);
        writeTopicWithMemory(out, topic.orElseThrow());
      }
      case TopicChanged(Uuid id, Optional<MirrorTopic> topic) -> {
        out.count(2);
        out.uuid(id);
        out.optional(topic, MirrorChange::writeTopic);
      }
      case IdUsed(Uuid id) -> {
        out.count(3);
        out.uuid(id);
      }
      case GroupChanged(String mirror, String name, Optional<MirroredGroup> group) -> {
        out.count(5);
        out.string(mirror);
        out.string(name);
        out.optional(group, MirrorChange::writeGroup);
      }
    }
  }

  /**
   * Deserializes a mirror change that {@link #write} wrote.
   *
   * @throws IllegalArgumentException if this release does not know its type
   */
  static MirrorChange read(RecordInput in) {
    int type = in.count();
    return switch (type) {
      case 0 -> new Defined(in.string(), in.optional(MirrorChange::readMirror));
      case 1 -> new Observed(in.string(), in.optional(MirrorChange::readStatus));
      case 2 -> new TopicChanged(in.uuid(), in.optional(MirrorChange::readTopic));
      case 3 -> new IdUsed(in.uuid());
      case 4 -> new TopicChanged(in.uuid(), Optional.of(readTopicWithMemory(in)));
      case 5 -> new GroupChanged(in.string(), in.string(), in.optional(MirrorChange::readGroup));
      default -> throw new IllegalArgumentException("A change of a mirror of type " + type);
    };
  }

  static void writeMirror(RecordOutput out, Mirror mirror) {
    out.string(mirror.name());
    out.string(mirror.source().bootstrapServers());
    out.map(mirror.source().settings(), RecordOutput::string, RecordOutput::string);
    out.string(mirror.topics());
    out.int64(mirror.bytesPerSecond());
    out.bool(mirror.copiesAccess());
    out.bool(mirror.isPaused());
  }

  static Mirror readMirror(RecordInput in) {
    return new Mirror(
        in.string(),
        new MirrorSource(in.string(), in.map(RecordInput::string, RecordInput::string)),
        in.string(),
        in.int64(),
        in.bool(),
        in.bool());
  }

  private static void writeStatus(RecordOutput out, MirrorStatus status) {
    out.optionalString(status.sourceClusterId());
    out.list(
        status.notes(),
        (each, note) -> {
          each.constant(note.kind());
          each.string(note.subject());
          each.string(note.sentence());
        });
    out.list(status.copiedQuotas(), RecordOutput::int64);
  }

  private static MirrorStatus readStatus(RecordInput in) {
    List<MirrorStatus.Kind> kinds = List.of(MirrorStatus.Kind.values());
    return new MirrorStatus(
        in.optionalString(),
        in.list(each -> new MirrorStatus.Note(each.constant(kinds), each.string(), each.string())),
        in.list(RecordInput::int64));
  }

  private static void writeTopic(RecordOutput out, MirrorTopic topic) {
    out.string(topic.mirror());
    out.string(topic.name());
    out.uuid(topic.sourceId());
    out.constant(topic.phase());
    out.constant(topic.promotion());
    out.map(
        topic.stopped(),
        RecordOutput::count,
        (each, stop) -> {
          each.constant(stop.reason());
          each.int64(stop.offset());
          each.int64(stop.sourceOffset());
        });
    out.list(topic.endOffsets(), RecordOutput::int64);
  }

  private static MirrorTopic readTopic(RecordInput in) {
    List<MirrorStop.Reason> reasons = List.of(MirrorStop.Reason.values());
    return new MirrorTopic(
        in.string(),
        in.string(),
        in.uuid(),
        in.constant(List.of(MirrorTopic.Phase.values())),
        in.constant(List.of(MirrorTopic.Promotion.values())),
        in.map(
            RecordInput::count,
            each -> new MirrorStop(each.constant(reasons), each.int64(), each.int64())),
        in.list(RecordInput::int64),
        Map.of(),
        OffsetChoice.DEFAULT);
  }

  private static void writeTopicWithMemory(RecordOutput out, MirrorTopic topic) {
    writeTopic(out, topic);
    out.map(
        topic.gaps(),
        RecordOutput::count,
        (each, gap) -> {
          each.int64(gap.startOffset());
          each.int64(gap.endOffset());
          each.int64(gap.totalOffsets());
        });
    out.constant(topic.offsetChoice());
  }

  private static MirrorTopic readTopicWithMemory(RecordInput in) {
    return readTopic(in)
        .withGaps(
            in.map(
                RecordInput::count,
                each -> new MirrorGap(each.int64(), each.int64(), each.int64())))
        .withOffsetChoice(in.constant(List.of(OffsetChoice.values())));
  }

  private static void writeGroup(RecordOutput out, MirroredGroup group) {
    out.list(group.latest(), MirrorChange::writeOffset);
    out.list(group.complete(), MirrorChange::writeOffset);
    out.int64(group.completeAtMs());
    out.map(group.settings(), RecordOutput::string, RecordOutput::string);
  }

  private static MirroredGroup readGroup(RecordInput in) {
    return new MirroredGroup(
        in.list(MirrorChange::readOffset),
        in.list(MirrorChange::readOffset),
        in.int64(),
        in.map(RecordInput::string, RecordInput::string));
  }

  private static void writeOffset(RecordOutput out, MirroredGroup.Offset offset) {
    out.uuid(offset.topicId());
    out.count(offset.partition());
    out.int64(offset.offset());
    out.int32(offset.leaderEpoch());
    out.string(offset.metadata());
  }

  private static MirroredGroup.Offset readOffset(RecordInput in) {
    return new MirroredGroup.Offset(in.uuid(), in.count(), in.int64(), in.int32(), in.string());
  }
}
