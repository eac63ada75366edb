package io.barnabas.server.membership;

import io.barnabas.log.LogDirectories;
import io.barnabas.log.LogDirectory;
import io.barnabas.log.directory.SeenMetadata;
import io.barnabas.log.segment.LeaderEpoch;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.world.Clock;
import io.barnabas.world.World;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.errors.KafkaStorageException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Notes in a standalone node's data directories how far its metadata has come, before clients get
 * the response to a change. {@link OlderMetadata} reads the notes at the next start. For one thread
 * at a time.
 */
public final class MetadataNotes {
  private static final Logger LOG = LoggerFactory.getLogger(MetadataNotes.class);

  private final World world;
  private final LogDirectories directories;
  private final Map<LogDirectory, CompletableFuture<Void>> writes = new HashMap<>();

  public MetadataNotes(World world, LogDirectories directories) {
    this.world = world;
    this.directories = directories;
  }

  /**
   * Returns when the notes are durable. A disk that hangs delays at most one change, and briefly.
   */
  public void accept(ClusterImage image) {
    SeenMetadata seen = new SeenMetadata(image.version(), highestLeaderEpoch(image));
    List<CompletableFuture<Void>> begun = new ArrayList<>();
    for (LogDirectory directory : directories.all()) {
      CompletableFuture<Void> last = writes.get(directory);
      if (directory.failure().isEmpty()
          && !DiskHealth.isHung(directory.busyNanos())
          && (last == null || last.isDone())) {
        CompletableFuture<Void> done = new CompletableFuture<>();
        writes.put(directory, done);
        begun.add(done);
        world.threads().startPlatform("barnabas-metadata-note", () -> write(directory, seen, done));
      }
    }
    CompletableFuture<Void> all = CompletableFuture.allOf(begun.toArray(CompletableFuture[]::new));
    Clock.Timer limit = world.clock().schedule(DiskHealth.HUNG_NANOS, () -> all.complete(null));
    all.join();
    limit.cancel();
  }

  private static int highestLeaderEpoch(ClusterImage image) {
    return image.topics().values().stream()
        .flatMap(topic -> topic.partitions().values().stream())
        .mapToInt(state -> state.leaderEpoch() - LeaderEpoch.firstOfEra(state.leaderEpoch()))
        .max()
        .orElse(0);
  }

  private static void write(
      LogDirectory directory, SeenMetadata seen, CompletableFuture<Void> done) {
    try {
      directory.seeMetadata(seen);
    } catch (IOException | KafkaStorageException e) {
      LOG.warn(
          "If the metadata loses entry {}, {} cannot reveal that: {}",
          seen.version(),
          directory.path(),
          e.getMessage());
    } finally {
      done.complete(null);
    }
  }
}
