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
 * Reads batches from this node's files for other replicas that repair their logs. It has threads of
 * its own, because two nodes may each wait for the other's response in a repair. Thread-safe.
 */
public final class BatchSupplier {
  private final DiskWorkers workers;
  private final Function<TopicIdPartition, Optional<Located>> replicas;

  /**
   * A replica on this node.
   *
   * @param served its log, if that is in use
   */
  public record Located(
      LogDirectory directory, int leaderEpoch, boolean isInSync, Optional<PartitionLog> served) {}

  private interface Reading<T> {
    T from(Located replica, Optional<BatchSource> files) throws IOException;
  }

  /**
   * Starts no thread yet.
   *
   * @param replicas finds a replica; empty while its directory is unknown or gone
   */
  public BatchSupplier(World world, Function<TopicIdPartition, Optional<Located>> replicas) {
    workers = new DiskWorkers(world, "barnabas-repair-reads");
    this.replicas = replicas;
  }

  /** As {@link BatchSource#find}. Fails with an {@code ApiException} if that cannot be told now. */
  public CompletableFuture<Optional<ReadableBatches>> find(
      TopicIdPartition id, OffsetRange offsets) {
    return submit(
        id,
        (replica, files) -> {
          Optional<ReadableBatches> found =
              files.isEmpty() ? Optional.empty() : files.get().find(offsets);
          if (replica.served().isPresent()
              && found.filter(it -> it.fromOffset() <= offsets.fromOffset()).isEmpty()) {
            // If this log is damaged there too, the other replica must not discard its files for
            // it.
            var _ = replica.served().get().verify(offsets.fromOffset(), 1);
          }
          return found.map(it -> it.withLostOffsets(lostOffsets(replica.directory(), id, it)));
        });
  }

  /** The receiver reports these too, so that consumers stop there whichever replica leads. */
  private static List<OffsetRange> lostOffsets(
      LogDirectory directory, TopicIdPartition id, ReadableBatches batches) {
    return Stream.iterate(
            directory.unreadableFrom(id, batches.fromOffset()),
            next -> next.isPresent() && next.get().fromOffset() < batches.endOffset(),
            last -> directory.unreadableFrom(id, last.orElseThrow().toOffset()))
        .map(Optional::orElseThrow)
        .map(lost ->
            new OffsetRange(
                Math.max(lost.fromOffset(), batches.fromOffset()),
                Math.min(lost.toOffset(), batches.endOffset())))
        .toList();
  }

  /** As {@link BatchSource#read}. */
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
                replica.directory().batchesOf(id, replica.leaderEpoch(), replica.isInSync()));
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
