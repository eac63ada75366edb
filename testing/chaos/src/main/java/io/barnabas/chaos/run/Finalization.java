package io.barnabas.chaos.run;

import io.barnabas.chaos.check.AnomalyKind;
import io.barnabas.chaos.clients.Workload;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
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

  private final Admin admin;
  private final Workload work;
  private final long dueMs;
  private final short newestLevel;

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
}
