package io.barnabas.clusters.simulation.mirror;

import io.barnabas.clusters.simulation.PartitionContent;
import io.barnabas.log.segment.LeaderEpoch;
import io.barnabas.log.segment.LogSlice;
import io.barnabas.replica.ReadLimit;
import io.barnabas.replica.Replica;
import io.barnabas.world.FileRegion;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.KafkaStorageException;
import org.apache.kafka.common.errors.NotLeaderOrFollowerException;
import org.apache.kafka.common.errors.OffsetOutOfRangeException;
import org.apache.kafka.common.record.internal.ControlRecordType;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.utils.Utils;

/** The records and markers of one replica at one moment, from its local start on. */
record ReplicaContent(
    int node, Uuid topic, long start, long end, NavigableMap<Long, Entry> entries) {
  /**
   * A record or a marker.
   *
   * @param checksum of its batch, which compaction may rewrite
   */
  record Entry(
      String key,
      String value,
      boolean isTombstone,
      long timestampMs,
      long producerId,
      int leaderEpoch,
      boolean isMarker,
      long checksum) {
    static Entry of(RecordBatch batch, Record record) {
      return new Entry(
          Utils.utf8(record.key()),
          batch.isControlBatch() ? Utils.utf8(record.value()) : PartitionContent.nameOf(record),
          !record.hasValue(),
          record.timestamp(),
          batch.producerId(),
          batch.partitionLeaderEpoch(),
          batch.isControlBatch(),
          batch.checksum());
    }

    Entry withoutChecksum() {
      return new Entry(key, value, isTombstone, timestampMs, producerId, leaderEpoch, isMarker, 0);
    }

    boolean isAbort() {
      return isMarker
          && ControlRecordType.parse(ByteBuffer.wrap(Utils.utf8(key))) == ControlRecordType.ABORT;
    }

    boolean isFromSource() {
      return LeaderEpoch.eraOf(leaderEpoch) == 0;
    }
  }

  /** What a leader has served, from both tiers. */
  static ReplicaContent of(Uuid topic, PartitionContent served) {
    NavigableMap<Long, Entry> entries = new TreeMap<>();
    for (RecordBatch batch : served.batches()) {
      batch.forEach(record -> entries.put(record.offset(), Entry.of(batch, record)));
    }
    return new ReplicaContent(
        -1, topic, served.start(), served.end(), entries.tailMap(served.start(), true));
  }

  /** Reads on the replica's machine. Empty if a fault, truncation or deletion interferes. */
  static Optional<ReplicaContent> read(int node, Replica replica, ReadLimit limit) {
    long truncations = replica.log().truncationCount();
    long start = replica.log().view().logStartOffset();
    long end = replica.readableEnd(limit);
    int epoch = replica.leaderEpoch();
    NavigableMap<Long, Entry> entries = new TreeMap<>();
    try {
      for (long next = start; next < end; ) {
        MemoryRecords batches = batches(replica, next, end);
        next = end;
        for (RecordBatch batch : batches.batches()) {
          batch.forEach(record -> entries.put(record.offset(), Entry.of(batch, record)));
          next = batch.nextOffset();
        }
      }
    } catch (IOException
        | KafkaStorageException
        | OffsetOutOfRangeException
        | NotLeaderOrFollowerException e) {
      return Optional.empty();
    }
    return Optional.of(
            new ReplicaContent(
                node, replica.id().topicId(), start, end, entries.tailMap(start, true)))
        // A log that was closed meanwhile returns no further batches.
        .filter(_ -> replica.log().isUsable() && replica.log().truncationCount() == truncations)
        .filter(_ -> replica.leaderEpoch() == epoch && replica.readableEnd(limit) >= end);
  }

  private static MemoryRecords batches(Replica replica, long from, long end) throws IOException {
    try (LogSlice slice = replica.log().read(from, end, 1 << 20, true)) {
      ByteBuffer bytes = ByteBuffer.allocate(slice.sizeBytes());
      for (FileRegion region : slice.regions()) {
        region.file().read(bytes.limit(bytes.position() + region.length()), region.position());
        if (bytes.hasRemaining()) {
          throw new EOFException("truncated");
        }
      }
      return MemoryRecords.readableRecords(bytes.flip());
    }
  }
}
