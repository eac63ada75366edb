package io.barnabas.log.batch;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.InvalidRecordException;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.CorruptRecordException;
import org.apache.kafka.common.errors.LeaderNotAvailableException;
import org.apache.kafka.common.record.internal.CompressionType;
import org.apache.kafka.common.record.internal.EndTransactionMarker;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordBatch;

/**
 * Validates and prepares batches that a mirror copies from another cluster. It makes the checks
 * that a log omits for batches from its own leader.
 */
public final class MirroredBatches {
  /**
   * The maximum number of empty batches that bridge gaps in one call. Each needs a segment, and
   * together they span two trillion offsets.
   */
  private static final int MAX_FILLERS = 1_024;

  private MirroredBatches() {}

  /**
   * Prepares mirrored batches for an append with {@link Origin#FOLLOWER}. A batch without a leader
   * epoch gets the epoch of the batch before it, in place. If a gap exceeds a segment's 31 bits of
   * offsets, the result is a copy in which empty batches bridge the gap.
   *
   * @param lastEpoch the leader epoch of the log's last batch, or -1
   * @param firstOwnEpoch the lowest leader epoch that belongs to this cluster
   * @throws LeaderNotAvailableException if a batch has an epoch that belongs to this cluster
   * @throws InvalidRecordException if the log cannot store a batch
   */
  public static ByteBuffer prepareForAppend(
      ByteBuffer batches, long logEndOffset, int lastEpoch, int firstOwnEpoch) {
    List<ByteBuffer> parts = new ArrayList<>(0);
    int partStart = batches.position();
    long next = logEndOffset;
    int epoch = lastEpoch;
    for (int at = partStart; at < batches.limit(); at += BatchFormat.size(batches, at)) {
      validateBatch(batches, at);
      int own = batches.getInt(at + BatchFormat.LEADER_EPOCH);
      if (own >= 0) {
        epoch = own;
      } else if (own != epoch) {
        batches.putInt(at + BatchFormat.LEADER_EPOCH, epoch);
      }
      if (epoch >= firstOwnEpoch) {
        throw new LeaderNotAvailableException(
            "The leader epoch has yet to be raised above the source's, which is " + epoch);
      }
      while (BatchFormat.lastOffset(batches, at) - next > Integer.MAX_VALUE) {
        if (parts.size() == 2 * MAX_FILLERS) {
          throw invalidBatchException(batches, at, "follows too wide a gap");
        }
        next = Math.min(next + Integer.MAX_VALUE, BatchFormat.baseOffset(batches, at));
        parts.add(batches.slice(partStart, at - partStart));
        parts.add(BatchFormat.emptyBatch(next - 1, epoch, RecordBatch.NO_TIMESTAMP));
        partStart = at;
      }
      next = BatchFormat.lastOffset(batches, at) + 1;
    }
    if (parts.isEmpty()) {
      return batches;
    }
    parts.add(batches.slice(partStart, batches.limit() - partStart));
    ByteBuffer bridged = ByteBuffer.allocate(parts.stream().mapToInt(ByteBuffer::remaining).sum());
    parts.forEach(bridged::put);
    return bridged.flip();
  }

  private static void validateBatch(ByteBuffer batches, int at) {
    int left = batches.limit() - at;
    if (left < BatchFormat.HEADER_BYTES
        || BatchFormat.size(batches, at) < BatchFormat.HEADER_BYTES
        || BatchFormat.size(batches, at) > left) {
      throw new CorruptRecordException("A batch of the source has a wrong length");
    }
    long base = BatchFormat.baseOffset(batches, at);
    int attributes = BatchFormat.attributes(batches, at);
    boolean hasProducer = batches.getLong(at + BatchFormat.PRODUCER_ID) >= 0;
    if (base < 0
        || BatchFormat.lastOffset(batches, at) + 1 <= base
        || batches.getInt(at + BatchFormat.COUNT) < 0
        || (attributes & BatchFormat.COMPRESSION_MASK) > CompressionType.ZSTD.id
        || ((attributes & BatchFormat.TRANSACTIONAL) != 0 && !hasProducer)) {
      throw invalidBatchException(batches, at, "has an impossible header");
    }
    if ((attributes & BatchFormat.CONTROL) != 0 && hasProducer) {
      checkMarker(batches, at);
    }
  }

  private static void checkMarker(ByteBuffer batches, int at) {
    if ((BatchFormat.attributes(batches, at) & BatchFormat.COMPRESSION_MASK) != 0) {
      throw invalidBatchException(batches, at, "is a compressed transaction marker");
    }
    try {
      MemoryRecords.readableRecords(batches.slice(at, BatchFormat.size(batches, at)))
          .records()
          .forEach(EndTransactionMarker::deserialize);
    } catch (RuntimeException e) {
      // The parser throws exceptions of many types on bad input.
      throw invalidBatchException(batches, at, "is no commit or abort marker: " + e.getMessage());
    }
  }

  /**
   * Creates the exception for an invalid batch. If the checksum is wrong, the exception is
   * retriable, because the batch may have been damaged in transit.
   */
  private static ApiException invalidBatchException(ByteBuffer batches, int at, String problem) {
    String batch = "The source's batch at offset " + BatchFormat.baseOffset(batches, at);
    return BatchFormat.isChecksumValid(batches, at)
        ? new InvalidRecordException(batch + " " + problem)
        : new CorruptRecordException(batch + " does not match its checksum");
  }
}
