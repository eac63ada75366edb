package io.barnabas.control;

import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.Command;
import io.barnabas.metadata.Decision;
import io.barnabas.metadata.MetadataRecord;
import io.barnabas.metadata.PartitionImage;
import io.barnabas.metadata.cluster.AllocateProducerIds;
import io.barnabas.metadata.partition.AlterPartition;
import io.barnabas.metadata.partition.ElectLeaders;
import io.barnabas.quorum.QuorumMember;
import io.barnabas.quorum.simulated.SimulatedQuorum;
import io.barnabas.quorum.simulated.SimulatedQuorumOptions;
import io.barnabas.world.simulated.DelayRange;
import io.barnabas.world.simulated.SimulatedMachine;
import io.barnabas.world.simulated.SimulatedWorld;
import io.barnabas.world.simulated.SimulationException;
import io.barnabas.world.simulated.SimulationOptions;
import io.barnabas.world.simulated.filesystem.CrashMode;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import org.apache.kafka.common.ElectionType;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.NotControllerException;

/**
 * Controllers on a simulated quorum get all kinds of commands while nodes crash, are cut off and
 * return. Checks every commit, and compares every response with the commits.
 */
final class ClusterSimulation {
  private static final int STEPS = 50;
  private static final long MILLISECOND_NANOS = 1_000_000;
  private static final String CLUSTER = "cluster";

  private final SimulatedWorld world;
  private final SimulatedQuorum quorum;
  private final List<QuorumMember> members = new ArrayList<>();
  private final List<Controller> controllers = new ArrayList<>();
  private final History history = new History(CLUSTER);
  private final ClusterCommands commands;
  private final Set<Uuid> refused = new HashSet<>();
  private final Set<Long> blocks = new HashSet<>();
  private final List<AssertionError> violations = new ArrayList<>();
  private int responded;

  /**
   * Makes a cluster of one of several shapes.
   *
   * @param nodes 3 or more; only the first three to five have a vote
   */
  private ClusterSimulation(SimulatedWorld world, int nodes) {
    this.world = world;
    commands = new ClusterCommands(world.randomness());
    for (int id = 1; id <= nodes; id++) {
      members.add(new QuorumMember(id, new UUID(id, id), "n" + id, 9093));
    }
    int voters = nodes > 3 && below(2) == 0 ? nodes : 3;
    SimulatedQuorumOptions options =
        SimulatedQuorumOptions.defaults()
            .withMessageFaults(below(3) * 10, below(3) * 10)
            .withResponseFaults(DelayRange.ofMicros(0, below(3) * 10_000L), below(3) * 20)
            .withSnapshotsAfter(5 + below(40));
    quorum = new SimulatedQuorum(world, options, members.subList(0, voters));
  }

  /**
   * Runs a seed.
   *
   * @throws AssertionError if something was wrong; the message has the seed
   */
  static ClusterSimulation run(long seed) {
    SimulatedWorld world =
        new SimulatedWorld(seed, SimulationOptions.defaults().withInterleaving(20, 50));
    ClusterSimulation simulation = new ClusterSimulation(world, 3 + (int) Math.floorMod(seed, 3L));
    try {
      world.run(() -> simulation.run(STEPS));
    } catch (SimulationException | AssertionError e) {
      throw new AssertionError("seed " + seed + ": " + e.getMessage(), e);
    }
    return simulation;
  }

  /** The number of acknowledged changes. */
  int responded() {
    return responded;
  }

  long version() {
    return history.version();
  }

  private void run(int steps) throws IOException {
    for (QuorumMember member : members) {
      controllers.add(start(member));
    }
    await(() -> controllers.stream().anyMatch(Controller::isActive));
    for (int step = 0; step < steps; step++) {
      for (int i = below(4); i >= 0; i--) {
        ask();
      }
      sleep(below(30));
      checkViolations();
      if (below(8) == 0) {
        trouble();
      }
    }
    healAll();
    await(this::agree);
    checkViolations();
    checkRefused();
  }

  private Controller start(QuorumMember member) throws IOException {
    SimulatedMachine machine = world.machine(name(member.nodeId()));
    Controller controller =
        Controller.start(
            machine,
            new CheckedQuorum(quorum.open(machine, member), history::committed),
            CLUSTER,
            cause -> {
              throw new AssertionError("a node failed", cause);
            });
    controller.onImage(history::has);
    return controller;
  }

  private static String name(int id) {
    return "n" + id;
  }

  // --- commands

  /**
   * Submits a command, mostly to the active controller as other nodes know it, made from the image
   * of any node.
   */
  private void ask() {
    ClusterImage known = controllers.get(below(members.size())).image();
    int to =
        quorum.leader().isPresent() && below(5) > 0
            ? quorum.leader().getAsInt()
            : 1 + below(members.size());
    Command<?> command = commands.next(known);
    if (!world.machine(name(to)).isCrashed()) {
      submit(controllers.get(to - 1), command);
    }
  }

  private final class Tracked<A> implements Command<A> {
    private final Command<A> command;
    private final Set<Uuid> topics = new HashSet<>();
    private List<MetadataRecord> records = List.of();

    Tracked(Command<A> command) {
      this.command = command;
    }

    @Override
    public Decision<A> decide(ClusterImage image, long nowMs) {
      Decision<A> decision = command.decide(image, nowMs);
      records = decision.records();
      for (MetadataRecord record : records) {
        if (record instanceof MetadataRecord.TopicCreated created) {
          topics.add(created.id());
        }
      }
      if (command instanceof ElectLeaders elect && elect.type() == ElectionType.UNCLEAN) {
        rememberReigns(records);
      }
      return decision;
    }
  }

  private void rememberReigns(List<MetadataRecord> records) {
    for (MetadataRecord record : records) {
      if (record instanceof MetadataRecord.LeadersChanged changed) {
        for (MetadataRecord.LeaderAndIsr each : changed.partitions()) {
          history.uncleanByHand.add(
              new ImageInvariants.Reign(changed.topicId(), each.partition(), each.leaderEpoch()));
        }
      }
    }
  }

  private <A> void submit(Controller to, Command<A> command) {
    Tracked<A> tracked = new Tracked<>(command);
    CompletableFuture<A> _ =
        to.submit(tracked)
            .whenComplete((response, failure) -> {
              if (failure == null) {
                noting(() -> responded(to, tracked, response));
              } else if (failure instanceof NotControllerException) {
                refused.addAll(tracked.topics);
              }
            });
  }

  /** Keeps the exception of a check, which a future would swallow. */
  private void noting(Runnable check) {
    try {
      check.run();
    } catch (AssertionError e) {
      violations.add(e);
    }
  }

  private void checkViolations() {
    if (!violations.isEmpty()) {
      throw violations.getFirst();
    }
  }

  /**
   * Checks that all records of a response were committed together, and that the responding node has
   * them.
   */
  private void responded(Controller by, Tracked<?> tracked, Object response) {
    responded++;
    if (!tracked.records.isEmpty() && !history.has(tracked.records, by.image().version())) {
      throw new AssertionError(
          "%s was answered with %s, but %s were not committed together"
              .formatted(tracked.command, response, tracked.records));
    }
    if (tracked.command instanceof AlterPartition command) {
      checkNotStale(command, (List<?>) response);
    }
    if (response instanceof AllocateProducerIds.Block block
        && block.length() > 0
        && !blocks.add(block.firstId())) {
      throw new AssertionError("producer ids given twice: " + block);
    }
  }

  /** Checks that a leader with an outdated view of a partition is refused. */
  private static void checkNotStale(AlterPartition command, List<?> results) {
    for (int i = 0; i < results.size(); i++) {
      AlterPartition.Change change = command.changes().get(i);
      AlterPartition.Result result = (AlterPartition.Result) results.get(i);
      PartitionImage state = result.state().orElse(null);
      if (state != null
          && (state.leaderEpoch() < change.leaderEpoch()
              || state.partitionEpoch() - change.partitionEpoch() > 1)) {
        throw new AssertionError("a stale leader was heard: %s, %s".formatted(change, state));
      }
    }
  }

  // --- faults

  private void trouble() throws IOException {
    int id = 1 + below(members.size());
    switch (below(7)) {
      case 0, 1 -> {
        if (world.machine(name(id)).isCrashed()) {
          restart(id);
        } else {
          world.machine(name(id)).crash(CrashMode.RANDOM);
        }
      }
      case 2 -> isolate(id, true);
      case 3, 4 -> healAll();
      case 5 -> quorum.elect(id);
      default -> isolate(quorum.leader().orElse(id), true);
    }
  }

  private void restart(int id) throws IOException {
    world.restart(name(id));
    controllers.set(id - 1, start(members.get(id - 1)));
  }

  private void isolate(int id, boolean cut) {
    for (int other = 1; other <= members.size(); other++) {
      if (other != id && cut) {
        world.cut(name(id), name(other));
      } else if (other != id) {
        world.heal(name(id), name(other));
      }
    }
  }

  private void healAll() throws IOException {
    for (int id = 1; id <= members.size(); id++) {
      isolate(id, false);
      if (world.machine(name(id)).isCrashed()) {
        restart(id);
      }
    }
  }

  // --- the end

  private void await(BooleanSupplier condition) {
    int waits = 0;
    while (!condition.getAsBoolean()) {
      if (waits++ > 1_000) {
        throw new AssertionError(
            "no agreement on %s entries: %s"
                .formatted(
                    history.version(),
                    controllers.stream()
                        .map(each -> each.leadership() + " at " + each.image().version())
                        .toList()));
      }
      sleep(20);
    }
  }

  private boolean agree() {
    return controllers.stream().anyMatch(Controller::isActive)
        && controllers.stream()
            .allMatch(controller ->
                controller.image().version() == history.version()
                    && controller.image().equals(history.at(history.version())));
  }

  private void checkRefused() {
    for (long version = 1; version <= history.version(); version++) {
      if (history.at(version).topics().keySet().stream().anyMatch(refused::contains)) {
        throw new AssertionError("a refused change was made in version " + version);
      }
    }
  }

  private void sleep(long millis) {
    world.threads().sleep(millis * MILLISECOND_NANOS);
  }

  private int below(int bound) {
    return world.randomness().nextInt(bound);
  }
}
