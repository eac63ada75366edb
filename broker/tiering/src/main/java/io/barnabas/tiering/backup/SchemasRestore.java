package io.barnabas.tiering.backup;

import io.barnabas.coordinator.Bytes;
import io.barnabas.metadata.Features;
import io.barnabas.metadata.ReleaseLevels;
import io.barnabas.metadata.settings.RestoredSchemas;
import io.barnabas.tiering.state.TieringNode;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.errors.InvalidTimestampException;
import org.apache.kafka.common.errors.RecordBatchTooLargeException;
import org.apache.kafka.common.errors.RecordTooLargeException;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.record.internal.SimpleRecord;

/**
 * The part of a {@link Restore} that brings {@code _schemas} back. A repetition may produce records
 * twice, which leaves a registry in the same state.
 */
final class SchemasRestore {
  /**
   * The number of schema IDs that the restored registry skips. It is more than a cluster uses
   * between two backups, even if it has skipped 10,000 after the promotion of a mirror.
   */
  private static final int SKIPPED_IDS = 20_000;

  private final TieringNode node;
  private final RestoreTarget target;
  private final Optional<SchemasBackup> backup;

  /**
   * The total number of schema IDs to skip. It includes those skipped by the source's own restore,
   * after which the source may have begun to assign IDs.
   */
  private final int skippedIds;

  private int producedBatches;
  private long endOffset;

  SchemasRestore(
      TieringNode node,
      RestoreTarget target,
      MetadataBackup metadata,
      Optional<SchemasBackup> backup) {
    this.node = node;
    this.target = target;
    this.backup = backup;
    skippedIds =
        SKIPPED_IDS
            + RestoredSchemas.of(metadata.image()).map(RestoredSchemas::skippedIds).orElse(0);
  }

  Optional<SchemasBackup> backup() {
    return backup;
  }

  /** Whether this class, and no other part of the restore, creates a topic of this name. */
  boolean restores(String topic) {
    return backup.isPresent() && topic.equals(SchemasBackup.TOPIC);
  }

  /**
   * Checks before anything is restored that this cluster can take the schemas: its feature level
   * suffices, and it has no other {@code _schemas}.
   *
   * @throws InvalidRequestException with a sentence for the operator
   */
  void checkCluster() {
    if (backup.isEmpty()) {
      return;
    }
    if (!ReleaseLevels.hasBucketFacts(node.image())) {
      throw new InvalidRequestException(
          "A restore of schemas needs level %s of %s. Finalize the upgrade first."
              .formatted(ReleaseLevels.BUCKET_FACTS, Features.RELEASE));
    }
    Uuid id = backup.get().topicId();
    if (!node.image().topicIds().getOrDefault(SchemasBackup.TOPIC, id).equals(id)
        || node.image().mirrors().usedIds().contains(id)) {
      throw Restore.clusterNotEmptyError(SchemasBackup.TOPIC);
    }
  }

  /**
   * Makes the registry skip a range of schema IDs, because the source may have registered schemas
   * that no backup has.
   */
  void skipIds() throws IOException {
    target.commitMetadata(image ->
        ReleaseLevels.hasBucketFacts(image)
            ? new RestoredSchemas(endOffset, skippedIds).records()
            : List.of());
  }

  /**
   * Produces the backup's remaining records to {@code _schemas}, which must exist. Returns the
   * reason if they are refused permanently.
   */
  Optional<String> produce() throws IOException {
    List<Bytes> batches = backup.orElseThrow().batches();
    for (; producedBatches < batches.size(); producedBatches++) {
      ByteBuffer batch = ByteBuffer.wrap(batches.get(producedBatches).array().clone());
      try {
        produceWithinLimits(MemoryRecords.readableRecords(batch));
      } catch (ApiException e) {
        return Optional.of(String.valueOf(e.getMessage()));
      }
    }
    skipIds();
    return Optional.empty();
  }

  /**
   * Produces a batch, and adapts it if the topic's limits refuse it. The source accepted these
   * records, but at another time and in smaller batches. A registry needs only their keys, their
   * values and their order, so the timestamps can be dropped and the batch can be split.
   */
  private void produceWithinLimits(MemoryRecords batch) throws IOException {
    try {
      endOffset = target.produce(SchemasBackup.TOPIC, batch);
    } catch (InvalidTimestampException e) {
      if (batch.firstBatch().maxTimestamp() == RecordBatch.NO_TIMESTAMP) {
        throw e;
      }
      produceWithinLimits(
          SchemasBackup.batchOf(
              recordsOf(batch).stream().map(SchemasRestore::withoutTimestamp).toList()));
    } catch (RecordTooLargeException | RecordBatchTooLargeException e) {
      List<SimpleRecord> records = recordsOf(batch);
      if (records.size() == 1) {
        throw e;
      }
      int half = records.size() / 2;
      produceWithinLimits(SchemasBackup.batchOf(records.subList(0, half)));
      produceWithinLimits(SchemasBackup.batchOf(records.subList(half, records.size())));
    }
  }

  private static List<SimpleRecord> recordsOf(MemoryRecords batch) {
    List<SimpleRecord> records = new ArrayList<>();
    batch.records().forEach(record -> records.add(new SimpleRecord(record)));
    return records;
  }

  private static SimpleRecord withoutTimestamp(SimpleRecord record) {
    return new SimpleRecord(
        RecordBatch.NO_TIMESTAMP, record.key(), record.value(), record.headers());
  }
}
