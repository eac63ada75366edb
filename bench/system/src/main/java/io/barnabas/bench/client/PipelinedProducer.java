package io.barnabas.bench.client;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceRequestData.PartitionProduceData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.requests.ResponseHeader;

/** Sends one prebuilt Produce request over and over, with {@code acks=all} and no idempotence. */
public final class PipelinedProducer {
  /** As the Java producer has. */
  public static final int MAX_IN_FLIGHT = 5;

  private static final short VERSION = 12;
  private static final int TIMEOUT_MS = 30_000;

  /** The broker responded with an error code. */
  static final class RefusedException extends IOException {
    private static final long serialVersionUID = 1;

    RefusedException(Errors error) {
      super("the broker refused a request: " + error);
    }
  }

  private PipelinedProducer() {}

  /** Writes at least this many records evenly into the partitions, and returns their number. */
  public static long fill(
      Endpoint broker, String topic, int partitions, int recordBytes, int batchBytes, long records)
      throws IOException {
    byte[] value = new byte[recordBytes];
    for (int i = 0; i < value.length; i++) {
      value[i] = (byte) ('A' + i % 26);
    }
    SimpleRecord[] batch = new SimpleRecord[Math.max(1, batchBytes / (recordBytes + 10))];
    Arrays.fill(batch, new SimpleRecord(System.currentTimeMillis(), value));
    long requests = Math.ceilDiv(records, (long) batch.length * partitions);
    try (RawConnection connection = new RawConnection(broker)) {
      MemoryRecords built = MemoryRecords.withRecords(Compression.NONE, batch);
      repeat(connection, frame(topic, partitions, built), requests);
    }
    return requests * batch.length * partitions;
  }

  /** Sends a request this many times, and waits for every response. */
  public static void repeat(RawConnection connection, ByteBuffer frame, long requests)
      throws IOException {
    for (long sent = 0, acknowledged = 0; acknowledged < requests; acknowledged++) {
      for (; sent < Math.min(requests, acknowledged + MAX_IN_FLIGHT); sent++) {
        connection.send(frame);
      }
      check(connection.receive());
    }
  }

  /** Fails unless a response acknowledges all batches. */
  public static void check(ByteBuffer response) throws IOException {
    ResponseHeader.parse(response, ApiKeys.PRODUCE.responseHeaderVersion(VERSION));
    ProduceResponseData data = new ProduceResponseData(new ByteBufferAccessor(response), VERSION);
    RawConnection.requireNoPause(data.throttleTimeMs());
    for (var topic : data.responses()) {
      for (var partition : topic.partitionResponses()) {
        if (partition.errorCode() != 0) {
          throw new RefusedException(Errors.forCode(partition.errorCode()));
        }
      }
    }
  }

  /** A request with the same batch for each of a topic's first partitions. */
  public static ByteBuffer frame(String topic, int partitions, MemoryRecords batch) {
    var data = new ProduceRequestData.TopicProduceData().setName(topic);
    for (int i = 0; i < partitions; i++) {
      data.partitionData().add(new PartitionProduceData().setIndex(i).setRecords(batch));
    }
    var request = new ProduceRequestData().setAcks((short) -1).setTimeoutMs(TIMEOUT_MS);
    request.topicData().add(data);
    return RawConnection.frame(ApiKeys.PRODUCE, VERSION, request);
  }
}
