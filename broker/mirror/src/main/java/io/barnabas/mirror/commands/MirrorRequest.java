package io.barnabas.mirror.commands;

import io.barnabas.metadata.Mirror;
import io.barnabas.metadata.MirrorChange;
import io.barnabas.metadata.MirrorTopic.OffsetChoice;
import io.barnabas.metadata.RecordInput;
import io.barnabas.metadata.RecordOutput;
import io.barnabas.metadata.UnreadableMetadataException;
import io.barnabas.reports.tags.TaggedField;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.message.AlterPartitionReassignmentsRequestData;

/**
 * What an operator asks of a mirror. It travels in a tagged field of an AlterPartitionReassignments
 * without partitions, and so has that request's ACL, audit and forwarding. The outcome is the
 * response's top-level error. Nodes below {@link io.barnabas.metadata.ReleaseLevels#MIRRORS} ignore
 * the field, so a client checks the cluster's level first.
 */
public sealed interface MirrorRequest {
  /** The maximum size of an encoded request. The names of at least 4,000 topics fit. */
  int MAX_BYTES = 1 << 20;

  String name();

  record Create(Mirror mirror) implements MirrorRequest {
    @Override
    public String name() {
      return mirror.name();
    }
  }

  /**
   * Replaces those parts of a mirror's definition that are present in this request. The source must
   * stay the same cluster, and new servers need new settings: stored credentials never go to
   * another address.
   */
  record Update(
      String name,
      Optional<String> bootstrapServers,
      Optional<Map<String, String>> settings,
      Optional<String> topics,
      Optional<Long> bytesPerSecond)
      implements MirrorRequest {
    @Override
    public String toString() {
      return "Update[name=" + name + "]";
    }
  }

  record Pause(String name) implements MirrorRequest {}

  /**
   * Resumes a paused mirror, and restarts partitions that an invalid batch or a gap has stopped.
   */
  record Resume(String name) implements MirrorRequest {}

  /** Deletes a mirror. It is refused while the mirror has topics that are not promoted. */
  record Delete(String name) implements MirrorRequest {}

  /**
   * Begins the promotion of topics, all or none. Safe to repeat.
   *
   * @param ignoresMissedTombstones also changes a planned promotion that is waiting
   * @param offsetChoice also changes a promotion that is waiting, unless it is the default
   * @param keepsUnresolved whether a forced promotion is refused rather than abort a transaction
   *     whose marker the mirror has missed, and which may be committed at the source. The commands
   *     of earlier releases check that by themselves, and never set this
   */
  record Promote(
      String name,
      List<String> topics,
      boolean isForced,
      boolean ignoresMissedTombstones,
      OffsetChoice offsetChoice,
      boolean keepsUnresolved)
      implements MirrorRequest {
    public Promote {
      topics = List.copyOf(topics);
    }

    public Promote(String name, List<String> topics, boolean isForced) {
      this(name, topics, isForced, false);
    }

    public Promote(
        String name, List<String> topics, boolean isForced, boolean ignoresMissedTombstones) {
      this(name, topics, isForced, ignoresMissedTombstones, OffsetChoice.DEFAULT);
    }

    public Promote(
        String name,
        List<String> topics,
        boolean isForced,
        boolean ignoresMissedTombstones,
        OffsetChoice offsetChoice) {
      this(name, topics, isForced, ignoresMissedTombstones, offsetChoice, false);
    }

    public Promote keepingUnresolved() {
      return new Promote(name, topics, isForced, ignoresMissedTombstones, offsetChoice, true);
    }
  }

  /** Calls off the planned promotions that are not complete. */
  record CancelPromotion(String name) implements MirrorRequest {}

  /**
   * Encodes this request into the tagged field of an AlterPartitionReassignments request, and
   * returns that request.
   */
  default AlterPartitionReassignmentsRequestData addTo(
      AlterPartitionReassignmentsRequestData request) {
    RecordOutput out = new RecordOutput();
    out.string(name());
    switch (this) {
      case Create(Mirror mirror) -> {
        out.count(0);
        MirrorChange.writeMirror(out, mirror);
      }
      case Update update -> {
        out.count(1);
        out.optional(update.bootstrapServers(), RecordOutput::string);
        out.optional(
            update.settings(),
            (each, map) -> each.map(map, RecordOutput::string, RecordOutput::string));
        out.optional(update.topics(), RecordOutput::string);
        out.optional(update.bytesPerSecond(), RecordOutput::int64);
      }
      case Pause _ -> out.count(2);
      case Resume _ -> out.count(3);
      case Delete _ -> out.count(4);
      case Promote promote when promote.offsetChoice() != OffsetChoice.DEFAULT -> {
        out.count(8);
        out.list(promote.topics(), RecordOutput::string);
        out.bool(promote.isForced());
        out.bool(promote.ignoresMissedTombstones());
        out.string(promote.offsetChoice().name());
      }
      case Promote promote -> {
        // Earlier releases cannot read type 7, which a forced promotion does not need.
        out.count(promote.ignoresMissedTombstones() && !promote.isForced() ? 7 : 5);
        out.list(promote.topics(), RecordOutput::string);
        out.bool(promote.isForced());
      }
      case CancelPromotion _ -> out.count(6);
    }
    TaggedField.MIRROR_REQUEST.put(request, out.toByteArray());
    if (this instanceof Promote promote && promote.keepsUnresolved()) {
      // This has a field of its own, which nodes of earlier releases skip.
      TaggedField.KEEPS_UNRESOLVED.mark(request);
    }
    return request;
  }

  /**
   * Decodes the mirror request in the tagged field of an AlterPartitionReassignments request.
   * Returns empty if it has no such field.
   *
   * @throws InvalidRequestException if this release cannot read the field
   */
  static Optional<MirrorRequest> in(AlterPartitionReassignmentsRequestData request) {
    return TaggedField.MIRROR_REQUEST
        .find(request)
        .map(MirrorRequest::parse)
        .map(asked ->
            asked instanceof Promote promote && TaggedField.KEEPS_UNRESOLVED.isIn(request)
                ? promote.keepingUnresolved()
                : asked);
  }

  private static MirrorRequest parse(byte[] field) {
    if (field.length > MAX_BYTES) {
      throw new InvalidRequestException(
          "A request to a mirror may have at most %s bytes.".formatted(MAX_BYTES));
    }
    try {
      return RecordInput.readAll(field, "The field", MirrorRequest::read);
    } catch (UnreadableMetadataException e) {
      throw new InvalidRequestException("The request to a mirror cannot be read.", e);
    }
  }

  private static MirrorRequest read(RecordInput in) {
    String name = in.string();
    int type = in.count();
    return switch (type) {
      case 0 -> new Create(MirrorChange.readMirror(in));
      case 1 ->
          new Update(
              name,
              in.optional(RecordInput::string),
              in.optional(each -> each.map(RecordInput::string, RecordInput::string)),
              in.optional(RecordInput::string),
              in.optional(RecordInput::int64));
      case 2 -> new Pause(name);
      case 3 -> new Resume(name);
      case 4 -> new Delete(name);
      case 5, 7 -> new Promote(name, in.list(RecordInput::string), in.bool(), type == 7);
      case 6 -> new CancelPromotion(name);
      case 8 ->
          new Promote(
              name,
              in.list(RecordInput::string),
              in.bool(),
              in.bool(),
              OffsetChoice.valueOf(in.string()));
      default -> throw new IllegalArgumentException("A request of type " + type);
    };
  }
}
