package io.barnabas.schemas.topic;

import io.barnabas.schemas.state.Registry;
import io.barnabas.schemas.state.SchemaRecord;
import io.barnabas.schemas.state.UnsupportedRecord;
import io.barnabas.world.Printable;
import io.barnabas.world.RareLog;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.common.utils.internals.BufferSupplier;
import org.apache.kafka.common.utils.internals.CloseableIterator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reads {@code _schemas} into snapshots. For one platform thread. */
final class TopicReplay {
  private static final Logger LOG = LoggerFactory.getLogger(TopicReplay.class);

  /**
   * Records with a larger value are skipped. No registry writes such records, but a small
   * compressed batch could expand to one.
   */
  private static final int MAX_VALUE_BYTES = 16 << 20;

  private static final int MAX_KEY_BYTES = 64 << 10;

  /** The maximum number of unsupported records that are logged per minute. */
  private static final int MAX_LOGGED_RECORDS = 20;

  private final RegistryNode node;
  private final TopicClient client;
  private final long maxHeapBytes;
  private final RareLog unsupportedLog;

  /**
   * The state after the records read so far. It is updated after each record, so that progress
   * survives a failure.
   */
  private Snapshot state = Snapshot.NO_TOPIC;

  private long fetchedNanos;

  TopicReplay(RegistryNode node, TopicClient client, long maxHeapBytes) {
    this.node = node;
    this.client = client;
    this.maxHeapBytes = maxHeapBytes;
    unsupportedLog =
        new RareLog(node.world().clock(), TimeUnit.MINUTES.toNanos(1), MAX_LOGGED_RECORDS);
  }

  /** What has been read so far. It may lack records that an earlier snapshot had. */
  Snapshot state() {
    return state;
  }

  /** Reads the next records. Returns whether the state has reached the high watermark. */
  boolean advance() {
    Optional<SchemasTopic> found = SchemasTopic.in(node.image());
    if (found.isEmpty()) {
      state = new Snapshot(Uuid.ZERO_UUID, -1, 0, -1, 0, afterDeletion(), 0);
      return true;
    }
    SchemasTopic topic = found.get();
    if (!topic.id().equals(state.topicId())) {
      restartFromLogStart(topic, afterDeletion());
    }
    TopicClient.Fetched fetched = client.fetch(topic, state);
    if (fetched.hasDiverged()
        || (fetched.highWatermark() > state.offset() && mayHaveMissedTombstones())) {
      LOG.info(
          "The schema registry reads {} again, because records that it knew are gone",
          SchemasTopic.NAME);
      restartFromLogStart(topic, state.registry().forReload());
      return false;
    }
    long before = state.offset();
    for (RecordBatch batch : fetched.records().batches()) {
      replay(batch);
    }
    fetchedNanos = node.nanoTime();
    state =
        new Snapshot(
            topic.id(),
            topic.leaderEpoch(),
            state.offset(),
            state.batchEpoch(),
            state.recordEpoch(),
            state.registry(),
            state.skippedRecords());
    if (state.offset() == before && before < fetched.highWatermark()) {
      throw TopicClient.unavailable("its leader sends no records at offset " + before);
    }
    return state.offset() >= fetched.highWatermark();
  }

  /**
   * Returns an empty registry for use after {@code _schemas} was deleted, and warns if schemas were
   * lost. It keeps the highest ID, because records in other topics still have the old IDs.
   */
  private Registry afterDeletion() {
    int schemas = state.registry().index().ids().size();
    if (schemas > 0) {
      LOG.warn(
          "The topic {} was deleted with {} schemas. Import them again with their IDs, or records"
              + " that have those IDs cannot be read",
          SchemasTopic.NAME,
          schemas);
    }
    return state.registry().forReload();
  }

  private void restartFromLogStart(SchemasTopic topic, Registry empty) {
    state =
        new Snapshot(topic.id(), topic.leaderEpoch(), client.startOffset(topic), -1, 0, empty, 0);
    fetchedNanos = node.nanoTime();
  }

  /**
   * Returns whether the last fetch is longer ago than delete.retention.ms, so that compaction may
   * have removed tombstones that this node has not read.
   */
  private boolean mayHaveMissedTombstones() {
    long silentNanos = node.nanoTime() - fetchedNanos;
    return silentNanos > 2 * TopicFollower.POLL_NANOS
        && TimeUnit.NANOSECONDS.toMillis(silentNanos)
            > Long.parseLong(node.topicSetting("delete.retention.ms"));
  }

  private void replay(RecordBatch batch) {
    batch.ensureValid();
    if (!batch.isControlBatch()) {
      try (CloseableIterator<Record> records = batch.streamingIterator(BufferSupplier.NO_CACHING)) {
        while (records.hasNext()) {
          Record record = records.next();
          if (record.offset() >= state.offset()) {
            replay(record, Math.max(0, batch.partitionLeaderEpoch()));
          }
        }
      }
    }
    long next = Math.max(state.offset(), batch.nextOffset());
    state =
        new Snapshot(
            state.topicId(),
            state.leaderEpoch(),
            next,
            batch.partitionLeaderEpoch(),
            state.recordEpoch(),
            state.registry(),
            state.skippedRecords());
  }

  private void replay(Record record, int epoch) {
    if (state.registry().heapBytes() > maxHeapBytes) {
      throw TopicClient.unavailable(
          "its schemas need more than %s MiB, so give this node a larger heap"
              .formatted(maxHeapBytes >> 20));
    }
    List<UnsupportedRecord> unsupported = new ArrayList<>();
    Registry after = replay(state.registry(), record, unsupported::add);
    unsupported.forEach(this::log);
    long skippedRecords =
        state.skippedRecords() + unsupported.stream().filter(UnsupportedRecord::isSkipped).count();
    // The batch's epoch is recorded only at the end of the batch. Until then, fetches send no epoch
    // for the divergence check.
    state =
        new Snapshot(
            state.topicId(),
            state.leaderEpoch(),
            record.offset() + 1,
            -1,
            epoch,
            after,
            skippedRecords);
  }

  private static Registry replay(
      Registry before, Record record, Consumer<UnsupportedRecord> onUnsupported) {
    String key =
        record.hasKey() && record.keySize() <= MAX_KEY_BYTES ? Utils.utf8(record.key()) : "";
    if (record.valueSize() > MAX_VALUE_BYTES) {
      String reason = "Its value has more than %s MiB.".formatted(MAX_VALUE_BYTES >> 20);
      return before.skipRecord(key, record.offset(), reason, onUnsupported);
    }
    Optional<String> value = Optional.ofNullable(record.value()).map(Utils::utf8);
    return before.replay(new SchemaRecord(key, value), record.offset(), onUnsupported);
  }

  private void log(UnsupportedRecord record) {
    if (unsupportedLog.isDue(record.key())) {
      LOG.warn(
          "The schema registry {} the record at offset {} of {}, with the key {}. {}",
          record.isSkipped() ? "skips" : "does not support all of",
          record.offset(),
          SchemasTopic.NAME,
          Printable.line(record.key(), 200),
          Printable.line(record.reason()));
    }
  }
}
