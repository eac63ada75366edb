package io.barnabas.admin.schemas;

import io.barnabas.formats.schema.MismatchException;
import io.barnabas.formats.schema.Schema;
import io.barnabas.world.heap.HeapLease;
import java.nio.ByteBuffer;
import java.util.Optional;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.Headers;

/** Decodes the keys or the values of records. Not thread-safe. */
public final class FieldDecoder {
  /**
   * The heap bytes budgeted for each character of decoded JSON. A string takes two bytes for each
   * character, and is copied.
   */
  private static final int BYTES_PER_JSON_CHARACTER = 8;

  private final RecordPart part;
  private final FieldFormat format;
  private final SchemaCache schemas;
  private final int maxCharacters;
  private boolean hasMetTooLong;

  private FieldDecoder(RecordPart part, FieldFormat format, SchemaCache schemas, long memoryBytes) {
    this.part = part;
    this.format = format;
    this.schemas = schemas;
    maxCharacters = Math.toIntExact(memoryBytes / BYTES_PER_JSON_CHARACTER);
  }

  /**
   * Creates a decoder, or returns empty for the format BYTES, which needs none. A decoder asks the
   * registry only for the schemas that records name.
   *
   * @param context the context of the records' schema IDs; empty to let the registry choose it by
   *     the topic's subject
   * @param memoryBytes decides how long a record's JSON may be
   * @param heap is charged for the parsed schemas, which use at most a third of it
   */
  public static Optional<FieldDecoder> of(
      RecordPart part,
      FieldFormat format,
      Subjects registry,
      Optional<SchemaContext> context,
      long memoryBytes,
      HeapLease heap) {
    return format == FieldFormat.BYTES
        ? Optional.empty()
        : Optional.of(
            new FieldDecoder(
                part,
                format,
                new SchemaCache(
                    registry,
                    context,
                    heap,
                    heap.isLimited() ? heap.maxBytes() / 3 : memoryBytes / 2),
                memoryBytes));
  }

  /** Why a record that may well be valid could not be decoded; empty if that has not happened. */
  public Optional<String> outage() {
    return schemas
        .outage()
        .or(() ->
            Optional.of("A record's JSON is too long to decode here.").filter(_ -> hasMetTooLong));
  }

  /** How often the registry was asked for a schema. */
  public long lookups() {
    return schemas.lookups();
  }

  /**
   * Returns whether a record's value names a schema as a registry's serializers do, in its first
   * bytes or in a header.
   */
  public static boolean hasSchemaId(ConsumerRecord<byte[], byte[]> record) {
    return record.value() != null
        && frame(RecordPart.VALUE, record.value(), record.headers()).isPresent();
  }

  /**
   * Decodes the record's key or value, whichever this decoder is for. Returns empty if that field
   * is null, or names no schema.
   */
  public Optional<Decoded> decode(ConsumerRecord<byte[], byte[]> record) {
    byte[] field = part == RecordPart.KEY ? record.key() : record.value();
    if (field == null) {
      return Optional.empty();
    }
    int size = part == RecordPart.KEY ? record.serializedKeySize() : record.serializedValueSize();
    return format == FieldFormat.SCHEMA
        ? frame(part, field, record.headers())
            .map(it ->
                decodeWithSchema(
                    it, part.subjectOf(record.topic()), field.length, field.length >= size))
        : Optional.of(decodeFixedSize(field));
  }

  private record Frame(SchemaId id, ByteBuffer afterId, ByteBuffer payload) {}

  /**
   * Splits a key or a value into its schema ID and its payload; empty if it names no schema. As in
   * the deserializers, an ID in a header takes precedence over the first bytes.
   */
  private static Optional<Frame> frame(RecordPart part, byte[] field, Headers headers) {
    ByteBuffer payload = ByteBuffer.wrap(field);
    Header header = headers.lastHeader(part.schemaIdHeaderName());
    boolean isInHeader = header != null && header.value() != null;
    ByteBuffer named = header != null && isInHeader ? ByteBuffer.wrap(header.value()) : payload;
    return SchemaId.read(named)
        .filter(id -> isInHeader || id instanceof SchemaId.Numeric)
        .map(id -> new Frame(id, named, payload));
  }

  private Decoded decodeFixedSize(byte[] field) {
    try {
      Optional<String> json = Optional.of(format.decode(field));
      return new Decoded(json, false, Optional.empty(), Optional.empty(), Optional.empty());
    } catch (MismatchException e) {
      String problem = "The %s is no %s: %s.".formatted(part, format, e.getMessage());
      return new Decoded(
          Optional.empty(), false, Optional.empty(), Optional.empty(), Optional.of(problem));
    }
  }

  private Decoded decodeWithSchema(Frame frame, String subject, int bytes, boolean isWhole) {
    if (!isWhole) {
      return decodingFailure(
          frame, ", but is too large for a node's heap: 'barnabas consume --decode' reads it.");
    }
    return switch (schemas.get(frame.id(), subject)) {
      case SchemaCache.Failed(String sentence) ->
          decodingFailure(
              frame,
              ". "
                  + sentence
                  + (bytes == Long.BYTES ? " If it is a number, choose the format long." : ""));
      case SchemaCache.Found found -> decode(found.schema(), frame);
    };
  }

  private Decoded decode(Schema schema, Frame frame) {
    try {
      return new Decoded(
          Optional.of(schema.decode(frame.afterId(), frame.payload(), maxCharacters)),
          false,
          Optional.of(frame.id().toString()),
          Optional.of(schema.type()),
          Optional.empty());
    } catch (MismatchException e) {
      hasMetTooLong |= e.isTooLong();
      return decodingFailure(frame, ", but " + e.getMessage() + ".");
    }
  }

  private Decoded decodingFailure(Frame frame, String rest) {
    return new Decoded(
        Optional.empty(),
        false,
        Optional.of(frame.id().toString()),
        Optional.empty(),
        Optional.of("The " + part + " names the schema " + frame.id() + rest));
  }
}
