package io.barnabas.tiering.backup;

import io.barnabas.coordinator.Bytes;
import io.barnabas.metadata.Features;
import io.barnabas.metadata.ReleaseLevels;
import io.barnabas.metadata.settings.RestoredSchemas;
import io.barnabas.tiering.state.TieringNode;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.record.internal.MemoryRecords;

/**
 * The part of a {@link Restore} that brings {@code _schemas} back. A repetition may produce records
 * twice, which leaves a registry in the same state.
 */
final class SchemasRestore {
  /**
   * More IDs than a cluster uses between two backups, even if it has left out 10,000 after the
   * promotion of a mirror.
   */
  private static final int SKIPPED_IDS = 20_000;

  private final TieringNode node;
  private final RestoreTarget target;
  private final Optional<SchemasBackup> backup;

  /** Includes those of the source's own restore, whose IDs it may have begun to give out. */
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
   * Checks the cluster before anything is restored.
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
      throw Restore.notEmpty(SchemasBackup.TOPIC);
    }
  }

  /** Makes the registry leave out IDs. The source may have had schemas that no backup has. */
  void skipIds() throws IOException {
    target.change(image ->
        ReleaseLevels.hasBucketFacts(image)
            ? new RestoredSchemas(endOffset, skippedIds).records()
            : List.of());
  }

  /** Produces the records that are left, once the topic exists. Returns a lasting refusal. */
  Optional<String> produce() throws IOException {
    List<Bytes> batches = backup.orElseThrow().batches();
    for (; producedBatches < batches.size(); producedBatches++) {
      ByteBuffer batch = ByteBuffer.wrap(batches.get(producedBatches).array().clone());
      try {
        endOffset = target.produce(SchemasBackup.TOPIC, MemoryRecords.readableRecords(batch));
      } catch (ApiException e) {
        return Optional.of(String.valueOf(e.getMessage()));
      }
    }
    skipIds();
    return Optional.empty();
  }
}
