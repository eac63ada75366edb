package io.barnabas.admin.mirror;

import io.barnabas.admin.records.OffsetReader;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.header.Header;
import org.jspecify.annotations.Nullable;

/**
 * Compares a partition's records in a mirror and its source, offset by offset. Retention and
 * compaction run at different times on the two sides. So a record may be missing on one side if
 * that log now starts after it, or if that log is compacted and the record is a tombstone or has a
 * later record with its key (a successor).
 */
final class PartitionComparison {
  /**
   * The maximum number of keys tracked for records that only one side has. That takes about 20 MiB
   * for each side.
   */
  private static final int MAX_FOLLOWED_KEYS = 200_000;

  /** The partition in one cluster, with its offsets when the comparison began. */
  record Log(
      OffsetReader reader, boolean mayCompact, long start, long lastStable, long highWatermark) {}

  /**
   * The source or the mirror in a comparison.
   *
   * @param unmatched the offsets of the records that only this side has, and for whose keys no
   *     later record was found yet, by the hash of their keys
   */
  private record Side(String name, Log log, Map<Long, Long> unmatched) {}

  private final TopicPartition id;
  private final Side source;
  private final Side mirror;
  private final MessageDigest all = sha256();
  private final MessageDigest single = sha256();
  private long next;
  private long records;
  private long compacted;
  private long unchecked;

  PartitionComparison(TopicPartition id, Log original, Log copy) {
    this.id = id;
    source = new Side("source", original, new HashMap<>());
    mirror = new Side("mirror", copy, new HashMap<>());
  }

  /**
   * Compares the partition in both clusters, and stops at the first difference.
   *
   * @param promotedAt the end offset when the topic became writable
   */
  Verification.Partition run(OptionalLong promotedAt) {
    long from = Math.max(source.log().start(), mirror.log().start());
    long stable = Math.min(source.log().lastStable(), mirror.log().lastStable());
    long to = Math.min(stable, promotedAt.orElse(stable));
    Optional<String> found = Optional.empty();
    next = from;
    while (next < to && found.isEmpty()) {
      found = compareNextRecord(to);
    }
    Optional<String> difference =
        found.or(this::findUnexplainedRecord).or(() -> compareLogBounds(promotedAt));
    return new Verification.Partition(
        id,
        from,
        next,
        records,
        compacted,
        unchecked + Math.max(0, source.log().highWatermark() - next),
        HexFormat.of().formatHex(all.digest()),
        difference);
  }

  private Optional<String> compareNextRecord(long to) {
    var original = source.log().reader().firstRecordInRange(id, next, to);
    var copy = mirror.log().reader().firstRecordInRange(id, next, to);
    long originalOffset = original.map(ConsumerRecord::offset).orElse(to);
    long copyOffset = copy.map(ConsumerRecord::offset).orElse(to);
    next = Math.min(originalOffset, copyOffset);
    if (originalOffset < copyOffset) {
      return checkOneSidedRecord(original.orElseThrow(), source, mirror);
    } else if (copyOffset < originalOffset) {
      return checkOneSidedRecord(copy.orElseThrow(), mirror, source);
    } else if (original.isEmpty()) {
      return Optional.empty();
    }
    byte[] digest = digestOf(original.get());
    if (!Arrays.equals(digest, digestOf(copy.orElseThrow()))) {
      return Optional.of("The records at offset %s differ.".formatted(next));
    }
    all.update(digest);
    markKeySuperseded(original.get());
    records++;
    next++;
    return Optional.empty();
  }

  private Optional<String> checkOneSidedRecord(
      ConsumerRecord<byte[], byte[]> record, Side having, Side lacking) {
    if (!lacking.log().mayCompact() || record.key() == null) {
      long start = lacking.log().reader().logStartOffset(id);
      if (start <= next) {
        return Optional.of(describeOneSidedRecord(having, next));
      }
      next = start;
      return Optional.empty();
    }
    long key = keyOf(record);
    compacted += having.unmatched().remove(key) == null ? 0 : 1;
    if (record.value() == null) {
      compacted++;
    } else if (having.unmatched().size() < MAX_FOLLOWED_KEYS) {
      having.unmatched().put(key, next);
    } else {
      unchecked++;
    }
    next++;
    return Optional.empty();
  }

  private boolean hasUnmatched() {
    return !source.unmatched().isEmpty() || !mirror.unmatched().isEmpty();
  }

  private void markKeySuperseded(ConsumerRecord<byte[], byte[]> record) {
    if (hasUnmatched() && record.key() != null) {
      long key = keyOf(record);
      compacted += source.unmatched().remove(key) == null ? 0 : 1;
      compacted += mirror.unmatched().remove(key) == null ? 0 : 1;
    }
  }

  /**
   * Returns a difference if a record that only one side has cannot be explained by compaction. Both
   * logs are first searched beyond the compared range for a later record with its key.
   */
  private Optional<String> findUnexplainedRecord() {
    if (!hasUnmatched()) {
      return Optional.empty();
    }
    for (OffsetReader reader : List.of(source.log().reader(), mirror.log().reader())) {
      long end = reader.endOffset(id);
      for (long offset = next; offset < end && hasUnmatched(); ) {
        var record = reader.firstRecordInRange(id, offset, end);
        record.ifPresent(this::markKeySuperseded);
        offset = record.map(it -> it.offset() + 1).orElse(end);
      }
    }
    long start =
        Math.max(
            source.log().reader().logStartOffset(id), mirror.log().reader().logStartOffset(id));
    return firstUnmatched(source, start).or(() -> firstUnmatched(mirror, start));
  }

  private static Optional<String> firstUnmatched(Side side, long start) {
    return side.unmatched().values().stream()
        .filter(offset -> offset >= start)
        .min(Long::compare)
        .map(offset -> describeOneSidedRecord(side, offset));
  }

  private static String describeOneSidedRecord(Side side, long offset) {
    return "Only the %s has a committed record at offset %s.".formatted(side.name(), offset);
  }

  private Optional<String> compareLogBounds(OptionalLong promotedAt) {
    long sourceEnd = source.log().highWatermark();
    long end = promotedAt.orElse(mirror.log().highWatermark());
    if (promotedAt.isPresent() ? end < sourceEnd : end > sourceEnd || end < source.log().start()) {
      return Optional.of(
          "The source ends at offset %s, and its copy at %s.".formatted(sourceEnd, end));
    } else if (promotedAt.isEmpty() && mirror.log().start() > source.log().start()) {
      return Optional.of(
          "The source starts at offset %s, and its copy at %s."
              .formatted(source.log().start(), mirror.log().start()));
    }
    return Optional.empty();
  }

  private long keyOf(ConsumerRecord<byte[], byte[]> record) {
    return ByteBuffer.wrap(single.digest(record.key())).getLong();
  }

  private byte[] digestOf(ConsumerRecord<byte[], byte[]> record) {
    addToDigest(record.offset());
    addToDigest(record.timestamp());
    addToDigest(record.key());
    addToDigest(record.value());
    for (Header header : record.headers()) {
      addToDigest(header.key().getBytes(StandardCharsets.UTF_8));
      addToDigest(header.value());
    }
    return single.digest();
  }

  private void addToDigest(long number) {
    single.update(ByteBuffer.allocate(Long.BYTES).putLong(0, number));
  }

  private void addToDigest(byte @Nullable [] bytes) {
    addToDigest(bytes == null ? -1 : bytes.length);
    if (bytes != null) {
      single.update(bytes);
    }
  }

  private static MessageDigest sha256() {
    try {
      return MessageDigest.getInstance("SHA-256");
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("every JDK has SHA-256", e);
    }
  }
}
