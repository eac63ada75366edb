package io.barnabas.control;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.metadata.Command;
import io.barnabas.metadata.Decision;
import io.barnabas.metadata.MetadataRecord;
import io.barnabas.quorum.QuorumMember;
import io.barnabas.quorum.simulated.SimulatedQuorum;
import io.barnabas.quorum.simulated.SimulatedQuorumOptions;
import io.barnabas.world.simulated.SimulatedWorld;
import io.barnabas.world.simulated.SimulationOptions;
import io.barnabas.world.simulated.seeds.Seeds;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * The active controller is cut off or frozen while it serves readers. Another one takes over, and
 * the first one returns. No response may be older than the changes that were acknowledged before
 * its request.
 */
@Tag("seeded")
class ReplacedControllerSimulationTest {
  private static final Seeds SEEDS = Seeds.scaled(300);
  private static final int NODES = 3;
  private static final long MILLISECOND_NANOS = 1_000_000;

  @Test
  void noResponseIsOlderThanWhatWasAcknowledgedBefore() {
    int responses = 0;
    for (long seed : SEEDS) {
      responses += run(seed);
    }
    if (SEEDS.isFullScale()) {
      assertThat(responses).isGreaterThan(SEEDS.count());
    }
  }

  /** Runs a seed; says how many responses there were. */
  static int run(long seed) {
    SimulatedWorld world = new SimulatedWorld(seed, SimulationOptions.defaults());
    Cluster cluster = new Cluster(world);
    world.run(cluster::run);
    assertThat(cluster.stale).as("seed %s", seed).isEmpty();
    return cluster.responses;
  }

  private static final class Cluster {
    final SimulatedWorld world;
    final SimulatedQuorum quorum;
    final List<QuorumMember> members =
        IntStream.rangeClosed(1, NODES)
            .mapToObj(id -> new QuorumMember(id, new UUID(id, id), "n" + id, 9093))
            .toList();
    final List<Controller> controllers = new ArrayList<>();
    final List<String> stale = new ArrayList<>();
    int responses;

    /** The newest acknowledged value. */
    long acknowledged;

    Cluster(SimulatedWorld world) {
      this.world = world;
      quorum = new SimulatedQuorum(world, SimulatedQuorumOptions.defaults(), members);
    }

    void run() throws IOException {
      for (QuorumMember member : members) {
        var machine = world.machine("n" + member.nodeId());
        controllers.add(
            Controller.start(
                machine,
                quorum.open(machine, member),
                "cluster",
                cause -> stale.add("node %s failed: %s".formatted(member.nodeId(), cause))));
      }
      int old = awaitActiveOtherThan(0);
      write(old);
      readFor(old, world.randomness().nextInt(20));
      boolean frozen = world.randomness().nextInt(2) == 0;
      takeAway(old, frozen);
      int next = awaitActiveOtherThan(old);
      write(next);
      read(old);
      bringBack(old, frozen);
      readFor(old, 100);
    }

    private int awaitActiveOtherThan(int not) {
      while (true) {
        int leader = quorum.leader().orElse(0);
        if (leader != 0 && leader != not && controllers.get(leader - 1).isActive()) {
          return leader;
        }
        read(not == 0 ? 1 : not);
        sleepMillis(1 + world.randomness().nextInt(20));
      }
    }

    private void write(int id) {
      Command<Long> next =
          (image, nowMs) ->
              new Decision<>(
                  List.of(new MetadataRecord.ProducerIdsAllocated(image.nextProducerId() + 1)),
                  image.nextProducerId() + 1);
      acknowledged = controllers.get(id - 1).submit(next).join();
    }

    private void readFor(int id, int millis) {
      for (int i = 0; i < millis; i++) {
        read(id);
        sleepMillis(1);
      }
    }

    private void read(int id) {
      long before = acknowledged;
      CompletableFuture<Long> _ =
          controllers
              .get(id - 1)
              .submit((image, nowMs) ->
                  new Decision<>(List.<MetadataRecord>of(), Long.valueOf(image.nextProducerId())))
              .whenComplete((value, failure) -> {
                if (failure == null) {
                  responses++;
                  if (value < before) {
                    stale.add("node %s said %s after %s".formatted(id, value, before));
                  }
                }
              });
    }

    private void takeAway(int id, boolean frozen) {
      if (frozen) {
        world.machine("n" + id).pause();
      } else {
        others(id).forEach(other -> world.cut("n" + id, "n" + other));
      }
    }

    private void bringBack(int id, boolean frozen) {
      if (frozen) {
        world.machine("n" + id).resume();
      } else {
        others(id).forEach(other -> world.heal("n" + id, "n" + other));
      }
    }

    private static List<Integer> others(int id) {
      return IntStream.rangeClosed(1, NODES).filter(other -> other != id).boxed().toList();
    }

    private void sleepMillis(long millis) {
      world.threads().sleep(millis * MILLISECOND_NANOS);
    }
  }
}
