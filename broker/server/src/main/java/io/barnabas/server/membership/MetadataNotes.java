package io.barnabas.server.membership;

import io.barnabas.log.LogDirectories;
import io.barnabas.log.LogDirectory;
import io.barnabas.log.directory.SeenMetadata;
import io.barnabas.log.segment.LeaderEpoch;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.PartitionImage;
import io.barnabas.metadata.TopicImage;
import io.barnabas.metadata.TopicMap;
import io.barnabas.server.tasks.ServerDeclarations;
import io.barnabas.world.Clock;
import io.barnabas.world.RareLog;
import io.barnabas.world.World;
import io.barnabas.world.concurrent.Mutex;
import io.barnabas.world.tasks.TaskStatus;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.kafka.common.errors.KafkaStorageException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes a note with the newest metadata version and leader epoch into each data directory of a
 * standalone node. At the next startup, {@link OlderMetadata} uses the notes to detect that the
 * metadata has lost entries. Used by one thread at a time.
 */
public final class MetadataNotes implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(MetadataNotes.class);

  private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(1);

  private final World world;
  private final List<Writer> writers;
  private Optional<ClusterImage> previous = Optional.empty();

  /**
   * Serializes the scheduling of writes, because a timer retries failed writes concurrently with
   * new images.
   */
  private final Mutex lock = new Mutex();

  private boolean closed;

  public MetadataNotes(World world, LogDirectories directories) {
    this.world = world;
    writers = directories.all().stream().map(Writer::new).toList();
  }

  /**
   * Starts writing the notes for a new metadata image. Waits until they are durable only if
   * producer IDs or partitions have changed. The first image never waits: it issues no IDs, and its
   * leader epochs show in any log that gets records.
   */
  public void accept(ClusterImage image) {
    lock.runLocked(() -> writers.forEach(writer -> writer.note(image)));
    if (previous.filter(before -> changesProducerIdsOrPartitions(before, image)).isPresent()) {
      awaitWrites();
    }
    previous = Optional.of(image);
  }

  @SuppressWarnings("ReferenceEquality") // Unchanged parts of images are the same object.
  private static boolean changesProducerIdsOrPartitions(ClusterImage before, ClusterImage image) {
    return before.nextProducerId() != image.nextProducerId() || before.topics() != image.topics();
  }

  /**
   * Waits briefly for the pending writes of notes. Skips a directory whose disk is hung, or whose
   * previously awaited write has still not finished.
   */
  private void awaitWrites() {
    List<CompletableFuture<Void>> pending = new ArrayList<>();
    for (Writer writer : writers) {
      if (writer.awaited.isDone() && !DiskHealth.isHung(writer.directory.oldestDiskCallNanos())) {
        writer.awaited = writer.last;
        pending.add(writer.last);
      }
    }
    var all = CompletableFuture.allOf(pending.toArray(CompletableFuture[]::new));
    if (!all.isDone()) {
      Clock.Timer limit = world.clock().schedule(DiskHealth.HUNG_NANOS, () -> all.complete(null));
      all.join();
      limit.cancel();
    }
  }

  /**
   * Stops retrying, and waits briefly for pending writes. Must be called after the controller is
   * closed, so that no new write begins.
   */
  @Override
  public void close() {
    lock.runLocked(() -> closed = true);
    awaitWrites();
  }

  /**
   * Writes the notes of one data directory, one at a time. If several images arrive during a write,
   * only the newest is written next.
   */
  private final class Writer {
    private final LogDirectory directory;
    private final TaskStatus status = world.tasks().of(ServerDeclarations.METADATA_NOTES);
    private final RareLog warnings = new RareLog(world.clock(), TimeUnit.MINUTES.toNanos(5), 1);
    private final AtomicReference<Optional<ClusterImage>> due =
        new AtomicReference<>(Optional.empty());
    private volatile CompletableFuture<Void> last = CompletableFuture.completedFuture(null);
    private CompletableFuture<Void> awaited = last;

    // The two fields below are used only by the thread that writes a note.
    private TopicMap scanned = TopicMap.EMPTY;
    private int highestEpoch;

    Writer(LogDirectory directory) {
      this.directory = directory;
    }

    void note(ClusterImage image) {
      if (directory.failure().isEmpty() && due.getAndSet(Optional.of(image)).isEmpty()) {
        CompletableFuture<Void> done = new CompletableFuture<>();
        var _ =
            last.thenRun(
                () -> world.threads().startPlatform("barnabas-metadata-note", () -> write(done)));
        last = done;
      }
    }

    /**
     * Retries a failed write, unless the directory has failed, the notes are closed, or a later
     * write with a newer image has begun.
     */
    @SuppressWarnings("ReferenceEquality") // Each write has a future of its own.
    private void repeat(CompletableFuture<Void> failed, ClusterImage image) {
      if (directory.failure().isPresent()) {
        status.markNotDue(directory.path().toString());
      } else if (!closed && last == failed) {
        note(image);
      }
    }

    private void write(CompletableFuture<Void> done) {
      ClusterImage image = due.getAndSet(Optional.empty()).orElseThrow();
      try {
        scan(image.topics());
        directory.recordSeenMetadata(new SeenMetadata(image.version(), highestEpoch));
        status.succeeded(directory.path().toString());
      } catch (IOException | KafkaStorageException e) {
        status.failed(directory.path().toString(), String.valueOf(e.getMessage()));
        if (warnings.isDue("")) {
          LOG.warn(
              "If the metadata loses entry {}, {} cannot reveal that: {}",
              image.version(),
              directory.path(),
              e.getMessage());
        }
        world.clock().schedule(RETRY_NANOS, () -> lock.runLocked(() -> repeat(done, image)));
      } finally {
        done.complete(null);
      }
    }

    private void scan(TopicMap topics) {
      for (TopicImage topic : topics.differingFrom(scanned)) {
        for (PartitionImage state : topic.partitions().values()) {
          int epoch = state.leaderEpoch();
          highestEpoch = Math.max(highestEpoch, epoch - LeaderEpoch.firstOfEra(epoch));
        }
      }
      scanned = topics;
    }
  }
}
