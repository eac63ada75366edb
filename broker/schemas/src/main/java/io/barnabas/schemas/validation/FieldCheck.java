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
 * Checks the keys, or the values, of one batch. A schema's name is in a header, or else in the
 * first five bytes. A null needs none. For one thread.
 */
final class FieldCheck {
  private static final int GUID_BYTES = 1 + 2 * Long.BYTES;

  /** A head is the byte 0 and an ID, or names no schema. */
  private static final long MAX_HEAD = 0xffff_ffffL;

  private static final int MAX_VALID_IDS = 16;

  private final String part;
  private final SchemaValidation mode;
  private final String topic;
  private final Predicate<SchemaName> isOfSubject;

  // From a header of the present record, which replaces its head, as it does for deserializers.
  private boolean hasHeader;
  private long headerHead;
  private @Nullable UUID headerGuid;

  /** For a topic with several types of events. Empty until a batch has named a second ID. */
  private long[] validHeads = {};

  // The last that was looked up.
  private long judgedHead = RecordCheck.NULL;
  private @Nullable UUID judgedGuid;
  private Optional<String> verdict = Optional.empty();

  /**
   * Has read nothing yet.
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

  /** Most records have the GUID of the one before, and then allocate nothing. */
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

  /** Ends a record, and says what is wrong with it, as a sentence. */
  Optional<String> problem(long ownHead) {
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
      verdict = judge(head, guid);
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

  private Optional<String> judge(long head, @Nullable UUID guid) {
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
