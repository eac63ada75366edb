package io.barnabas.control;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.metadata.Cause;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.Command;
import io.barnabas.metadata.Decision;
import io.barnabas.metadata.MetadataRecord;
import io.barnabas.metadata.PartitionImage;
import io.barnabas.metadata.cluster.FenceBrokers;
import io.barnabas.metadata.cluster.RegisterBroker;
import io.barnabas.metadata.partition.Elections;
import io.barnabas.quorum.Leadership;
import io.barnabas.quorum.QuorumMember;
import io.barnabas.quorum.simulated.SimulatedQuorum;
import io.barnabas.quorum.simulated.SimulatedQuorumOptions;
import io.barnabas.world.simulated.DelayRange;
import io.barnabas.world.simulated.SimulatedMachine;
import io.barnabas.world.simulated.SimulatedWorld;
import io.barnabas.world.simulated.SimulationOptions;
import io.barnabas.world.simulated.filesystem.CrashMode;
import io.barnabas.world.simulated.seeds.Seeds;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.NotControllerException;
import org.apache.kafka.common.errors.TimeoutException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Several controllers, one of which is active at a time. */
class ControllersTest {
  private static final String CLUSTER = "cluster";
  private static final ConfigResource TOPIC = new ConfigResource(ConfigResource.Type.TOPIC, "t");
  private static final long MILLISECOND_NANOS = 1_000_000;
  private static final int NODES = 3;
  private static final int MANY_TOPICS = 130_000;

  /** A simulated cluster, with the responses that its clients got. */
  private static final class Cluster {
    final SimulatedWorld world;
    final SimulatedQuorum quorum;
    final List<QuorumMember> members =
        IntStream.rangeClosed(1, NODES)
            .mapToObj(id -> new QuorumMember(id, new UUID(id, id), "n" + id, 9093))
            .toList();
    final Map<Integer, Controller> controllers = new TreeMap<>();
    final Map<Integer, Set<Integer>> activeInEpoch = new HashMap<>();
    final Set<String> acknowledged = new TreeSet<>();
    final Set<String> refused = new TreeSet<>();
    final Set<String> unknown = new TreeSet<>();
    final List<Long> numbers = new ArrayList<>();
    final List<String> violations = new ArrayList<>();

    Cluster(SimulatedWorld world, SimulatedQuorumOptions options) {
      this.world = world;
      quorum = new SimulatedQuorum(world, options, members);
    }

    void start(int id) throws IOException {
      SimulatedMachine machine = world.machine("n" + id);
      Controller controller =
          Controller.start(
              machine,
              quorum.open(machine, members.get(id - 1)),
              CLUSTER,
              cause -> violations.add("node %s failed: %s".formatted(id, cause)));
      controllers.put(id, controller);
      controller.onLeadership(leadership -> led(id, controller, leadership));
    }

    private void led(int id, Controller controller, Leadership leadership) {
      if (leadership.active()) {
        activeInEpoch.computeIfAbsent(leadership.epoch(), key -> new TreeSet<>()).add(id);
        if (controller.image().activeController().epoch() < leadership.epoch()) {
          violations.add("node %s is active before it said so".formatted(id));
        }
      }
    }

    boolean runs(int id) {
      return !world.machine("n" + id).isCrashed();
    }

    /** Submits a setting with a unique name and number at every node. */
    void submitEverywhere(String name) {
      controllers.forEach((id, controller) -> {
        if (runs(id)) {
          submit(controller, name + "-" + id);
        }
      });
    }

    private void submit(Controller controller, String name) {
      CompletableFuture<Long> _ =
          controller
              .submit(setting(name))
              .whenComplete((number, failure) -> {
                switch (failure) {
                  case null -> {
                    numbers.add(number);
                    acknowledged.add(name);
                    if (!controller.image().configsOf(TOPIC).containsKey(name)) {
                      violations.add(name + " is not seen where it was acknowledged");
                    }
                  }
                  case NotControllerException _ -> refused.add(name);
                  case TimeoutException _ -> unknown.add(name);
                  default -> violations.add(name + " failed: " + failure);
                }
              });
    }

    private static Command<Long> setting(String name) {
      return (image, nowMs) ->
          new Decision<>(
              List.of(
                  new MetadataRecord.ConfigChanged(TOPIC, name, Optional.of("x")),
                  new MetadataRecord.ProducerIdsAllocated(image.nextProducerId() + 1)),
              image.nextProducerId());
    }

    void trouble() throws IOException {
      int id = 1 + world.randomness().nextInt(NODES);
      switch (world.randomness().nextInt(6)) {
        case 0 -> {
          if (runs(id)) {
            world.machine("n" + id).crash(CrashMode.RANDOM);
          } else {
            restart(id);
          }
        }
        case 1 -> isolate(id, true);
        case 2, 3 -> healAll();
        case 4 -> quorum.elect(id);
        // Outlasts the wait of a deposed controller for its entry, whose outcome is then unknown.
        default -> sleepMillis(1_500);
      }
    }

    private void restart(int id) throws IOException {
      world.restart("n" + id);
      start(id);
    }

    void isolate(int id, boolean cut) {
      for (int other = 1; other <= NODES; other++) {
        if (other != id && cut) {
          world.cut("n" + id, "n" + other);
        } else if (other != id) {
          world.heal("n" + id, "n" + other);
        }
      }
    }

    void healAll() throws IOException {
      for (int id = 1; id <= NODES; id++) {
        isolate(id, false);
        if (!runs(id)) {
          restart(id);
        }
      }
    }

    Controller awaitActive() {
      while (true) {
        for (Map.Entry<Integer, Controller> each : controllers.entrySet()) {
          if (runs(each.getKey())
              && each.getValue().isActive()
              && quorum.leader().orElse(-1) == each.getKey()) {
            return each.getValue();
          }
        }
        sleepMillis(10);
      }
    }

    void sleepMillis(long millis) {
      world.threads().sleep(millis * MILLISECOND_NANOS);
    }
  }

  @FunctionalInterface
  private interface Body {
    void run(Cluster cluster) throws Exception;
  }

  private static Cluster simulate(long seed, SimulatedQuorumOptions options, Body body) {
    SimulatedWorld world = new SimulatedWorld(seed, SimulationOptions.defaults());
    Cluster cluster = new Cluster(world, options);
    world.run(() -> {
      for (int id = 1; id <= NODES; id++) {
        cluster.start(id);
      }
      body.run(cluster);
    });
    assertThat(cluster.violations).as("seed %s", seed).isEmpty();
    return cluster;
  }

  /** Registers two brokers, of which the first leads so many topics that no entry can fence it. */
  private static FenceBrokers brokerWithManyTopics(Controller controller) {
    List<Long> epochs = new ArrayList<>();
    for (int id : List.of(1, 2)) {
      var broker =
          new RegisterBroker.Identity(
              id, new Uuid(7, id), Optional.empty(), List.of(), List.of(), List.of());
      epochs.add(controller.submit(RegisterBroker.standalone(broker)).join().epoch());
    }
    for (int first = 0; first < MANY_TOPICS; first += 10_000) {
      List<MetadataRecord> records = new ArrayList<>();
      for (int i = first; i < first + 10_000; i++) {
        var partition = new PartitionImage(List.of(1, 2), List.of(1, 2), 1, 0, 0);
        records.add(new MetadataRecord.TopicCreated("t" + i, new Uuid(8, i)));
        records.add(new MetadataRecord.PartitionAdded(new Uuid(8, i), 0, partition));
      }
      controller.submit(fromNode((_, _) -> new Decision<>(records, true))).join();
    }
    Cause cause = Cause.of(Cause.Type.SESSION_TIMEOUT, 1);
    return new FenceBrokers(List.of(new FenceBrokers.Incarnation(epochs.getFirst(), cause)));
  }

  private static <A> Command<A> fromNode(Command<A> command) {
    return new Command<>() {
      @Override
      public Decision<A> decide(ClusterImage image, long nowMs) {
        return command.decide(image, nowMs);
      }

      @Override
      public boolean isFromClusterNode() {
        return true;
      }
    };
  }

  @Test
  @Tag("slow")
  void aBrokerIsFencedHoweverManyTopicsItLeads() {
    simulate(
        1,
        SimulatedQuorumOptions.defaults(),
        cluster -> {
          Controller active = cluster.awaitActive();
          FenceBrokers fence = brokerWithManyTopics(active);
          long before = active.image().version();

          assertThat(active.submit(fence).join()).containsExactly(1);

          assertThat(active.image().version()).isGreaterThan(before + 1);
          assertThat(active.image().broker(1).orElseThrow().fenced()).isTrue();
          assertThat(Elections.leadsAny(active.image(), 1)).isFalse();
        });
  }

  /** Stores three settings of 3 MiB each, which need three entries. */
  private static Command<Boolean> largeChange() {
    Optional<String> value = Optional.of("x".repeat(3 << 20));
    List<MetadataRecord> records =
        Stream.of("a", "b", "c")
            .<MetadataRecord>map(name -> new MetadataRecord.ConfigChanged(TOPIC, name, value))
            .toList();
    return fromNode((_, _) -> new Decision<>(records, true));
  }

  /** Each node takes a snapshot after each entry, so the crashed one restarts amid the parts. */
  @ParameterizedTest
  @ValueSource(ints = {1, 2})
  void aLargeChangeTakesEffectWhollyOrNotAtAllIfTheControllerCrashesAmidIt(int committedParts) {
    simulate(
        1,
        SimulatedQuorumOptions.defaults().withSnapshotsAfter(1),
        cluster -> {
          Controller first = cluster.awaitActive();
          int node = cluster.quorum.leader().orElseThrow();
          long crashVersion = first.image().version() + committedParts;
          Set<Integer> seenCounts = new TreeSet<>();
          for (Controller each : cluster.controllers.values()) {
            each.onImage(image -> seenCounts.add(image.configsOf(TOPIC).size()));
          }
          first.onImage(image -> {
            if (image.version() == crashVersion) {
              cluster.world.machine("n" + node).crash(CrashMode.KEEP_ALL);
            }
          });
          var _ = first.submit(largeChange());
          cluster.sleepMillis(5_000);
          assertThat(cluster.runs(node)).isFalse();
          assertThat(cluster.awaitActive().image().configsOf(TOPIC)).isEmpty();

          cluster.healAll();
          cluster.awaitActive().submit(largeChange()).join();
          cluster.sleepMillis(5_000);

          assertThat(seenCounts).containsExactly(0, 3);
          assertThat(cluster.controllers.values().stream().map(it -> it.image().digest()))
              .containsOnly(cluster.awaitActive().image().digest());
        });
  }

  /**
   * The leader changes, dies and is cut off. At the end all acknowledged changes exist and no
   * refused one does. No number was given twice, each epoch had one active controller, and all
   * nodes have the same image.
   */
  @Test
  void acknowledgedChangesSurviveAllFaultsOnEveryController() {
    int unknown = 0;
    int acknowledged = 0;
    for (long seed : Seeds.atLeast(25)) {
      Cluster done =
          simulate(
              seed,
              SimulatedQuorumOptions.defaults()
                  .withMessageFaults(10, 10)
                  .withResponseFaults(DelayRange.ofMicros(0, 20_000), 20)
                  .withSnapshotsAfter(3),
              cluster -> {
                cluster.awaitActive();
                for (int i = 0; i < 60; i++) {
                  cluster.trouble();
                  cluster.submitEverywhere("s" + i);
                  cluster.sleepMillis(cluster.world.randomness().nextInt(200));
                }
                cluster.healAll();
                settle(cluster);
              });
      ClusterImage image = done.controllers.values().iterator().next().image();
      for (Controller controller : done.controllers.values()) {
        assertThat(controller.image()).isEqualTo(image);
      }
      assertThat(image.configsOf(TOPIC).keySet()).containsAll(done.acknowledged);
      assertThat(image.configsOf(TOPIC).keySet()).doesNotContainAnyElementsOf(done.refused);
      assertThat(done.numbers).doesNotHaveDuplicates();
      assertThat(done.activeInEpoch).allSatisfy((epoch, ids) -> assertThat(ids).hasSize(1));
      acknowledged += done.acknowledged.size();
      unknown += done.unknown.size();
    }
    assertThat(acknowledged).isGreaterThan(300);
    assertThat(unknown).as("changes whose outcome was unknown").isPositive();
  }

  private static void settle(Cluster cluster) {
    cluster.sleepMillis(2_000);
    Controller active = cluster.awaitActive();
    active.submit(Cluster.setting("last")).join();
    for (Controller controller : cluster.controllers.values()) {
      controller.awaitVersion(active.image().version()).join();
    }
    cluster.sleepMillis(2_000);
  }

  @Test
  void aReadBarrierLetsAnyNodeSeeWhatWasAcknowledgedAnywhere() {
    for (long seed : Seeds.atLeast(10)) {
      simulate(
          seed,
          SimulatedQuorumOptions.defaults(),
          cluster -> {
            Controller active = cluster.awaitActive();
            for (int i = 0; i < 10; i++) {
              String name = "s" + i;
              active.submit(Cluster.setting(name)).join();
              for (Controller controller : cluster.controllers.values()) {
                controller.readBarrier().join();
                assertThat(controller.image().configsOf(TOPIC)).containsKey(name);
              }
            }
          });
    }
  }

  @Test
  void anIsolatedControllerFailsItsRequestsPromptly() {
    simulate(
        3,
        SimulatedQuorumOptions.defaults(),
        cluster -> {
          Controller old = cluster.awaitActive();
          int oldId = cluster.quorum.leader().orElseThrow();
          cluster.isolate(oldId, true);
          CompletableFuture<Long> lost = old.submit(Cluster.setting("lost"));
          cluster.sleepMillis(1);
          CompletableFuture<Long> waits = old.submit(Cluster.setting("waits"));
          while (old.isActive()) {
            cluster.sleepMillis(1);
          }
          cluster.sleepMillis(1);
          assertThat(lost).isNotDone();
          assertThat(waits.exceptionNow()).isInstanceOf(NotControllerException.class);
          cluster.sleepMillis(1_000);
          assertThat(lost.exceptionNow()).isInstanceOf(TimeoutException.class);
          assertThat(old.submit(Cluster.setting("refused")).exceptionNow())
              .isInstanceOf(NotControllerException.class);
          Controller next = cluster.awaitActive();
          assertThat(next).isNotSameAs(old);
          next.submit(Cluster.setting("kept")).join();
          cluster.healAll();
          cluster.sleepMillis(2_000);
          old.readBarrier().join();
          assertThat(old.image().configsOf(TOPIC)).containsOnlyKeys("kept");
          old.close();
        });
  }
}
