package io.barnabas.transactions.state;

import io.barnabas.coordinator.Bytes;
import io.barnabas.coordinator.CoordinatorRecord;
import io.barnabas.coordinator.FieldReader;
import io.barnabas.coordinator.FieldWriter;
import io.barnabas.coordinator.Producer;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.TopicPartition;

/**
 * Transactional ids as records, in Kafka's formats TransactionLogKey and TransactionLogValue.
 *
 * <p>Versions 0 and 1 of the value are read, and 1 is written. The epoch that the client had before
 * is in a tagged field that Kafka reads past. Without it, a client whose request got its response
 * just before the coordinator moved would be fenced when it repeats the request.
 */
final class TransactionRecords {
  private static final int KEY_VERSION = 0;
  private static final int VERSION = 1;
  private static final int FIRST_COMPACT = 1;

  private static final int FORMER_ID_TAG = 0;
  private static final int NEXT_ID_TAG = 1;
  private static final int VERSION_TAG = 2;
  private static final int FORMER_EPOCH_TAG = 10_000;

  private TransactionRecords() {}

  private static Bytes key(String id) {
    return new FieldWriter().int16(KEY_VERSION).string(id).written();
  }

  /** The record that deletes a transactional id. */
  static CoordinatorRecord tombstone(String id) {
    return new CoordinatorRecord(key(id), Optional.empty());
  }

  static CoordinatorRecord of(Transaction transaction) {
    FieldWriter value =
        new FieldWriter()
            .int16(VERSION)
            .int64(transaction.producer().id())
            .int16(transaction.producer().epoch())
            .int32(transaction.timeoutMs())
            .int8(transaction.status().number());
    if (transaction.status() == TransactionStatus.EMPTY) {
      value.varint(0);
    } else {
      write(value, transaction.partitions());
    }
    value.int64(transaction.changedMs()).int64(transaction.startedMs());
    writeTagged(value, transaction);
    return new CoordinatorRecord(key(transaction.id()), Optional.of(value.written()));
  }

  private static void write(FieldWriter value, TransactionPartitions partitions) {
    var byTopic = partitions.byTopic();
    value.compactCount(byTopic.size());
    byTopic.forEach((topic, numbers) -> {
      value.compactString(topic).compactCount(numbers.size());
      numbers.forEach(value::int32);
      value.varint(0);
    });
  }

  private static void writeTagged(FieldWriter value, Transaction transaction) {
    Optional<Producer> former = transaction.former();
    boolean hasNext = transaction.nextProducerId() != Transaction.NO_ID;
    boolean hasVersion = transaction.version() != 0;
    value.varint((former.isPresent() ? 2 : 0) + (hasNext ? 1 : 0) + (hasVersion ? 1 : 0));
    former.ifPresent(before -> value.varint(FORMER_ID_TAG).varint(Long.BYTES).int64(before.id()));
    if (hasNext) {
      value.varint(NEXT_ID_TAG).varint(Long.BYTES).int64(transaction.nextProducerId());
    }
    if (hasVersion) {
      value.varint(VERSION_TAG).varint(Short.BYTES).int16(transaction.version());
    }
    former.ifPresent(
        before -> value.varint(FORMER_EPOCH_TAG).varint(Short.BYTES).int16(before.epoch()));
  }

  /** The transactional id that a record is about; empty if this release does not know the key. */
  static Optional<String> id(Bytes key) {
    ByteBuffer bytes = ByteBuffer.wrap(key.array());
    return bytes.getShort() == KEY_VERSION
        ? Optional.of(new FieldReader(bytes, KEY_VERSION, FIRST_COMPACT).string())
        : Optional.empty();
  }

  /** Reads a record's value; empty if this release does not know its version. */
  static Optional<Transaction> decode(String id, Bytes value) {
    ByteBuffer bytes = ByteBuffer.wrap(value.array());
    int version = bytes.getShort();
    if (version < 0 || version > VERSION) {
      return Optional.empty();
    }
    FieldReader in = new FieldReader(bytes, version, FIRST_COMPACT);
    Producer producer = new Producer(in.int64(), in.int16());
    int timeoutMs = in.int32();
    TransactionStatus status = TransactionStatus.of(in.int8());
    TransactionPartitions partitions = readPartitions(in);
    long changedMs = in.int64();
    long startedMs = in.int64();
    Tagged tagged = new Tagged();
    in.tagged(tagged);
    return Optional.of(
        new Transaction(
            id,
            producer,
            tagged.former(),
            tagged.nextId,
            timeoutMs,
            status,
            partitions,
            startedMs,
            changedMs,
            tagged.version));
  }

  private static TransactionPartitions readPartitions(FieldReader in) {
    List<TopicPartition> partitions = new ArrayList<>();
    int topics = in.nullableArrayLength();
    for (int i = 0; i < topics; i++) {
      String topic = in.string();
      int numbers = in.count();
      for (int j = 0; j < numbers; j++) {
        partitions.add(new TopicPartition(topic, in.int32()));
      }
      in.skipTagged();
    }
    return TransactionPartitions.of(partitions);
  }

  /** The values of the tagged fields, each with its default. */
  private static final class Tagged implements FieldReader.Tagged {
    private static final short NO_EPOCH = -1;

    private long formerId = Transaction.NO_ID;
    private short formerEpoch = NO_EPOCH;
    private long nextId = Transaction.NO_ID;
    private short version;

    @Override
    public void field(int tag, ByteBuffer value) {
      switch (tag) {
        case FORMER_ID_TAG -> formerId = value.getLong();
        case NEXT_ID_TAG -> nextId = value.getLong();
        case VERSION_TAG -> version = value.getShort();
        case FORMER_EPOCH_TAG -> formerEpoch = value.getShort();
        default -> {}
      }
    }

    /**
     * Returns the client's previous producer ID and epoch, or empty if no epoch was stored, as in
     * Kafka's records.
     */
    Optional<Producer> former() {
      return formerEpoch == NO_EPOCH
          ? Optional.empty()
          : Optional.of(new Producer(formerId, formerEpoch));
    }
  }
}
