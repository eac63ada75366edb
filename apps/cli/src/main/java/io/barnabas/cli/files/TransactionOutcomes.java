package io.barnabas.cli.files;

import io.barnabas.log.inspect.BatchHeader;
import io.barnabas.log.inspect.BatchReader;
import io.barnabas.log.inspect.CorruptFileException;
import io.barnabas.world.Disk;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import org.apache.kafka.common.record.internal.ControlRecordType;

/**
 * Determines from the transaction markers in some segments of one partition whether each
 * transactional batch was committed or aborted. It is needed because set-aside segments have no
 * transaction index.
 */
final class TransactionOutcomes {
  enum Outcome {
    COMMITTED,
    ABORTED,
    /**
     * The transaction's marker was not found: it comes after the last segment, or may be among
     * missing or unreadable offsets.
     */
    UNKNOWN
  }

  /** By producer ID, the offsets at which the outcome of its transactions changes. */
  private final Map<Long, NavigableMap<Long, Outcome>> changes = new HashMap<>();

  /** By producer ID, the first offset of the transaction whose marker has not been read yet. */
  private final Map<Long, Long> open = new HashMap<>();

  private long endOffset;

  private TransactionOutcomes() {}

  /** Reads segments, which must be in the order of their offsets. */
  static TransactionOutcomes read(Disk disk, List<Path> segments) throws IOException {
    TransactionOutcomes outcomes = new TransactionOutcomes();
    for (Path segment : segments) {
      try (BatchReader reader = BatchReader.open(disk, segment)) {
        for (var region = reader.next(); region.isPresent(); region = reader.next()) {
          if (region.get() instanceof BatchHeader batch) {
            outcomes.add(reader, batch);
          }
        }
      }
    }
    outcomes.endAllAsUnknown();
    return outcomes;
  }

  /**
   * Returns whether a transactional batch was committed or aborted. The outcome is unknown for a
   * batch that a running node appended after the segments were read.
   */
  Outcome outcomeOf(BatchHeader batch) {
    return Optional.ofNullable(changes.get(batch.producerId()))
        .filter(_ -> batch.baseOffset() < endOffset)
        .map(outcomes -> outcomes.floorEntry(batch.baseOffset()))
        .map(Map.Entry::getValue)
        .orElse(Outcome.UNKNOWN);
  }

  private void add(BatchReader reader, BatchHeader batch) throws IOException {
    if (batch.baseOffset() != endOffset) {
      // The gap in the offsets may have contained a marker, so the next marker may belong to a
      // later transaction.
      endAllAsUnknown();
    }
    endOffset = batch.lastOffset() + 1;
    if (batch.isControl()) {
      addMarker(reader, batch);
    } else if (batch.isTransactional()) {
      open.putIfAbsent(batch.producerId(), batch.baseOffset());
    }
  }

  private void addMarker(BatchReader reader, BatchHeader batch) throws IOException {
    try {
      reader.forEachRecord(
          batch,
          marker -> {
            ControlRecordType type = ControlRecordType.parse(marker.key());
            if (type == ControlRecordType.COMMIT) {
              endTransaction(batch.producerId(), Outcome.COMMITTED);
            } else if (type == ControlRecordType.ABORT) {
              endTransaction(batch.producerId(), Outcome.ABORTED);
            }
            return false;
          });
    } catch (CorruptFileException e) {
      endTransaction(batch.producerId(), Outcome.UNKNOWN);
    }
  }

  private void endAllAsUnknown() {
    List.copyOf(open.keySet()).forEach(producerId -> endTransaction(producerId, Outcome.UNKNOWN));
  }

  private void endTransaction(long producerId, Outcome outcome) {
    Long firstOffset = open.remove(producerId);
    if (firstOffset == null) {
      return;
    }
    NavigableMap<Long, Outcome> outcomes =
        changes.computeIfAbsent(producerId, _ -> new TreeMap<>());
    if (outcomes.isEmpty() || outcomes.lastEntry().getValue() != outcome) {
      outcomes.put(firstOffset, outcome);
    }
  }
}
