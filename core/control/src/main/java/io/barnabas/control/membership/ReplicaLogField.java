package io.barnabas.control.membership;

import io.barnabas.log.recovery.ReplicaLog;
import io.barnabas.log.segment.EpochEnd;
import io.barnabas.log.segment.LogCondition;
import io.barnabas.reports.tags.TaggedField;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.message.ListOffsetsResponseData.ListOffsetsPartitionResponse;
import org.apache.kafka.common.protocol.Errors;

/**
 * Carries a replica's {@link ReplicaLog} in a ListOffsets response for Kafka's debugging replica
 * ID. Earlier releases send no tagged field: they report a served log by its end alone, and an
 * ambiguous tail by an offset beside KAFKA_STORAGE_ERROR.
 */
public final class ReplicaLogField {
  private static final List<LogCondition> CONDITIONS = List.of(LogCondition.values());
  private static final int BYTES = 1 + Integer.BYTES + 3 * Long.BYTES;

  private ReplicaLogField() {}

  /**
   * Adds the start offset and high watermark of a served log to a ListOffsets response. The log's
   * end is in the response's standard fields.
   */
  public static void putServed(
      ListOffsetsPartitionResponse response, long startOffset, long highWatermark) {
    TaggedField.LOG_START_OFFSET.putLong(response, startOffset);
    TaggedField.HIGH_WATERMARK.putLong(response, highWatermark);
  }

  /**
   * Adds the condition and offsets of a log that is not served, such as a damaged one, to a
   * ListOffsets response that has an error code.
   */
  @SuppressWarnings("EnumOrdinal") // A test pins the ordinals.
  public static void putUnserved(ListOffsetsPartitionResponse response, ReplicaLog log) {
    if (log.condition() == LogCondition.AMBIGUOUS_TAIL) {
      response.setOffset(log.endOffset()).setLeaderEpoch(log.readableEnd().epoch());
    }
    TaggedField.UNSERVED_LOG.put(
        response,
        ByteBuffer.allocate(BYTES)
            .put((byte) log.condition().ordinal())
            .putInt(log.readableEnd().epoch())
            .putLong(log.endOffset())
            .putLong(log.knownEndOffset())
            .putLong(log.unreadableOffsets())
            .array());
  }

  /**
   * Reads the description of a replica's log from a ListOffsets response. Empty if the broker has
   * not opened the log yet, or has no files of it.
   */
  public static Optional<ReplicaLog> read(ListOffsetsPartitionResponse response) {
    EpochEnd end = new EpochEnd(response.leaderEpoch(), response.offset());
    Errors error = Errors.forCode(response.errorCode());
    if (error == Errors.NONE) {
      return Optional.of(
          ReplicaLog.intact(end, TaggedField.HIGH_WATERMARK.findLong(response).orElse(0))
              .startingAt(TaggedField.LOG_START_OFFSET.findLong(response).orElse(0)));
    }
    return TaggedField.UNSERVED_LOG
        .find(response)
        .filter(bytes -> bytes.length >= BYTES && bytes[0] >= 0 && bytes[0] < CONDITIONS.size())
        .map(ByteBuffer::wrap)
        .map(bytes ->
            new ReplicaLog(
                CONDITIONS.get(bytes.get()),
                new EpochEnd(bytes.getInt(), bytes.getLong()),
                0,
                0,
                bytes.getLong(),
                bytes.getLong()))
        .or(() ->
            Optional.of(ReplicaLog.ambiguous(end))
                .filter(_ -> error == Errors.KAFKA_STORAGE_ERROR && end.endOffset() >= 0));
  }
}
