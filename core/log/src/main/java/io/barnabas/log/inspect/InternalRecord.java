package io.barnabas.log.inspect;

import io.barnabas.log.inspect.RecordFormats.Field;
import io.barnabas.log.inspect.RecordFormats.Fields;
import io.barnabas.log.inspect.RecordFormats.Kind;
import io.barnabas.log.inspect.RecordFormats.Version;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.ConsumerProtocolAssignment;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.record.internal.Record;
import org.jspecify.annotations.Nullable;

/**
 * A decoded record of an internal topic, such as {@code __consumer_offsets}. Its fields are text,
 * numbers, {@link Time}s, lists, or maps of further fields.
 *
 * @param kind the record's type, such as {@code OffsetCommit}
 * @param value the value's fields, or empty for a tombstone
 */
public record InternalRecord(
    String kind, SequencedMap<String, Object> key, Optional<SequencedMap<String, Object>> value) {

  /** The names of the transaction states, in the order in which Kafka numbers them. */
  private static final List<String> TRANSACTION_STATES =
      List.of(
          "Empty",
          "Ongoing",
          "PrepareCommit",
          "PrepareAbort",
          "CompleteCommit",
          "CompleteAbort",
          "Dead",
          "PrepareEpochFence");

  private static final List<String> DELIVERY_STATES =
      List.of("Available", "Acquired", "Acknowledged", "Archiving", "Archived");

  private static final List<String> DEAD_LETTER_CAUSES =
      List.of("none", "rejected", "delivery-limit", "expired");

  /** A timestamp, in milliseconds since 1970-01-01 UTC. */
  public record Time(long millis) {}

  /**
   * Decodes a record from a segment file of an internal topic. Empty if the file belongs to another
   * topic, or if the record's format is unknown.
   */
  public static Optional<InternalRecord> of(Path file, Record record) {
    Path folder = file.toAbsolutePath().getParent();
    String partition = folder == null ? "" : String.valueOf(folder.getFileName());
    String topic = partition.replaceFirst("-\\d+$", "");
    ByteBuffer key = record.key();
    if (key == null || key.remaining() < Short.BYTES) {
      return Optional.empty();
    }
    return RecordFormats.of(topic, key.getShort())
        .flatMap(kind -> read(kind, key, record.hasValue() ? record.value() : null));
  }

  private static Optional<InternalRecord> read(
      Kind kind, ByteBuffer key, @Nullable ByteBuffer value) {
    try {
      SequencedMap<String, Object> keys = new Reader(key, false).fields(kind.key());
      if (value == null) {
        return Optional.of(new InternalRecord(kind.name(), keys, Optional.empty()));
      }
      Version version = kind.versions().get((int) value.getShort());
      return version == null
          ? Optional.empty()
          : Optional.of(
              new InternalRecord(
                  kind.name(),
                  keys,
                  Optional.of(new Reader(value, version.compact()).fields(version.fields()))));
    } catch (RuntimeException e) {
      // The record has another format. The caller can still show its bytes.
      return Optional.empty();
    }
  }

  private record Reader(ByteBufferAccessor in, boolean compact) {
    Reader(ByteBuffer bytes, boolean compact) {
      this(new ByteBufferAccessor(bytes), compact);
    }

    SequencedMap<String, Object> fields(Fields all) {
      SequencedMap<String, Object> values = new LinkedHashMap<>();
      Map<Integer, Field> tagged = new HashMap<>();
      for (Field field : all.fields()) {
        if (field.tag().isPresent()) {
          tagged.put(field.tag().getAsInt(), field);
        } else {
          value(field.type()).ifPresent(value -> values.put(field.name(), value));
        }
      }
      int more = compact ? in.readUnsignedVarint() : 0;
      for (int i = 0; i < more; i++) {
        Field field = tagged.get(in.readUnsignedVarint());
        ByteBuffer bytes = in.readByteBuffer(in.readUnsignedVarint());
        if (field != null) {
          new Reader(bytes, true)
              .value(field.type())
              .ifPresent(value -> values.put(field.name(), value));
        }
      }
      return values;
    }

    private Optional<Object> value(RecordFormats.Type type) {
      return switch (type) {
        case RecordFormats.Type.Simple simple -> simple(simple.name());
        case RecordFormats.Type.Elements elements -> elements(elements.of());
        case RecordFormats.Type.Group group ->
            in.readByte() < 0 ? Optional.empty() : Optional.of(fields(group.of()));
      };
    }

    private Optional<Object> simple(String type) {
      return switch (type) {
        case "int8" -> Optional.of(in.readByte());
        case "int16" -> Optional.of(in.readShort());
        case "int32" -> Optional.of(in.readInt());
        case "int64" -> Optional.of(in.readLong());
        case "time" -> Optional.of(new Time(in.readLong()));
        case "optionalTime" ->
            Optional.of(in.readLong()).filter(ms -> ms != Long.MIN_VALUE).map(Time::new);
        case "uuid" -> Optional.of(new Uuid(in.readLong(), in.readLong()));
        case "string" -> sized(compact ? 0 : in.readShort()).map(Reader::text);
        case "bytes" ->
            sized(compact ? 0 : in.readInt()).map(bytes -> bytes.remaining() + " bytes");
        case "assignment" -> sized(compact ? 0 : in.readInt()).map(Reader::assignment);
        case "delivery" -> Optional.of(DELIVERY_STATES.get(in.readByte()));
        case "deadLetterCause" -> Optional.of(DEAD_LETTER_CAUSES.get(in.readByte()));
        case "transaction" -> Optional.of(TRANSACTION_STATES.get(in.readByte()));
        default -> throw new IllegalStateException("no such type: " + type);
      };
    }

    private static String text(ByteBuffer bytes) {
      return StandardCharsets.UTF_8.decode(bytes).toString();
    }

    /**
     * Reads a length-prefixed field, or returns empty for null. In the compact encoding this method
     * reads the length, and otherwise the caller passes it.
     */
    private Optional<ByteBuffer> sized(int before) {
      int length = compact ? in.readUnsignedVarint() - 1 : before;
      return length < 0 ? Optional.empty() : Optional.of(in.readByteBuffer(length));
    }

    private Optional<Object> elements(Fields of) {
      int count = compact ? in.readUnsignedVarint() - 1 : in.readInt();
      if (count > in.remaining()) {
        throw new IllegalArgumentException("more elements than bytes");
      }
      List<Object> elements = new ArrayList<>();
      Field first = of.fields().getFirst();
      for (int i = 0; i < count; i++) {
        if (first.name().isEmpty()) {
          value(first.type()).ifPresent(elements::add);
        } else {
          elements.add(fields(of));
        }
      }
      return count < 0 ? Optional.empty() : Optional.of(elements);
    }

    /**
     * Decodes a consumer's assignment into partition names. For members with another format, such
     * as Kafka Connect's workers, it returns only the size.
     */
    private static Object assignment(ByteBuffer bytes) {
      int length = bytes.remaining();
      try {
        ByteBufferAccessor in = new ByteBufferAccessor(bytes);
        List<String> partitions = new ArrayList<>();
        new ConsumerProtocolAssignment(in, in.readShort())
            .assignedPartitions()
            .forEach(
                topic -> topic.partitions().forEach(p -> partitions.add(topic.topic() + "-" + p)));
        return partitions;
      } catch (RuntimeException e) {
        return length + " bytes";
      }
    }
  }
}
