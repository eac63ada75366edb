package io.barnabas.replica.recovery;

import io.barnabas.log.LogDirectory;
import io.barnabas.log.PartitionLog;
import io.barnabas.log.recovery.BatchSource;
import io.barnabas.log.recovery.OffsetRange;
import io.barnabas.log.recovery.ReadableBatches;
import io.barnabas.world.World;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.errors.KafkaStorageException;

/**
 * Reads batches from this node's files for other brokers that are repairing their logs. It has its
 * own threads, because two nodes may repair from each other at the same time, and would otherwise
 * deadlock. Thread-safe.
 */
public final class BatchSupplier {
  private final DiskWorkers workers;
  private final Function<TopicIdPartition, Optional<Located>> replicas;

  /**
   * Where a replica is on this node, and what the metadata says about it.
   *
   * @param served the replica's open log, if it is in service
   */
  public record Located(
      LogDirectory directory, int leaderEpoch, boolean isInSync, Optional<PartitionLog> served) {}

  private interface Reading<T> {
    T from(Located replica, Optional<BatchSource> files) throws IOException;
  }

  /**
   * Creates a supplier, whose threads start with the first request.
   *
   * @param replicas finds a replica; the result is empty while its data directory is unknown or
   *     gone
   */
  public BatchSupplier(World world, Function<TopicIdPartition, Optional<Located>> replicas) {
    workers = new DiskWorkers(world, "barnabas-repair-reads");
    this.replicas = replicas;
  }

  /**
   * Finds the first run of readable batches that this node's replica has in a range of offsets. The
   * future fails with an {@code ApiException} if the files cannot be read now.
   */
  public CompletableFuture<Optional<ReadableBatches>> find(
      TopicIdPartition id, OffsetRange offsets) {
    return submit(
        id,
        (replica, files) -> {
          Optional<ReadableBatches> found =
              files.isEmpty() ? Optional.empty() : files.get().find(offsets);
          if (replica.served().isPresent()
              && found.filter(it -> it.fromOffset() <= offsets.fromOffset()).isEmpty()) {
            // This detects corruption at the same offset here, so that the other replica does not
            // discard its files in favor of this log.
            var _ = replica.served().get().verifyChecksums(offsets.fromOffset(), 1);
          }
          return found.map(it -> it.withLostOffsets(lostOffsets(replica.directory(), id, it)));
        });
  }

  /**
   * Returns the ranges of lost offsets within the given batches. The receiver records them too, so
   * that consumers stop there whichever replica leads.
   */
  private static List<OffsetRange> lostOffsets(
      LogDirectory directory, TopicIdPartition id, ReadableBatches batches) {
    return Stream.iterate(
            directory.nextUnacceptedLoss(id, batches.fromOffset()),
            next -> next.isPresent() && next.get().fromOffset() < batches.endOffset(),
            last -> directory.nextUnacceptedLoss(id, last.orElseThrow().toOffset()))
        .map(Optional::orElseThrow)
        .map(lost ->
            new OffsetRange(
                Math.max(lost.fromOffset(), batches.fromOffset()),
                Math.min(lost.toOffset(), batches.endOffset())))
        .toList();
  }

  /** Reads part of the bytes of batches that {@link #find} has located. */
  public CompletableFuture<ByteBuffer> read(
      TopicIdPartition id, ReadableBatches batches, int skippedBytes, int sizeBytes) {
    return submit(
        id,
        (_, files) ->
            files
                .orElseThrow(() -> new IOException("its folder is gone"))
                .read(batches, skippedBytes, sizeBytes));
  }

  private <T> CompletableFuture<T> submit(TopicIdPartition id, Reading<T> reading) {
    Optional<Located> found = replicas.apply(id);
    if (found.isEmpty()) {
      return CompletableFuture.failedFuture(
          new KafkaStorageException(
              "This node has no usable directory for " + id.topicPartition()));
    }
    Located replica = found.get();
    return workers.submit(
        replica.directory(),
        () -> {
          try {
            return reading.from(
                replica,
                replica.directory().repairSourceOf(id, replica.leaderEpoch(), replica.isInSync()));
          } catch (IOException e) {
            throw new KafkaStorageException(
                "%s cannot be read: %s".formatted(id.topicPartition(), e.getMessage()), e);
          }
        });
  }

  public void stop() {
    workers.stop();
  }
}
