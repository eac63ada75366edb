package io.barnabas.bench.client;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.requests.ResponseHeader;
import org.jspecify.annotations.Nullable;

/**
 * Sends prepared Produce requests over and over on one connection, several in flight, so that the
 * client costs next to nothing and the broker sets the rate.
 */
public final class PipelinedProducer {
  public static final short VERSION = 12;
  private static final int TIMEOUT_MS = 30_000;

  /** What to send. */
  public record Load(
      String topic, int partitions, int recordBytes, int batchBytes, short acks, int inFlight) {
    int recordsPerBatch() {
      return Math.max(1, batchBytes / (recordBytes + 10));
    }

    public long recordsPerRequest() {
      return (long) recordsPerBatch() * partitions;
    }
  }

  /** Prepared requests of the same size as a load's, which are sent in turn. */
  public record Requests(Load load, List<ByteBuffer> frames) {
    public static Requests of(Load load) {
      return new Requests(
          load, List.of(RawConnection.frame(ApiKeys.PRODUCE, VERSION, request(load))));
    }
  }

  /** What came of it. */
  public record Outcome(long records, long valueBytes, double seconds) {
    public double recordsPerSecond() {
      return records / seconds;
    }
  }

  /** The broker responded with an error code. */
  public static final class RefusedException extends IOException {
    private static final long serialVersionUID = 1;

    private final Errors error;

    public RefusedException(Errors error) {
      super("the broker refused a request: " + error);
      this.error = error;
    }

    public Errors error() {
      return error;
    }
  }

  private PipelinedProducer() {}

  /**
   * Sends records until there are so many or the time is over, and waits for every response.
   *
   * @param limitSeconds when to stop early
   */
  public static Outcome run(Endpoint broker, Load load, long records, int limitSeconds)
      throws IOException {
    try (RawConnection connection = new RawConnection(broker)) {
      return run(connection, load, records, limitSeconds);
    }
  }

  /** The same on a connection that stays open. */
  public static Outcome run(RawConnection connection, Load load, long records, int limitSeconds)
      throws IOException {
    return run(connection, Requests.of(load), records, limitSeconds);
  }

  /** The same with several requests. */
  public static Outcome run(
      RawConnection connection, Requests prepared, long records, int limitSeconds)
      throws IOException {
    Load load = prepared.load();
    long requests =
        Math.max(1, (records + load.recordsPerRequest() - 1) / load.recordsPerRequest());
    AtomicLong expected = new AtomicLong(requests);
    Semaphore inFlight = new Semaphore(load.inFlight());
    AtomicReference<@Nullable Throwable> failure = new AtomicReference<>();
    long startNanos = System.nanoTime();
    Thread reader =
        Thread.ofPlatform().start(() -> readResponses(connection, expected, inFlight, failure));
    for (long sent = 0; sent < expected.get() && failure.get() == null; sent++) {
      inFlight.acquireUninterruptibly();
      if (System.nanoTime() - startNanos > limitSeconds * 1_000_000_000L) {
        // Said before the last request goes out, so that the reader cannot wait for one more.
        expected.set(sent + 1);
      }
      connection.send(prepared.frames().get((int) (sent % prepared.frames().size())));
    }
    join(reader);
    Throwable failed = failure.get();
    if (failed instanceof RefusedException refused) {
      throw refused;
    }
    if (failed != null) {
      throw new IOException("the connection failed", failed);
    }
    double seconds = (System.nanoTime() - startNanos) / 1e9;
    long sentRecords = expected.get() * load.recordsPerRequest();
    return new Outcome(sentRecords, sentRecords * load.recordBytes(), seconds);
  }

  private static void readResponses(
      RawConnection connection,
      AtomicLong expected,
      Semaphore inFlight,
      AtomicReference<@Nullable Throwable> failure) {
    try {
      for (long i = 0; i < expected.get(); i++) {
        check(connection.receive());
        inFlight.release();
      }
    } catch (IOException | RuntimeException e) {
      failure.set(e);
      inFlight.release();
    }
  }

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

  private static void join(Thread thread) throws IOException {
    try {
      thread.join();
    } catch (InterruptedException e) {
      throw new IOException(e);
    }
  }

  public static ProduceRequestData request(Load load) {
    var topics = new ProduceRequestData.TopicProduceDataCollection();
    topics.add(topicData(load));
    return new ProduceRequestData()
        .setAcks(load.acks())
        .setTimeoutMs(TIMEOUT_MS)
        .setTopicData(topics);
  }

  /** A batch for each partition. */
  public static ProduceRequestData.TopicProduceData topicData(Load load) {
    byte[] value = new byte[load.recordBytes()];
    for (int i = 0; i < value.length; i++) {
      value[i] = (byte) ('A' + i % 26);
    }
    SimpleRecord[] records = new SimpleRecord[load.recordsPerBatch()];
    long nowMs = System.currentTimeMillis();
    for (int i = 0; i < records.length; i++) {
      records[i] = new SimpleRecord(nowMs, value);
    }
    var topic = new ProduceRequestData.TopicProduceData().setName(load.topic());
    for (int p = 0; p < load.partitions(); p++) {
      topic
          .partitionData()
          .add(
              new ProduceRequestData.PartitionProduceData()
                  .setIndex(p)
                  .setRecords(MemoryRecords.withRecords(Compression.NONE, records)));
    }
    return topic;
  }
}
