package io.barnabas.tiering.backup;

import io.barnabas.coordinator.Bytes;
import io.barnabas.coordinator.FieldReader;
import io.barnabas.coordinator.FieldWriter;
import io.barnabas.log.PartitionLog;
import io.barnabas.log.segment.LogSlice;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.PartitionImage;
import io.barnabas.metadata.RemoteSegmentsTopic;
import io.barnabas.metadata.TopicImage;
import io.barnabas.metadata.settings.SchemasProtection;
import io.barnabas.world.RegionStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.common.utils.internals.BufferSupplier;
import org.apache.kafka.common.utils.internals.CloseableIterator;

/**
 * A copy of {@code _schemas}. Tiered records cannot be decoded without their schemas, and a
 * compacted topic is never tiered. The records are not interpreted, so those of any registry come
 * back.
 *
 * @param settings the topic's own
 * @param batches all records in their order, in compressed batches that can be produced
 */
record SchemasBackup(
    Uuid topicId,
    int leaderEpoch,
    int replicationFactor,
    Map<String, String> settings,
    List<Bytes> batches) {
  static final String TOPIC = SchemasProtection.TOPIC;

  /**
   * The size of the records that are joined into one batch, well below the largest batch that a
   * topic accepts by default.
   */
  private static final int BATCH_BYTES = 256 << 10;

  /**
   * Returns the topic {@code _schemas} if it is to be backed up: it exists, is not tiered, and has
   * one partition, as a registry requires.
   */
  static Optional<TopicImage> topicIn(ClusterImage image) {
    return image
        .topicByName(TOPIC)
        .filter(topic -> topic.partitions().size() == 1)
        .filter(topic -> RemoteSegmentsTopic.generation(image, topic.id()).isEmpty());
  }

  /**
   * Returns the name of the backup of {@code _schemas}. It includes the topic ID, because a
   * re-created topic begins with a low leader epoch and must not compete with older backups.
   */
  static String nameOf(TopicImage topic) {
    return Backups.SCHEMAS + topic.id();
  }

  /** Encodes the leader's records below an offset. Reads the disk. */
  static byte[] encode(ClusterImage image, PartitionLog log, long endOffset) throws IOException {
    PartitionImage state = image.partition(log.id().topicId(), 0).orElseThrow();
    Map<String, String> settings =
        new TreeMap<>(image.configsOf(new ConfigResource(ConfigResource.Type.TOPIC, TOPIC)));
    settings.keySet().removeIf(MetadataBackup::namesBrokers);
    FieldWriter out =
        new FieldWriter()
            .uuid(log.id().topicId())
            .int32(state.leaderEpoch())
            .int32(state.replicas().size() - state.removingReplicas().size())
            .compactCount(settings.size());
    settings.forEach((name, value) -> out.compactString(name).compactString(value));
    Batches batches = new Batches(out);
    for (long offset = log.view().logStartOffset(); offset < endOffset; ) {
      offset = batches.addFrom(offset, read(log, offset, endOffset));
    }
    batches.flush();
    return out.written().array();
  }

  private static MemoryRecords read(PartitionLog log, long offset, long endOffset)
      throws IOException {
    try (LogSlice slice = log.read(offset, endOffset, BATCH_BYTES, true);
        InputStream in = new RegionStream(slice.regions())) {
      if (slice.sizeBytes() == 0) {
        throw new IOException("%s has no batch at offset %s".formatted(TOPIC, offset));
      }
      return MemoryRecords.readableRecords(ByteBuffer.wrap(in.readNBytes(slice.sizeBytes())));
    } catch (KafkaException e) {
      throw new IOException("%s cannot be read: %s".formatted(TOPIC, e.getMessage()), e);
    }
  }

  static MemoryRecords batchOf(List<SimpleRecord> records) {
    return MemoryRecords.withRecords(
        Compression.gzip().build(), records.toArray(SimpleRecord[]::new));
  }

  /** Joins a registry's many small batches, so that a restore takes few requests. */
  private static final class Batches {
    private final FieldWriter out;
    private final List<SimpleRecord> pending = new ArrayList<>();
    private long pendingBytes;
    private long writtenBytes;

    Batches(FieldWriter out) {
      this.out = out;
    }

    /**
     * Adds the records with keys from an offset on to the backup, and returns the offset after the
     * last batch read.
     */
    long addFrom(long offset, MemoryRecords records) throws IOException {
      long nextOffset = offset;
      for (RecordBatch batch : records.batches()) {
        if (!batch.isValid()) {
          throw new IOException("%s is corrupt at offset %s".formatted(TOPIC, nextOffset));
        }
        try (CloseableIterator<Record> all = batch.streamingIterator(BufferSupplier.NO_CACHING)) {
          while (!batch.isControlBatch() && all.hasNext()) {
            Record record = all.next();
            if (record.offset() >= offset && record.hasKey()) {
              add(record);
            }
          }
        }
        nextOffset = batch.nextOffset();
      }
      return nextOffset;
    }

    private void add(Record record) throws IOException {
      if (pendingBytes + record.sizeInBytes() > BATCH_BYTES) {
        flush();
      }
      pending.add(new SimpleRecord(record));
      pendingBytes += record.sizeInBytes();
    }

    void flush() throws IOException {
      if (pending.isEmpty()) {
        return;
      }
      MemoryRecords batch = batchOf(pending);
      writtenBytes += batch.sizeInBytes();
      if (writtenBytes > Backups.maxBytes() / 2) {
        throw new IOException(
            "%s is too large for a backup. Give the brokers a larger heap".formatted(TOPIC));
      }
      out.compactBytes(Bytes.of(Utils.toArray(batch.buffer())));
      pending.clear();
      pendingBytes = 0;
    }
  }

  /** The backup of a cluster's latest {@code _schemas}, if it has one. */
  static Optional<SchemasBackup> read(Backups backups, String namespace) throws IOException {
    Optional<String> key =
        backups.newestKeys(namespace, Backups.SCHEMAS).stream()
            .max(Comparator.comparingLong(Backups::timeMs));
    return key.isEmpty() ? Optional.empty() : Optional.of(decode(backups.read(key.get())));
  }

  private static SchemasBackup decode(byte[] backup) {
    ByteBuffer bytes = ByteBuffer.wrap(backup);
    FieldReader in = new FieldReader(bytes, 0, 0);
    Uuid topicId = in.uuid();
    int leaderEpoch = in.int32();
    int replicationFactor = in.int32();
    Map<String, String> settings = new TreeMap<>();
    for (int left = in.count(); left > 0; left--) {
      settings.put(in.string(), in.string());
    }
    List<Bytes> batches = new ArrayList<>();
    while (bytes.hasRemaining()) {
      batches.add(in.bytes());
    }
    return new SchemasBackup(topicId, leaderEpoch, replicationFactor, settings, batches);
  }
}
