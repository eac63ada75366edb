package io.barnabas.bench.traffic;

import io.barnabas.bench.client.Deadline;
import io.barnabas.bench.client.Endpoint;
import io.barnabas.bench.client.PipelinedProducer;
import io.barnabas.bench.client.RawConnection;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.function.LongConsumer;
import java.util.zip.CRC32C;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.message.InitProducerIdResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.utils.internals.ByteUtils;

/**
 * Clients that cost less than the broker. A producer changes only the headers of prebuilt batches,
 * and a consumer reads only those headers. One broker must lead all partitions.
 */
public final class RawClients implements Clients {
  /** The Java producer's largest request has this many default batches. */
  private static final int MAX_BATCHES = 64;

  /** A producer remembers the due times of more bursts than consumers may lag behind. */
  private static final int REMEMBERED_BURSTS = 1 << 14;

  private static final int CRC_AT = 17;
  private static final int ATTRIBUTES_AT = 21;
  private static final int BASE_TIMESTAMP_AT = 27;
  private static final int MAX_TIMESTAMP_AT = 35;
  private static final int PRODUCER_ID_AT = 43;
  private static final int SEQUENCE_AT = 53;

  /** A request ends with the empty tagged fields of its topic and of itself. */
  private static final int TRAILER_BYTES = 2;

  private final Endpoint broker;
  private final String topic;
  private final Shape shape;
  private final Map<Long, RawSender> senders = new ConcurrentHashMap<>();

  public RawClients(Endpoint broker, String topic, Shape shape) {
    this.broker = broker;
    this.topic = topic;
    this.shape = shape;
  }

  @Override
  public Sender sender(int number, LongConsumer acknowledged)
      throws IOException, InterruptedException {
    RawConnection connection = new RawConnection(broker);
    var request = new InitProducerIdRequestData().setTransactionalId(null);
    for (Deadline deadline = Deadline.fromNow(); ; ) {
      var response =
          connection.call(ApiKeys.INIT_PRODUCER_ID, 4, request, InitProducerIdResponseData.class);
      if (response.errorCode() == Errors.NONE.code()) {
        RawSender sender = new RawSender(connection, number, response);
        senders.put(response.producerId(), sender);
        return sender;
      }
      deadline.pause("no producer ID: " + Errors.forCode(response.errorCode()));
    }
  }

  @Override
  public Receiver receiver(List<Integer> partitions, Arrivals arrivals) throws IOException {
    return new RawReader(
        broker,
        topic,
        partitions,
        (partition, batch) -> {
          RawSender sender = Objects.requireNonNull(senders.get(batch.getLong(PRODUCER_ID_AT)));
          arrivals.add(
              shape.recordsPerBatch(), sender.dueNanos(partition, batch.getInt(SEQUENCE_AT)));
        });
  }

  /**
   * Takes the partitions in turn, so a batch's partition and sequence number identify its burst.
   * Consumers find the exact due time by them, because a timestamp has only milliseconds.
   */
  private final class RawSender implements Sender {
    private final AtomicLongArray dueNanos = new AtomicLongArray(REMEMBERED_BURSTS);
    private final CRC32C checksum = new CRC32C();
    private final int slots = Math.min(MAX_BATCHES, shape.partitions());
    private final RawConnection connection;
    private final int firstPartition;
    private final int batchBytes;

    /** The longest request. It ends with its slots, and a shorter request is a prefix of it. */
    private final ByteBuffer frame;

    /** A slot has a partition's number, the length of its batch, the batch, and no tagged field. */
    private final int slotBytes;

    private final int firstSlotAt;
    private long batches;
    private int filledSlots;
    private int inFlight;

    RawSender(RawConnection connection, int number, InitProducerIdResponseData id) {
      this.connection = connection;
      firstPartition = number * shape.partitions() / shape.producers();
      Random random = new Random(number);
      SimpleRecord[] records = new SimpleRecord[shape.recordsPerBatch()];
      Arrays.setAll(
          records,
          _ ->
              new SimpleRecord(
                  0,
                  shape.has(Shape.Trait.KEYS) ? Shape.letters(random, Long.BYTES) : null,
                  Shape.letters(random, Shape.RECORD_BYTES)));
      Compression codec =
          shape.has(Shape.Trait.ZSTD) ? Compression.zstd().build() : Compression.NONE;
      MemoryRecords batch =
          MemoryRecords.withIdempotentRecords(
              codec, id.producerId(), id.producerEpoch(), 0, records);
      frame = PipelinedProducer.frame(topic, slots, batch);
      batchBytes = batch.sizeInBytes();
      slotBytes = Integer.BYTES + ByteUtils.sizeOfUnsignedVarint(batchBytes + 1) + batchBytes + 1;
      firstSlotAt = frame.limit() - TRAILER_BYTES - slots * slotBytes;
    }

    @Override
    public void add(long due) throws IOException {
      dueNanos.set(burstOf(batches), due);
      long dueMs = System.currentTimeMillis() - (System.nanoTime() - due) / 1_000_000;
      for (int i = 0; i < shape.batchesPerBurst(); i++, batches++) {
        int at = firstSlotAt + filledSlots * slotBytes;
        frame.putInt(at, (int) ((firstPartition + batches) % shape.partitions()));
        ByteBuffer batch = frame.slice(at + slotBytes - 1 - batchBytes, batchBytes);
        batch.putLong(BASE_TIMESTAMP_AT, dueMs).putLong(MAX_TIMESTAMP_AT, dueMs);
        batch.putInt(SEQUENCE_AT, (int) (batches / shape.partitions()) * shape.recordsPerBatch());
        checksum.reset();
        checksum.update(batch.position(ATTRIBUTES_AT));
        batch.putInt(CRC_AT, (int) checksum.getValue());
        if (++filledSlots == slots) {
          send();
        }
      }
    }

    long dueNanos(int partition, int sequence) {
      long rounds = sequence / shape.recordsPerBatch();
      int turn = Math.floorMod(partition - firstPartition, shape.partitions());
      return dueNanos.get(burstOf(rounds * shape.partitions() + turn));
    }

    private int burstOf(long batch) {
      return (int) (batch / shape.batchesPerBurst() % REMEMBERED_BURSTS);
    }

    @Override
    public void send() throws IOException {
      if (filledSlots > 0) {
        readResponsesDownTo(PipelinedProducer.MAX_IN_FLIGHT - 1);
        int end = firstSlotAt + filledSlots * slotBytes;
        frame.put(firstSlotAt - 1, (byte) (filledSlots + 1)).putShort(end, (short) 0);
        frame.putInt(0, end + TRAILER_BYTES - Integer.BYTES);
        connection.send(frame.slice(0, end + TRAILER_BYTES));
        filledSlots = 0;
        inFlight++;
      }
    }

    @Override
    public void awaitAcknowledged() throws IOException {
      readResponsesDownTo(0);
    }

    private void readResponsesDownTo(int requests) throws IOException {
      for (; inFlight > requests; inFlight--) {
        PipelinedProducer.check(connection.receive());
      }
    }

    @Override
    public void close() throws IOException {
      connection.close();
    }
  }
}
