package io.barnabas.admin.schemas;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.barnabas.admin.AdminException;
import io.barnabas.admin.InvalidArgumentException;
import io.barnabas.admin.units.Amounts;
import io.barnabas.formats.Schemas;
import io.barnabas.formats.schema.InvalidSchemaException;
import io.barnabas.formats.schema.MismatchException;
import io.barnabas.formats.schema.Referenced;
import io.barnabas.formats.schema.Schema;
import io.barnabas.world.heap.HeapLease;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.Function;
import org.apache.kafka.common.header.Headers;

/**
 * How the text of a key or a value becomes its bytes.
 *
 * @param subject for a schema; by default the topic's name with -key or -value
 * @param version by default the latest
 * @param message a Protobuf message type; by default the first
 * @param ignoresRules whether to use a schema whose rules would change the record. No rule is ever
 *     executed
 */
public record FieldEncoding(
    FieldFormat format,
    Optional<String> subject,
    OptionalInt version,
    Optional<String> message,
    boolean ignoresRules) {

  /** Converts the text of a key or a value to the bytes that are produced. */
  @FunctionalInterface
  public interface Encoder {
    /**
     * Converts UTF-8 text to the bytes of a key or a value.
     *
     * @throws InvalidArgumentException if the text does not fit the format or the schema
     */
    byte[] encode(byte[] text);
  }

  public FieldEncoding {
    if (format != FieldFormat.SCHEMA
        && (subject.isPresent() || version.isPresent() || message.isPresent())) {
      throw new InvalidArgumentException(
          "A subject, a version and a message type need the format schema.");
    }
  }

  /**
   * Creates the encoder for a topic's keys or values, and reads the schema from the registry if the
   * format needs one.
   *
   * @param heap is charged for the schema, and for each text while it is encoded
   * @throws AdminException if the schema cannot be read
   */
  public Encoder encoder(String topic, RecordPart part, Subjects registry, HeapLease heap) {
    return switch (format) {
      case BYTES -> text -> text;
      case SCHEMA ->
          schemaEncoder(
              registry.version(subject.orElse(part.subjectOf(topic)), version),
              part,
              registry,
              heap);
      default -> validatingEncoder(format::encode, "The %s cannot be encoded".formatted(part));
    };
  }

  /**
   * Removes the schema ID header from a record that is encoded with a schema, because readers would
   * prefer that header to the new ID in the first bytes.
   */
  public void removeSchemaHeader(RecordPart part, Headers headers) {
    if (format == FieldFormat.SCHEMA) {
      headers.remove(part.schemaIdHeaderName());
    }
  }

  private Encoder schemaEncoder(
      SubjectVersion chosen, RecordPart part, Subjects registry, HeapLease heap) {
    String name = "version %s of %s".formatted(chosen.version(), chosen.subject());
    List<String> rules = ignoresRules ? List.of() : chosen.contract().transformations();
    if (!rules.isEmpty()) {
      throw new AdminException(
          ("A serializer would change the %s by the rules of %s, for example to encrypt it: %s."
                  + " Barnabas executes no rules. Use a serializer, or write the record as it is"
                  + " with 'barnabas produce --ignore-rules'.")
              .formatted(part, name, Amounts.abbreviatedList(rules)));
    }
    try {
      List<Referenced> references = registry.referencesOf(chosen.text());
      reserveHeap(Schemas.heapBytes(chosen.type(), chosen.schema(), references), heap);
      Schema schema = Schemas.parseStored(chosen.type(), chosen.schema(), references);
      SchemaId.Numeric id = new SchemaId.Numeric(chosen.id());
      return validatingEncoder(
          json -> id.prependTo(encode(schema, json, heap)),
          "The %s does not fit %s".formatted(part, name));
    } catch (InvalidSchemaException e) {
      throw new AdminException("Barnabas cannot read %s. %s".formatted(name, e.getMessage()), e);
    }
  }

  private byte[] encode(Schema schema, String json, HeapLease heap) {
    long bytes = heap.isLimited() ? Schemas.heapBytes(json) : 0;
    reserveHeap(bytes, heap);
    try {
      return schema.encode(json, message);
    } finally {
      heap.giveBack(bytes);
    }
  }

  private static void reserveHeap(long bytes, HeapLease heap) {
    if (!heap.tryTake(bytes)) {
      throw new AdminException(
          SchemaCache.tooLargeMessage(
              heap.heldBytes() + bytes, "'barnabas produce --encode' writes such records"));
    }
  }

  private static Encoder validatingEncoder(Function<String, byte[]> encode, String refusal) {
    return bytes -> {
      try {
        String text = UTF_8.newDecoder().decode(ByteBuffer.wrap(bytes)).toString();
        return encode.apply(text.startsWith("\uFEFF") ? text.substring(1) : text);
      } catch (CharacterCodingException e) {
        throw new InvalidArgumentException(refusal + ": it is not UTF-8.");
      } catch (MismatchException e) {
        throw new InvalidArgumentException(refusal + ": " + e.getMessage() + ".");
      }
    };
  }
}
