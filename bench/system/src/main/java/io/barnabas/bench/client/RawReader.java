package io.barnabas.bench.client;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;

/** Reads all partitions of a topic on one connection and looks at batch headers only. */
public final class RawReader {
  private static final short VERSION = 12;
  public static final int PARTITION_BYTES = 1 << 20;
  private static final int SIZE_AT = 8;
  private static final int LAST_OFFSET_DELTA_AT = 23;
  private static final int RECORD_COUNT_AT = 57;
  private static final int BATCH_OVERHEAD = 12;

  private final RawConnection connection;
  private final String topic;
  private final int first;
  private final int partitionBytes;
  private final long[] offsets;
  private long records;

  /**
   * Begins at offset 0 of the partitions from the first to before the end.
   *
   * @param partitionBytes the limit for each partition in a response; one batch comes in any case
   */
  public RawReader(RawConnection connection, String topic, int first, int end, int partitionBytes) {
    this.partitionBytes = partitionBytes;
    this.connection = connection;
    this.topic = topic;
    this.first = first;
    this.offsets = new long[end];
  }

  /** Reads from the beginning until this many records have come; returns how many did. */
  public static long read(Endpoint broker, String topic, int partitions, long wanted)
      throws IOException {
    try (RawConnection connection = new RawConnection(broker)) {
      RawReader reader = new RawReader(connection, topic, 0, partitions, PARTITION_BYTES);
      while (reader.records < wanted) {
        reader.fetch();
      }
      return reader.records;
    }
  }

  /**
   * Reads one partition from its beginning, and from there again at its end, as long as it is to.
   *
   * @return how many records came
   */
  public static long sweep(Endpoint broker, String topic, int partition, BooleanSupplier goOn)
      throws IOException {
    long read = 0;
    while (goOn.getAsBoolean()) {
      try (RawConnection connection = new RawConnection(broker)) {
        RawReader reader =
            new RawReader(connection, topic, partition, partition + 1, PARTITION_BYTES);
        long before = -1;
        while (goOn.getAsBoolean() && reader.records > before) {
          before = reader.records;
          reader.fetch();
        }
        read += reader.records;
      }
    }
    return read;
  }

  /** Sends one request and takes its response. */
  public void fetch() throws IOException {
    FetchResponseData response =
        new FetchResponseData(connection.call(ApiKeys.FETCH, VERSION, request()), VERSION);
    RawConnection.requireNoPause(response.throttleTimeMs());
    for (var partition : response.responses().getFirst().partitions()) {
      Errors.forCode(partition.errorCode()).maybeThrow();
      walk(partition.partitionIndex(), ((MemoryRecords) partition.records()).buffer());
    }
  }

  private void walk(int partition, ByteBuffer batches) {
    int at = batches.position();
    while (batches.limit() - at >= BATCH_OVERHEAD) {
      int size = BATCH_OVERHEAD + batches.getInt(at + SIZE_AT);
      if (batches.limit() - at < size) {
        return;
      }
      offsets[partition] = batches.getLong(at) + batches.getInt(at + LAST_OFFSET_DELTA_AT) + 1;
      records += batches.getInt(at + RECORD_COUNT_AT);
      at += size;
    }
  }

  private FetchRequestData request() {
    List<FetchRequestData.FetchPartition> partitions = new ArrayList<>();
    for (int partition = first; partition < offsets.length; partition++) {
      partitions.add(
          new FetchRequestData.FetchPartition()
              .setPartition(partition)
              .setCurrentLeaderEpoch(-1)
              .setFetchOffset(offsets[partition])
              .setPartitionMaxBytes(partitionBytes));
    }
    return new FetchRequestData()
        .setMaxWaitMs(500)
        .setMinBytes(1)
        .setMaxBytes(partitionBytes * offsets.length)
        .setSessionId(0)
        .setSessionEpoch(-1)
        .setTopics(
            List.of(new FetchRequestData.FetchTopic().setTopic(topic).setPartitions(partitions)));
  }
}
