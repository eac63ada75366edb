package io.barnabas.schemas.validation;

import io.barnabas.log.batch.RecordCheck;
import io.barnabas.metadata.settings.SchemaValidation;
import io.barnabas.reports.clients.Refusal;
import java.io.IOException;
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
  private static final int ID_BYTES = 1 + Integer.BYTES;
  private static final int GUID_BYTES = 1 + 2 * Long.BYTES;

  /** No ID is this. */
  private static final long NO_ID = Long.MIN_VALUE;

  private final String part;
  private final SchemaValidation mode;
  private final String topic;
  private final Predicate<SchemaName> isOfSubject;

  private boolean isNull;
  private long id = NO_ID;
  private @Nullable UUID guid;

  // The last that were looked up. A batch seldom has others.
  private long judgedId = NO_ID;
  private @Nullable UUID judgedGuid;
  private boolean hasJudged;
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

  /** Begins the next record. */
  void readField(int length, RecordCheck.Bytes bytes) throws IOException {
    isNull = length < 0;
    guid = null;
    id = length >= ID_BYTES && bytes.next() == 0 ? (int) number(Integer.BYTES, bytes) : NO_ID;
  }

  /** A header replaces the first bytes, as it does for deserializers. */
  void readHeader(int length, RecordCheck.Bytes bytes) throws IOException {
    int magic = length > 0 ? bytes.next() : -1;
    id = magic == 0 && length >= ID_BYTES ? (int) number(Integer.BYTES, bytes) : NO_ID;
    guid =
        magic == 1 && length >= GUID_BYTES
            ? new UUID(number(Long.BYTES, bytes), number(Long.BYTES, bytes))
            : null;
  }

  private static long number(int length, RecordCheck.Bytes bytes) throws IOException {
    long number = 0;
    for (int i = 0; i < length; i++) {
      number = (number << Byte.SIZE) | (bytes.next() & 0xff);
    }
    return number;
  }

  /** What is wrong with the record that was read, as a sentence. */
  Optional<String> problem() {
    if (isNull) {
      return Optional.empty();
    }
    if (!hasJudged || id != judgedId || !Objects.equals(guid, judgedGuid)) {
      verdict = judge();
      hasJudged = true;
      judgedId = id;
      judgedGuid = guid;
    }
    return verdict;
  }

  private Optional<String> judge() {
    if (guid == null && id == NO_ID) {
      return Optional.of(
          "%sthe %s has no schema ID of the subject %s-%s"
              .formatted(Refusal.SCHEMA_CHECK, part, topic, part));
    }
    SchemaName name = guid == null ? new SchemaName.Id((int) id) : new SchemaName.Guid(guid);
    return isOfSubject.test(name)
        ? Optional.empty()
        : Optional.of(
            "%sthe %s has the schema %s, which is not of the subject %s-%s"
                .formatted(Refusal.SCHEMA_CHECK, part, name, topic, part));
  }
}
