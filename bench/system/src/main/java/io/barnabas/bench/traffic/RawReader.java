package io.barnabas.bench.traffic;

import io.barnabas.bench.client.Endpoint;
import io.barnabas.bench.client.RawConnection;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchRequestData.FetchPartition;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;

/**
 * Reads partitions from offset 0 on one connection, and looks at batch headers only. Like the Java
 * consumer, it has a fetch session, and asks for 1 MiB of each partition and 50 MiB in all.
 */
public final class RawReader implements Clients.Receiver {
  private static final short VERSION = 12;
  private static final int MAX_WAIT_MS = 200;
  private static final int SIZE_AT = 8;
  private static final int RECORD_COUNT_AT = 57;
  private static final int BATCH_OVERHEAD = 12;

  private final RawConnection connection;
  private final String topic;
  private final BiConsumer<Integer, ByteBuffer> listener;
  private final FetchRequestData request =
      new FetchRequestData().setMaxWaitMs(MAX_WAIT_MS).setMinBytes(1).setMaxBytes(50 << 20);

  /** The offsets that the broker's session does not have yet. */
  private final Map<Integer, Long> changedOffsets = new LinkedHashMap<>();

  private long records;

  /** The listener gets each batch with its partition. */
  RawReader(
      Endpoint broker,
      String topic,
      List<Integer> partitions,
      BiConsumer<Integer, ByteBuffer> listener)
      throws IOException {
    connection = new RawConnection(broker);
    this.topic = topic;
    this.listener = listener;
    partitions.forEach(partition -> changedOffsets.put(partition, 0L));
    request.setSessionEpoch(0);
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
      try (RawReader reader = new RawReader(broker, topic, List.of(partition), (_, _) -> {})) {
        for (long before = -1; goOn.getAsBoolean() && reader.records > before; reader.poll()) {
          before = reader.records;
        }
        read += reader.records;
      }
    }
    return read;
  }

  @Override
  public void poll() throws IOException {
    var wanted = new FetchRequestData.FetchTopic().setTopic(topic);
    changedOffsets.forEach((partition, offset) ->
        wanted
            .partitions()
            .add(
                new FetchPartition()
                    .setPartition(partition)
                    .setFetchOffset(offset)
                    .setPartitionMaxBytes(1 << 20)));
    request.setTopics(changedOffsets.isEmpty() ? List.of() : List.of(wanted));
    var response = connection.call(ApiKeys.FETCH, VERSION, request, FetchResponseData.class);
    RawConnection.requireNoPause(response.throttleTimeMs());
    Errors.forCode(response.errorCode()).maybeThrow();
    if (response.sessionId() != 0) {
      request.setSessionId(response.sessionId()).setSessionEpoch(request.sessionEpoch() + 1);
      changedOffsets.clear();
    }
    for (var ofTopic : response.responses()) {
      for (var partition : ofTopic.partitions()) {
        Errors.forCode(partition.errorCode()).maybeThrow();
        if (partition.records() instanceof MemoryRecords batches) {
          walk(partition.partitionIndex(), batches.buffer());
        }
      }
    }
  }

  /** The last batch may be incomplete, and then comes again. */
  private void walk(int partition, ByteBuffer batches) {
    for (int at = batches.position(); batches.limit() - at >= BATCH_OVERHEAD; ) {
      int size = BATCH_OVERHEAD + batches.getInt(at + SIZE_AT);
      if (batches.limit() - at < size) {
        return;
      }
      int count = batches.getInt(at + RECORD_COUNT_AT);
      changedOffsets.put(partition, batches.getLong(at) + count);
      records += count;
      listener.accept(partition, batches.slice(at, size));
      at += size;
    }
  }

  @Override
  public void close() throws IOException {
    connection.close();
  }
}
