package io.barnabas.log.inspect;

import io.barnabas.world.Disk;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.apache.kafka.common.record.internal.Record;

/**
 * The location of a record in a segment file.
 *
 * @param batch the header of the batch that contains the record
 */
public record RecordPosition(Path file, BatchHeader batch, long offset, long timestampMs) {

  /**
   * Finds the first record of a segment file at or above an offset, or returns empty if there is
   * none.
   *
   * @param passed receives each corrupt region before that record, which may have contained an
   *     earlier match
   */
  public static Optional<RecordPosition> ofOffset(
      Disk disk, Path file, long offset, Consumer<Corruption> passed) throws IOException {
    return find(
        disk,
        file,
        batch -> batch.lastOffset() >= offset,
        record -> record.offset() >= offset,
        passed);
  }

  /**
   * Finds the first record of a segment file whose timestamp is at least the given time, or returns
   * empty if there is none.
   *
   * @param passed receives each corrupt region before that record, which may have contained an
   *     earlier match
   */
  public static Optional<RecordPosition> ofTime(
      Disk disk, Path file, long timeMs, Consumer<Corruption> passed) throws IOException {
    return find(
        disk,
        file,
        batch -> batch.maxTimestampMs() >= timeMs,
        record -> record.timestamp() >= timeMs,
        passed);
  }

  private static Optional<RecordPosition> find(
      Disk disk,
      Path file,
      Predicate<BatchHeader> inBatch,
      Predicate<Record> wanted,
      Consumer<Corruption> passed)
      throws IOException {
    try (BatchReader reader = BatchReader.open(disk, file)) {
      for (var piece = reader.next(); piece.isPresent(); piece = reader.next()) {
        if (piece.get() instanceof Corruption damage) {
          passed.accept(damage);
        } else if (piece.get() instanceof BatchHeader batch && inBatch.test(batch)) {
          Optional<RecordPosition> place = find(reader, file, batch, wanted);
          if (place.isPresent()) {
            return place;
          }
        }
      }
      return Optional.empty();
    }
  }

  /**
   * Finds the first matching record in a batch. The result is empty if compaction has removed the
   * record, although the batch keeps its offset range.
   */
  private static Optional<RecordPosition> find(
      BatchReader reader, Path file, BatchHeader batch, Predicate<Record> wanted)
      throws IOException {
    RecordPosition[] place = new RecordPosition[1];
    reader.forEachRecord(
        batch,
        record -> {
          if (wanted.test(record)) {
            place[0] = new RecordPosition(file, batch, record.offset(), record.timestamp());
          }
          return place[0] == null;
        });
    return Optional.ofNullable(place[0]);
  }
}
