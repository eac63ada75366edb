package io.barnabas.control;

import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.Features;
import io.barnabas.metadata.cluster.UpdateFeatures;
import io.barnabas.metadata.cluster.UpdateFeatures.Update;
import io.barnabas.metadata.cluster.UpgradeObstacle;
import io.barnabas.metadata.cluster.UpgradeProgress;
import io.barnabas.quorum.QuorumStatus;
import io.barnabas.world.World;
import io.barnabas.world.concurrent.Alarm;
import io.barnabas.world.tasks.TaskStatus;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.admin.FeatureUpdate.UpgradeType;
import org.apache.kafka.common.protocol.Errors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Raises {@code barnabas.version} to this release's level after all nodes have run the release for
 * the configured delay. Only the active controller does so. The delay starts again with a new
 * active controller, and when a broker is fenced or a voter stops responding. A node that has seen
 * an operator lower the level does not raise it again until the node restarts. Thread-safe.
 */
public final class UpgradeClock {
  private static final Logger LOG = LoggerFactory.getLogger(UpgradeClock.class);
  private static final long CHECK_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(10);
  private static final long MAX_SILENCE_MS = 10_000;

  private final World world;
  private final Controller controller;
  private final Alarm alarm;

  private volatile Optional<Duration> delay = Optional.empty();

  /** The highest feature level that the cluster has had since this node started. */
  private volatile short highestLevel;

  /** Whether a command to raise the feature level has been submitted and has no result yet. */
  private volatile boolean raising;

  /**
   * Since when this controller has been active with nothing preventing the upgrade; empty while the
   * delay is not running.
   */
  private volatile OptionalLong sinceNanos = OptionalLong.empty();

  UpgradeClock(World world, Controller controller) {
    this.world = world;
    alarm = new Alarm(world.clock());
    this.controller = controller;
  }

  /**
   * Starts the periodic check that raises the feature level once all nodes have run this release
   * for the given time.
   */
  public void start(Duration after) {
    delay = Optional.of(after);
    controller.onImage(
        image -> highestLevel = (short) Math.max(highestLevel, Features.release(image)));
    alarm.schedule(0, this::raiseLevelIfDue);
  }

  private void raiseLevelIfDue() {
    ClusterImage image = controller.image();
    if (isAtNewestLevel(image)) {
      // If the level is lowered later, only an operator raises it.
      sinceNanos = OptionalLong.empty();
      return;
    }
    long nowNanos = world.clock().nanoTime();
    if (!controller.isActive() || !obstacle(image).isEmpty()) {
      sinceNanos = OptionalLong.empty();
    } else if (sinceNanos.isEmpty()) {
      sinceNanos = OptionalLong.of(nowNanos);
    }
    // Limits the delay to Long.MAX_VALUE.
    long delayNanos = TimeUnit.NANOSECONDS.convert(delay.orElseThrow());
    if (!raising && sinceNanos.isPresent() && nowNanos - sinceNanos.getAsLong() >= delayNanos) {
      submitLevelRaise();
    }
    alarm.schedule(CHECK_INTERVAL_NANOS, this::raiseLevelIfDue);
  }

  private static boolean isAtNewestLevel(ClusterImage image) {
    return Features.release(image) >= Features.newestRelease();
  }

  /**
   * Returns a sentence that says why the feature level is not raised automatically, or an empty
   * string if nothing prevents it.
   */
  private String obstacle(ClusterImage image) {
    return Features.release(image) < highestLevel
        ? "An operator has lowered the version, so it is not raised automatically."
        : UpgradeObstacle.find(image).or(this::silentVoter).orElse("");
  }

  /**
   * Returns a sentence that names a voter that has stopped responding, if there is one. A dedicated
   * controller is never fenced, so only the quorum shows that it has stopped. It blocks the upgrade
   * because, like a fenced broker, it may have to go back to the previous release.
   */
  private Optional<String> silentVoter() {
    QuorumStatus quorum = controller.quorumStatus();
    long silentBeforeMs = world.clock().wallTimeMillis() - MAX_SILENCE_MS;
    return quorum.voters().stream()
        .filter(voter -> voter.lastContactMs() < silentBeforeMs)
        .map(voter -> voter.member().nodeId())
        .filter(id -> !quorum.leadership().leaderId().equals(OptionalInt.of(id)))
        .min(Integer::compare)
        .map("Controller %s does not respond."::formatted);
  }

  private UpdateFeatures command() {
    return new UpdateFeatures(
        controller.leadership().leaderId().orElse(-1),
        List.of(new Update(Features.RELEASE, Features.newestRelease(), UpgradeType.UPGRADE)),
        false);
  }

  private void submitLevelRaise() {
    raising = true;
    CompletableFuture<Void> _ =
        controller
            .submit(command())
            .handle((result, failure) -> {
              raising = false;
              TaskStatus status = world.tasks().of(ControlDeclarations.FINALIZATION);
              if (failure != null) {
                status.failed(String.valueOf(failure.getMessage()));
                LOG.warn("{} could not be raised: {}", Features.RELEASE, failure.getMessage());
              } else if (result.error() == Errors.NONE) {
                status.succeeded();
                LOG.info(
                    "{} is {} now, as all nodes run its release; older nodes cannot join",
                    Features.RELEASE,
                    Features.newestRelease());
              }
              return null;
            });
  }

  /**
   * Returns the progress towards raising the feature level. Only the active controller knows the
   * remaining delay.
   */
  public UpgradeProgress progress() {
    ClusterImage image = controller.image();
    String obstacle = isAtNewestLevel(image) ? "" : obstacle(image);
    OptionalLong since =
        isAtNewestLevel(image) || !obstacle.isEmpty() ? OptionalLong.empty() : sinceNanos;
    return new UpgradeProgress(
        Features.release(image),
        Features.newestRelease(),
        since.isEmpty()
            ? OptionalLong.empty()
            : OptionalLong.of(leftMs(since.getAsLong(), delay.orElseThrow())),
        obstacle);
  }

  private long leftMs(long since, Duration after) {
    long passed = world.clock().nanoTime() - since;
    return Math.max(0, after.toMillis() - TimeUnit.NANOSECONDS.toMillis(passed));
  }

  void close() {
    alarm.close();
  }
}
