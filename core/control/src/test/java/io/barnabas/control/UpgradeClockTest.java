package io.barnabas.control;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.metadata.Cause;
import io.barnabas.metadata.Command;
import io.barnabas.metadata.Decision;
import io.barnabas.metadata.Features;
import io.barnabas.metadata.MetadataRecord;
import io.barnabas.metadata.cluster.UpgradeProgress;
import io.barnabas.quorum.QuorumMember;
import io.barnabas.quorum.QuorumStatus;
import io.barnabas.world.Monitor;
import io.barnabas.world.simulated.RunEnd;
import io.barnabas.world.simulated.SimulatedWorld;
import io.barnabas.world.simulated.SimulationOptions;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;
import java.util.function.Function;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;

class UpgradeClockTest {
  private static final Duration DELAY = Duration.ofHours(24);
  private static final Duration LOOK = Duration.ofSeconds(10);
  private static final short OLD = 0;
  private static final short NEW = Features.newestRelease();

  private static Command<Integer> all(MetadataRecord... records) {
    return (image, nowMs) -> new Decision<>(List.of(records), records.length);
  }

  private static MetadataRecord broker(long epoch, List<MetadataRecord.FeatureRange> features) {
    return new MetadataRecord.BrokerRegistered(
        new MetadataRecord.BrokerImage(
            2,
            epoch,
            new Uuid(9, epoch),
            Optional.empty(),
            List.of(),
            List.of(),
            features,
            false,
            false));
  }

  private static void pass(SimulatedWorld world, Duration time) {
    Monitor monitor = world.threads().newMonitor();
    long end = world.clock().nanoTime() + time.toNanos();
    monitor.lock();
    try {
      while (world.clock().nanoTime() < end) {
        monitor.awaitUntil(end);
      }
    } finally {
      monitor.unlock();
    }
  }

  /** Runs the body on an active controller of a cluster at level 0. */
  private static void run(BiConsumer<SimulatedWorld, Controller> body) {
    run(world -> new TwinQuorum(world, "cluster"), body);
  }

  private static void run(
      Function<SimulatedWorld, TwinQuorum> quorum, BiConsumer<SimulatedWorld, Controller> body) {
    SimulatedWorld world = new SimulatedWorld(1, SimulationOptions.defaults());
    RunEnd end =
        world.run(() -> {
          try (Controller controller =
              Controller.start(
                  world, quorum.apply(world), "cluster", cause -> assertThat(cause).isNull())) {
            controller
                .submit(all(new MetadataRecord.FeatureLevelSet(Features.RELEASE, OLD)))
                .join();
            body.accept(world, controller);
          }
        });
    assertThat(end).isEqualTo(RunEnd.FINISHED);
  }

  private static UpgradeProgress waits(String obstacle) {
    return new UpgradeProgress(OLD, NEW, OptionalLong.empty(), obstacle);
  }

  private static MetadataRecord fenced(long epoch, boolean fenced) {
    return new MetadataRecord.BrokerChanged(2, epoch, fenced, false, false, Cause.UNRECORDED);
  }

  @Test
  void theLevelRisesADayAfterTheLastNodeIsNew() {
    run((world, controller) -> {
      List<MetadataRecord.FeatureRange> first =
          List.of(new MetadataRecord.FeatureRange("metadata.version", (short) 33, (short) 33));
      controller.submit(all(broker(1, first))).join();
      UpgradeClock upgrade = controller.upgradeClock();
      upgrade.start(DELAY);
      pass(world, DELAY.plus(LOOK));
      assertThat(upgrade.progress()).isEqualTo(waits("Broker 2 runs an older release."));
      controller.submit(all(broker(2, Features.supported()))).join();
      pass(world, LOOK.multipliedBy(2));
      assertThat(upgrade.progress().leftMs().orElseThrow())
          .isBetween(DELAY.minus(LOOK.multipliedBy(2)).toMillis(), DELAY.toMillis());
      pass(world, DELAY.minus(LOOK.multipliedBy(3)));
      assertThat(upgrade.progress().level()).isEqualTo(OLD);
      pass(world, LOOK.multipliedBy(4));
      assertThat(upgrade.progress())
          .isEqualTo(new UpgradeProgress(NEW, NEW, OptionalLong.empty(), ""));
    });
  }

  @Test
  void theDelayBeginsAgainAfterABrokerWasFenced() {
    run((world, controller) -> {
      UpgradeClock upgrade = controller.upgradeClock();
      controller.submit(all(broker(1, Features.supported()))).join();
      upgrade.start(DELAY);
      pass(world, DELAY.dividedBy(2));
      controller.submit(all(fenced(1, true))).join();
      pass(world, DELAY.multipliedBy(2));
      assertThat(upgrade.progress()).isEqualTo(waits("Broker 2 is fenced."));
      controller.submit(all(fenced(1, false))).join();
      pass(world, DELAY.minus(LOOK));
      assertThat(upgrade.progress().level()).isEqualTo(OLD);
      pass(world, LOOK.multipliedBy(3));
      assertThat(upgrade.progress().level()).isEqualTo(NEW);
    });
  }

  @Test
  void aStoppedDedicatedControllerHoldsTheLevelUntilADayAfterItsReturn() {
    AtomicLong stoppedAtMs = new AtomicLong(Long.MAX_VALUE);
    QuorumMember other = new QuorumMember(3, new UUID(3, 3), "127.0.0.1", 9093);
    run(
        world -> {
          TwinQuorum quorum = new TwinQuorum(world, "cluster");
          quorum.showVoter(() -> {
            long contactMs = Math.min(stoppedAtMs.get(), world.clock().wallTimeMillis());
            return new QuorumStatus.Progress(other, 0, contactMs, contactMs);
          });
          return quorum;
        },
        (world, controller) -> {
          UpgradeClock upgrade = controller.upgradeClock();
          upgrade.start(DELAY);
          pass(world, DELAY.dividedBy(2));
          stoppedAtMs.set(world.clock().wallTimeMillis());
          pass(world, DELAY);
          assertThat(upgrade.progress()).isEqualTo(waits("Controller 3 does not respond."));
          stoppedAtMs.set(Long.MAX_VALUE);
          pass(world, DELAY.minus(LOOK));
          assertThat(upgrade.progress().level()).isEqualTo(OLD);
          pass(world, LOOK.multipliedBy(3));
          assertThat(upgrade.progress().level()).isEqualTo(NEW);
        });
  }

  @Test
  void aLevelThatAnOperatorHasLoweredStays() {
    run((world, controller) -> {
      UpgradeClock upgrade = controller.upgradeClock();
      upgrade.start(Duration.ofMinutes(1));
      pass(world, Duration.ofMinutes(2));
      assertThat(upgrade.progress().level()).isEqualTo(NEW);
      controller.submit(all(new MetadataRecord.FeatureLevelSet(Features.RELEASE, OLD))).join();
      pass(world, Duration.ofMinutes(3));
      assertThat(upgrade.progress())
          .isEqualTo(
              waits("An operator has lowered the version, so it is not raised automatically."));
    });
  }

  @Test
  void theShortestAndTheLongestDelayAreSafe() {
    run((world, controller) -> {
      controller.upgradeClock().start(Duration.ofMillis(Long.MAX_VALUE));
      pass(world, DELAY);
      assertThat(controller.upgradeClock().progress().level()).isEqualTo(OLD);
      assertThat(controller.upgradeClock().progress().leftMs().orElseThrow()).isPositive();
    });
    run((world, controller) -> {
      controller.upgradeClock().start(Duration.ZERO);
      pass(world, LOOK.multipliedBy(2));
      assertThat(controller.upgradeClock().progress().level()).isEqualTo(NEW);
    });
  }
}
