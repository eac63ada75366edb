package io.barnabas.schemas.validation;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.barnabas.api.ProduceChecks;
import io.barnabas.metadata.settings.SchemaValidation;
import io.barnabas.net.Call;
import io.barnabas.net.RefusedRequest;
import io.barnabas.reports.clients.Refusal;
import io.barnabas.reports.schemas.SchemaStats;
import io.barnabas.schemas.rest.RestException;
import io.barnabas.world.World;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.InvalidRecordException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.NotEnoughReplicasException;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/**
 * Validates the schema IDs of one produced batch, while the log validates the batch. Only the ID or
 * GUID is checked; the record is not decoded. Not thread-safe.
 */
public final class SchemaIdCheck implements ProduceChecks.Batch {
  private static final HeaderName KEY_HEADER = HeaderName.of("__key_schema_id");
  private static final HeaderName VALUE_HEADER = HeaderName.of("__value_schema_id");

  /** A sentinel that equals no record's first bytes, so that the next record is checked in full. */
  private static final long NONE_PASSED = Long.MIN_VALUE;

  /**
   * A record header's name of at least eight ASCII characters, prepared for comparison eight bytes
   * at a time.
   */
  private record HeaderName(String text, long first, long second) {
    static HeaderName of(String text) {
      ByteBuffer bytes = ByteBuffer.wrap(Arrays.copyOf(text.getBytes(US_ASCII), 2 * Long.BYTES));
      return new HeaderName(text, bytes.getLong(), bytes.getLong());
    }

    /**
     * Returns whether the next {@code length} bytes equal this header name. Consumes no bytes if
     * the lengths differ.
     */
    boolean isNext(int length, Bytes bytes) throws IOException {
      boolean hasSecond = length >= 2 * Long.BYTES;
      boolean isEqual =
          length == text.length()
              && bytes.nextLong() == first
              && (!hasSecond || bytes.nextLong() == second);
      for (int i = hasSecond ? 2 * Long.BYTES : Long.BYTES; isEqual && i < length; i++) {
        isEqual = bytes.next() == text.charAt(i);
      }
      return isEqual;
    }
  }

  private final World world;
  private final Optional<KnownSchemas> known;
  private final TopicPartition partition;
  private final Call call;
  private final @Nullable FieldCheck keys;
  private final @Nullable FieldCheck values;

  /**
   * The key or value check that reads the next header value, or null if that header is not a schema
   * header.
   */
  private @Nullable FieldCheck ofHeader;

  // The first bytes of the last valid record's key and value. They are reset when a header names a
  // schema.
  private long passedKeyHead = NONE_PASSED;
  private long passedValueHead = NONE_PASSED;

  /** Whether this node's copy of the registry is known to be new enough for this batch. */
  private boolean isConfirmed;

  private long countedRecords;
  private Optional<String> counted = Optional.empty();

  /**
   * Creates the check for one batch.
   *
   * @param known the registry's schemas; empty if this node has no registry
   * @param configs the topic's own settings
   */
  public SchemaIdCheck(
      World world,
      Optional<KnownSchemas> known,
      TopicPartition partition,
      Map<String, String> configs,
      Call call) {
    this.world = world;
    this.known = known;
    this.partition = partition;
    this.call = call;
    keys = check("key", SchemaValidation.of(SchemaValidation.OF_KEYS, configs));
    values = check("value", SchemaValidation.of(SchemaValidation.OF_VALUES, configs));
  }

  private @Nullable FieldCheck check(String part, SchemaValidation mode) {
    String topic = partition.topic();
    return mode == SchemaValidation.OFF
        ? null
        : new FieldCheck(
            part, mode, topic, name -> subjectHasSchema(topic + "-" + part, name, mode));
  }

  @Override
  public void headerName(int length, Bytes bytes) throws IOException {
    ofHeader =
        KEY_HEADER.isNext(length, bytes)
            ? keys
            : VALUE_HEADER.isNext(length, bytes) ? values : null;
  }

  @Override
  public void headerValue(int length, Bytes bytes) throws IOException {
    if (ofHeader != null) {
      ofHeader.readHeader(length, bytes);
      passedValueHead = NONE_PASSED;
    }
  }

  /**
   * Checks a record's key and value, and returns an error message if the batch must be refused. A
   * record with the same first bytes as the last valid one costs only two comparisons.
   */
  @Override
  public Optional<String> endRecord(long keyHead, long valueHead) {
    long key = keys == null ? NULL : keyHead;
    long value = values == null ? NULL : valueHead;
    return key == passedKeyHead && value == passedValueHead
        ? Optional.empty()
        : checkRecord(key, value);
  }

  private Optional<String> checkRecord(long keyHead, long valueHead) {
    boolean hasHeader =
        (keys != null && keys.hasHeader()) || (values != null && values.hasHeader());
    Optional<String> ofKey = keys == null ? Optional.empty() : keys.finishRecord(keyHead);
    Optional<String> ofValue = values == null ? Optional.empty() : values.finishRecord(valueHead);
    if (ofKey.isEmpty() && ofValue.isEmpty()) {
      // Without a registry no ID is confirmed, and the metric must not say that all is well.
      if (known.isEmpty() && counted.isPresent()) {
        countedRecords++;
      } else if (!hasHeader) {
        passedKeyHead = keyHead;
        passedValueHead = valueHead;
      }
      return Optional.empty();
    }
    Optional<String> refusal =
        ofKey.filter(_ -> refuses(keys)).or(() -> ofValue.filter(_ -> refuses(values)));
    if (refusal.isPresent()) {
      world.counters().count(SchemaStats.INVALID_RECORDS, "refused").increment();
    } else {
      countedRecords++;
      counted = ofValue.or(() -> ofKey);
    }
    return refusal;
  }

  private static boolean refuses(@Nullable FieldCheck check) {
    return check != null && check.mode() == SchemaValidation.REFUSE;
  }

  private boolean subjectHasSchema(String subject, SchemaName name, SchemaValidation mode) {
    if (known.isEmpty()) {
      String sentence =
          Refusal.SCHEMA_CHECK
              + "this broker has no registry. Set schema.registry.listener on all brokers";
      if (mode == SchemaValidation.REFUSE) {
        throw new InvalidRecordException(sentence);
      }
      counted = Optional.of(sentence);
      return true;
    }
    boolean isKnown = known.get().has(subject, name);
    // A node's own writes must not wait.
    if (isKnown || isConfirmed || !call.client().hasConnection()) {
      return isKnown;
    }
    long beganNanos = world.clock().nanoTime();
    try {
      isConfirmed = mode == SchemaValidation.REFUSE;
      return isConfirmed
          ? known.get().hasAfterCatchingUp(subject, name)
          : known.get().mayHave(subject, name);
    } catch (RestException e) {
      // Producers try again after this error, as when no transaction coordinator responds.
      throw new NotEnoughReplicasException(
          Refusal.SCHEMA_CHECK + "the registry cannot tell now. " + e.getMessage());
    } finally {
      call.recordRemoteWait(world.clock().nanoTime() - beganNanos);
    }
  }

  @Override
  public void appended() {
    if (counted.isPresent()) {
      world.counters().count(SchemaStats.INVALID_RECORDS, "counted").add(countedRecords);
      call.activity()
          .recordRefusal(
              RefusedRequest.of(ApiKeys.PRODUCE, Errors.NONE)
                  .withResource(Optional.of(partition.topic()), partition.partition())
                  .withMessage(counted.get()));
    }
  }
}
