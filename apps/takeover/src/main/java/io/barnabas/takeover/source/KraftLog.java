package io.barnabas.takeover.source;

import io.barnabas.takeover.partition.BatchFile;
import io.barnabas.takeover.source.KafkaMetadata.Position;
import io.barnabas.world.Disk;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.kafka.common.record.internal.ControlRecordType;
import org.apache.kafka.common.record.internal.RecordBatch;

/** One node's copy of KRaft's metadata log: its newest snapshot, and the segments after that. */
public final class KraftLog {
  public static final String FOLDER = "__cluster_metadata-0";
  private static final Pattern SNAPSHOT = Pattern.compile("([0-9]{20})-([0-9]{10})\\.checkpoint");

  private final Disk disk;
  private final NavigableMap<Long, Path> segments;

  /** The snapshot files, by the log position at which each ends. */
  private final NavigableMap<Position, Path> snapshots = new TreeMap<>();

  private long tornBytes;

  private interface Reader {
    void take(RecordBatch batch) throws IOException;
  }

  public KraftLog(Disk disk, Path folder) throws IOException {
    this.disk = disk;
    segments = BatchFile.segmentsIn(disk, folder);
    for (Path name : disk.list(folder)) {
      Matcher end = SNAPSHOT.matcher(name.toString());
      if (end.matches()) {
        snapshots.put(
            new Position(Integer.parseInt(end.group(2)), Long.parseLong(end.group(1))),
            folder.resolve(name));
      }
    }
  }

  /** Where the log ends, whether its last batches were committed or not. */
  public Position end() throws IOException {
    return readSegments(_ -> {});
  }

  /**
   * Returns whether this log may have metadata changes after the given position. The controller
   * that stops last keeps writing for a while, but usually only no-op records and its election,
   * which do not count.
   */
  public boolean hasChangesAfter(Position position) throws IOException {
    Tail tail = new Tail(position, !snapshots.isEmpty() && snapshots.lastKey().equals(position));
    return readSegments(tail).compareTo(position) > 0 && !tail.changesNothing;
  }

  /**
   * Determines whether the batches after a position change the metadata. A log that lacks the
   * position has diverged before it, and counts as changed.
   */
  private static final class Tail implements Reader {
    private final Position start;

    /** True if the start position was found and no later batch has changed the metadata. */
    private boolean changesNothing;

    Tail(Position start, boolean isAtStart) {
      this.start = start;
      changesNothing = isAtStart;
    }

    @Override
    public void take(RecordBatch batch) {
      changesNothing =
          start.equals(new Position(batch.partitionLeaderEpoch(), batch.nextOffset()))
              || (changesNothing && KraftState.changesNothing(batch));
    }
  }

  /** Returns the number of unreadable bytes that the last read found after the end of the log. */
  long tornBytes() {
    return tornBytes;
  }

  /** Reads all metadata records. */
  KraftState replay() throws IOException {
    KraftState state = new KraftState();
    if (!snapshots.isEmpty()) {
      // The formatter's snapshot has records that the first controller writes to the log again.
      readSnapshot(snapshots.lastEntry().getValue(), state, snapshots.lastKey().offset() > 0);
    }
    Position _ = readSegments(state::replay);
    return state;
  }

  private void readSnapshot(Path path, KraftState state, boolean hasRecords) throws IOException {
    boolean isComplete = false;
    try (BatchFile file = new BatchFile(disk, path)) {
      for (Optional<RecordBatch> batch = file.next(); batch.isPresent(); batch = file.next()) {
        boolean isControl = batch.get().isControlBatch();
        if (isControl || hasRecords) {
          state.replay(batch.get());
        }
        isComplete =
            isControl
                && ControlRecordType.parse(batch.get().iterator().next().key())
                    == ControlRecordType.SNAPSHOT_FOOTER;
      }
    }
    if (!isComplete) {
      throw new IOException("The snapshot %s is corrupt".formatted(path));
    }
  }

  private Position readSegments(Reader reader) throws IOException {
    Position end = snapshots.isEmpty() ? new Position(0, 0) : snapshots.lastKey();
    long first = Objects.requireNonNullElse(segments.floorKey(end.offset()), 0L);
    for (Map.Entry<Long, Path> segment : segments.tailMap(first, true).entrySet()) {
      try (BatchFile file = new BatchFile(disk, segment.getValue())) {
        file.seek(end.offset() - segment.getKey() - 1);
        for (Optional<RecordBatch> next = file.next(); next.isPresent(); next = file.next()) {
          RecordBatch batch = next.get();
          if (batch.lastOffset() >= end.offset()) {
            if (batch.baseOffset() != end.offset()) {
              throw new IOException(
                  "The metadata log lacks offset %s, before or in %s"
                      .formatted(end.offset(), segment.getValue()));
            }
            reader.take(batch);
            end = new Position(batch.partitionLeaderEpoch(), batch.nextOffset());
          }
        }
        if (file.hasValidBatchAfterPosition()
            || (!file.isAtEnd() && segment.getKey() < segments.lastKey())) {
          throw new IOException(
              "%s is corrupt at byte %s".formatted(segment.getValue(), file.position()));
        }
        tornBytes = file.size() - file.position();
      }
    }
    return end;
  }
}
