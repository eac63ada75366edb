package io.barnabas.chaos.run;

import io.barnabas.chaos.check.AnomalyKind;
import io.barnabas.chaos.clients.Workload;
import io.barnabas.harness.Directories;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.FeatureMetadata;
import org.apache.kafka.clients.admin.FeatureUpdate;
import org.apache.kafka.clients.admin.FinalizedVersionRange;
import org.apache.kafka.clients.admin.UpdateFeaturesOptions;

/** An operator who raises {@code barnabas.version} to its newest level while faults strike. */
final class Finalization implements Runnable {
  private static final String FEATURE = "barnabas.version";
  private static final long PAUSE_MS = 500;

  /** A node that is down at the finalization may start once more with the earlier level. */
  private static final Duration LEARNING_TIME = Duration.ofMinutes(1);

  private final Admin admin;
  private final Workload work;
  private final long dueMs;
  private final short newestLevel;
  private volatile Optional<Instant> finalizedAt = Optional.empty();

  /**
   * Checks that the cluster is below the newest level.
   *
   * @param delayMs how long from now the cluster stays at its level
   */
  Finalization(Admin admin, Workload work, long delayMs)
      throws InterruptedException, ExecutionException {
    this.admin = admin;
    this.work = work;
    dueMs = work.acks().nowMs() + delayMs;
    FeatureMetadata features = admin.describeFeatures().featureMetadata().get();
    newestLevel =
        Objects.requireNonNull(features.supportedFeatures().get(FEATURE), FEATURE).maxVersion();
    FinalizedVersionRange finalized = features.finalizedFeatures().get(FEATURE);
    if (finalized != null && finalized.maxVersionLevel() == newestLevel) {
      throw new IllegalArgumentException(
          "The cluster already has the newest " + FEATURE + ". Name an earlier release.");
    }
  }

  @Override
  public void run() {
    var update = Map.of(FEATURE, new FeatureUpdate(newestLevel, FeatureUpdate.UpgradeType.UPGRADE));
    String problem = "the run ended too early";
    try {
      while (!work.stopped().get()) {
        Thread.sleep(PAUSE_MS);
        if (work.acks().nowMs() >= dueMs) {
          try {
            admin.updateFeatures(update, new UpdateFeaturesOptions()).all().get();
            finalizedAt = Optional.of(Instant.now());
            System.err.printf(
                Locale.ROOT, "%7.1f s  finalized the upgrade%n", work.acks().nowMs() / 1_000.0);
            return;
          } catch (ExecutionException e) {
            problem = String.valueOf(e.getCause());
          }
        }
      }
      work.findings().add(AnomalyKind.NOT_WELL, FEATURE + " was not finalized: " + problem);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /**
   * Deletes the stray folders from before the finalization, as {@code explain cluster} advises.
   * Below the newest level, nodes cannot prove that a moved replica is unneeded, and keep it. Later
   * strays stay, so that their warning fails the run. Call it after the faults.
   */
  void deleteEarlierStrays(Path data) throws IOException {
    Instant limit = finalizedAt.map(at -> at.plus(LEARNING_TIME)).orElse(Instant.MIN);
    try (DirectoryStream<Path> entries = Files.newDirectoryStream(data)) {
      for (Path entry : entries) {
        String name = String.valueOf(entry.getFileName());
        if (name.endsWith("-stray") && !name.endsWith("-obsolete-stray")) {
          // The change time of a folder is when the node renamed it.
          if (((FileTime) Files.getAttribute(entry, "unix:ctime")).toInstant().isBefore(limit)) {
            Directories.delete(entry);
          }
        } else if (Files.exists(entry.resolve("meta.properties"))) {
          // A node with several data directories has them one level down.
          deleteEarlierStrays(entry);
        }
      }
    }
  }
}
