package io.barnabas.schemas.validation;

import io.barnabas.log.batch.RecordCheck;
import io.barnabas.metadata.settings.SchemaValidation;
import io.barnabas.reports.clients.Refusal;
import java.io.IOException;
import java.util.Arrays;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Checks that the keys, or the values, of one batch have a schema of the topic's subject. The
 * schema ID or GUID comes from a record header, or else from the field's first five bytes, called
 * its head. A null field needs no schema. Not thread-safe.
 */
final class FieldCheck {
  private static final int GUID_BYTES = 1 + 2 * Long.BYTES;

  /**
   * The largest head (a field's first five bytes as a number) that consists of the magic byte 0 and
   * a schema ID. A larger head names no schema.
   */
  private static final long MAX_HEAD = 0xffff_ffffL;

  private static final int MAX_VALID_IDS = 16;

  private final String part;
  private final SchemaValidation mode;
  private final String topic;
  private final Predicate<SchemaName> isOfSubject;

  // The schema named by a header of the current record. As for deserializers, it takes precedence
  // over the field's first bytes.
  private boolean hasHeader;
  private long headerHead;
  private @Nullable UUID headerGuid;

  /**
   * The schema IDs already found valid in this batch, which saves lookups for topics with several
   * event types. Empty until the batch has a second ID.
   */
  private long[] validHeads = {};

  // The schema ID or GUID that was looked up last, and the result.
  private long judgedHead = RecordCheck.NULL;
  private @Nullable UUID judgedGuid;
  private Optional<String> verdict = Optional.empty();

  /**
   * Creates the check for one batch.
   *
   * @param part "key" or "value"
   */
  FieldCheck(String part, SchemaValidation mode, String topic, Predicate<SchemaName> isOfSubject) {
    this.part = part;
    this.mode = mode;
    this.topic = topic;
    this.isOfSubject = isOfSubject;
  }

  SchemaValidation mode() {
    return mode;
  }

  /** Whether the present record has had a header that names its schema. */
  boolean hasHeader() {
    return hasHeader;
  }

  void readHeader(int length, RecordCheck.Bytes bytes) throws IOException {
    if (length < 0) {
      return;
    }
    int magic = length > 0 ? bytes.next() : -1;
    hasHeader = true;
    headerHead = magic == 0 && length >= RecordCheck.HEAD_BYTES ? id(bytes) : RecordCheck.SHORT;
    headerGuid =
        magic == 1 && length >= GUID_BYTES ? guid(bytes.nextLong(), bytes.nextLong()) : null;
  }

  /**
   * Returns the UUID with these bits. It reuses the last object if that is equal, so that most
   * records allocate nothing.
   */
  private UUID guid(long high, long low) {
    UUID last = judgedGuid;
    return last != null
            && last.getMostSignificantBits() == high
            && last.getLeastSignificantBits() == low
        ? last
        : new UUID(high, low);
  }

  private static long id(RecordCheck.Bytes bytes) throws IOException {
    long number = 0;
    for (int i = 0; i < Integer.BYTES; i++) {
      number = (number << Byte.SIZE) | (bytes.next() & 0xff);
    }
    return number;
  }

  /**
   * Finishes the check of the current record, and returns an error message if its schema is missing
   * or not of the subject.
   *
   * @param ownHead the first five bytes of the key or value, as a number
   */
  Optional<String> finishRecord(long ownHead) {
    long head = hasHeader ? headerHead : ownHead > MAX_HEAD ? RecordCheck.SHORT : ownHead;
    UUID guid = hasHeader ? headerGuid : null;
    hasHeader = false;
    if (ownHead == RecordCheck.NULL) {
      return Optional.empty();
    }
    if (head != judgedHead || !Objects.equals(guid, judgedGuid)) {
      if (isKnownValid(head)) {
        return Optional.empty();
      }
      if (judgedHead >= 0 && verdict.isEmpty() && validHeads.length < MAX_VALID_IDS) {
        validHeads = Arrays.copyOf(validHeads, validHeads.length + 1);
        validHeads[validHeads.length - 1] = judgedHead;
      }
      verdict = lookUpSchema(head, guid);
      judgedHead = head;
      judgedGuid = guid;
    }
    return verdict;
  }

  private boolean isKnownValid(long head) {
    for (long valid : validHeads) {
      if (valid == head) {
        return true;
      }
    }
    return false;
  }

  private Optional<String> lookUpSchema(long head, @Nullable UUID guid) {
    if (guid == null && head == RecordCheck.SHORT) {
      return Optional.of(
          "%sthe %s has no schema ID of the subject %s-%s"
              .formatted(Refusal.SCHEMA_CHECK, part, topic, part));
    }
    SchemaName name = guid == null ? new SchemaName.Id((int) head) : new SchemaName.Guid(guid);
    return isOfSubject.test(name)
        ? Optional.empty()
        : Optional.of(
            "%sthe %s has the schema %s, which is not of the subject %s-%s"
                .formatted(Refusal.SCHEMA_CHECK, part, name, topic, part));
  }
}
