package io.barnabas.clusters.simulation;

import io.barnabas.clusters.fixtures.SimulatedCluster;
import io.barnabas.clusters.simulation.causes.InjectedFaults.Fault;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.world.simulated.DelayRange;
import io.barnabas.world.simulated.DiskOperation;
import io.barnabas.world.simulated.SimulatedMachine;
import io.barnabas.world.simulated.SimulatedWorld;
import io.barnabas.world.simulated.WorldEvent.Sent;
import io.barnabas.world.simulated.filesystem.CrashMode;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;

/** What goes wrong with the machines, disks and networks of any cluster. */
public final class Faults {
  private static final int PERCENT = 9;

  private final ClusterRun run;
  private final SimulatedWorld world;
  private final Nodes nodes;

  private final List<String> clients;

  /** With the other machines that talk to its nodes. */
  public Faults(ClusterRun run, List<String> clients) {
    this.run = run;
    this.clients = clients;
    world = run.world();
    nodes = run.nodes();
  }

  public List<Action> actions() {
    return List.of(
        fault("crash", 2 * PERCENT, this::crash),
        Action.fault("crash a leader", 2 * PERCENT, this::crashLeader),
        fault("crash all", PERCENT, this::crashAll),
        fault("crash in a disk operation", PERCENT, this::crashSoon),
        fault("crash behind", PERCENT, this::crashBehind),
        fault("stop", PERCENT, this::stop),
        fault("pause", PERCENT, this::pause),
        fault("overload", PERCENT, this::overload),
        fault("late responses", PERCENT / 2, this::delayResponses),
        fault("clock jump", PERCENT, this::jumpClock),
        fault("break a link", 2 * PERCENT, this::breakNetwork),
        fault("isolate", PERCENT, this::isolate),
        fault("cut off a client", PERCENT, this::cutOffClient),
        fault("slow disk", PERCENT, this::slowDisk),
        fault("full disk", PERCENT, this::fullDisk),
        fault("disk error", PERCENT, this::failDisk),
        Action.fault("move the controller", PERCENT, () -> nodes.quorum().elect(anyNode())));
  }

  /** One that always takes effect. */
  private static Action fault(String name, int percent, Runnable fault) {
    return Action.fault(
        name,
        percent,
        () -> {
          fault.run();
          return true;
        });
  }

  private int anyNode() {
    return nodes.ids().get(run.below(nodes.ids().size()));
  }

  /** The only one that has some topic. */
  private OptionalInt lonely() {
    ClusterImage image = nodes.newest();
    return run.topics().stream()
        .filter(run::isAlone)
        .flatMap(name -> image.topicByName(name).stream())
        .map(topic -> topic.partitions().get(0))
        .filter(partition -> partition.replicas().size() == 1)
        .mapToInt(partition -> partition.replicas().getFirst())
        .findFirst();
  }

  private CrashMode anyMode() {
    return anyMode(run);
  }

  public static CrashMode anyMode(ClusterRun run) {
    List<CrashMode> modes = List.of(CrashMode.values());
    return modes.get(run.below(modes.size()));
  }

  // --- machines

  private void crash() {
    nodes.crash(anyNode(), anyMode());
  }

  private boolean crashLeader() {
    Optional<Integer> leader =
        run.somePartition().flatMap(it -> run.leader(it.topic(), it.partition()));
    leader.ifPresent(id -> nodes.crash(id, anyMode()));
    return leader.isPresent();
  }

  private void crashAll() {
    CrashMode mode = anyMode();
    nodes.ids().forEach(id -> nodes.crash(id, mode));
  }

  /** In the middle of what it does to its disk. */
  private void crashSoon() {
    int id = anyNode();
    long at = nodes.on(id).disk().operations() + run.below(20);
    nodes.crashAtOperation(id, at, anyMode());
  }

  /** While its disk is behind those of others, it alone or with all; it is soon back. */
  private void crashBehind() {
    int id = lonely().orElse(anyNode());
    nodes.slowDisk(id, 20_000, 200_000, 500);
    CrashMode mode = run.below(2) == 0 ? CrashMode.LOSE_UNFLUSHED : CrashMode.RANDOM;
    boolean all = run.below(3) == 0;
    nodes.later(
        run.below(400),
        () -> {
          if (nodes.isHealed()) {
            return;
          }
          nodes.on(id).disk().heal();
          if (all) {
            nodes.ids().stream()
                .filter(each -> each != id)
                .forEach(each -> nodes.crash(each, mode));
          }
          nodes.crash(id, mode, run.below(150));
        });
  }

  private void stop() {
    nodes.stop(anyNode());
  }

  private void pause() {
    int id = anyNode();
    var machine = nodes.on(id);
    nodes.injected(Fault.PAUSE, id);
    machine.pause();
    nodes.later(run.below(1_500), machine::resume);
  }

  /** One machine, or a host that all nodes share. */
  private void overload() {
    long maxDelayMicros = 1_000L * (1 + run.below(30));
    long forMs = run.below(1_500);
    List<Integer> ids = run.below(2) == 0 ? nodes.ids() : List.of(anyNode());
    ids.forEach(id -> overload(id, maxDelayMicros, forMs));
  }

  /** Makes all threads of a node late and its disk slow for a while, as other processes would. */
  private void overload(int id, long maxDelayMicros, long forMs) {
    nodes.injected(Fault.OVERLOAD, id);
    SimulatedMachine machine = nodes.on(id);
    machine.overload(DelayRange.ofMicros(0, maxDelayMicros));
    nodes.later(forMs, machine::relieve);
    nodes.slowDisk(id, 0, 10 * maxDelayMicros, forMs);
  }

  /** A node gets all its responses late, while its own requests arrive in time. */
  private void delayResponses() {
    int id = anyNode();
    long endNanos = run.now() + (300 + run.below(700)) * ClusterRun.MILLISECOND_NANOS;
    long delayNanos = (100 + run.below(300)) * ClusterRun.MILLISECOND_NANOS;
    nodes.injected(Fault.OVERLOAD, id);
    run.observe(event -> {
      if (event instanceof Sent sent
          && run.now() < endNanos
          && !nodes.isHealed()
          && sent.machine().equals(Nodes.machine(id))
          && sent.to().getPort() >= Nodes.PORT
          && sent.to().getPort() <= SimulatedCluster.QUORUM_PORT) {
        sent.reply().accept(delayNanos);
      }
    });
  }

  private void jumpClock() {
    int id = anyNode();
    nodes.injected(Fault.CLOCK_JUMP, id);
    nodes.on(id).jumpWallClock(run.below(7_200_000) - 3_600_000);
  }

  // --- the network

  private void breakNetwork() {
    int one = anyNode();
    List<Integer> others = nodes.ids().stream().filter(id -> id != one).toList();
    if (others.isEmpty()) {
      return;
    }
    int other = run.anyOf(others);
    nodes.injected(Fault.NETWORK, one, other);
    String a = Nodes.machine(one);
    String b = Nodes.machine(other);
    trouble(a, b);
    nodes.later(run.below(1_200), () -> world.heal(a, b));
  }

  private void trouble(String a, String b) {
    switch (run.below(5)) {
      case 0 -> world.cut(a, b);
      case 1 -> world.silence(a, b);
      case 2 -> world.silenceOneWay(a, b);
      case 3 -> world.slowDown(a, b, DelayRange.ofMicros(1_000, 150_000));
      default -> world.breakConnections(a, b);
    }
  }

  /** A node that no other reaches, while clients perhaps do. */
  private void isolate() {
    int id = anyNode();
    nodes.injected(Fault.NETWORK, id);
    boolean silently = run.below(2) == 0;
    List<String> others = new ArrayList<>();
    nodes.ids().stream().filter(each -> each != id).map(Nodes::machine).forEach(others::add);
    if (run.below(3) == 0) {
      others.addAll(clients);
    }
    for (String other : others) {
      if (silently) {
        world.silence(Nodes.machine(id), other);
      } else {
        world.cut(Nodes.machine(id), other);
      }
    }
    nodes.later(
        run.below(1_500), () -> others.forEach(other -> world.heal(Nodes.machine(id), other)));
  }

  private void cutOffClient() {
    String client = clients.get(run.below(clients.size()));
    String node = Nodes.machine(anyNode());
    trouble(client, node);
    nodes.later(run.below(800), () -> world.heal(client, node));
  }

  // --- disks

  private void slowDisk() {
    int id = anyNode();
    if (run.below(3) == 0) {
      nodes.slowDisk(id, 500_000, 1_500_000, run.below(2_000));
    } else {
      nodes.slowDisk(id, 1_000, 60_000, run.below(1_000));
    }
  }

  private void fullDisk() {
    int id = nodes.faults().withBadDisk(anyNode());
    nodes.injected(Fault.FULL_DISK, id);
    nodes.on(id).disk().resize(run.below(50_000));
    nodes.later(run.below(800), () -> nodes.on(id).disk().resize(nodes.diskBytes()));
  }

  private void failDisk() {
    List<DiskOperation> operations =
        List.of(
            DiskOperation.FSYNC,
            DiskOperation.APPEND,
            DiskOperation.READ,
            DiskOperation.RENAME,
            DiskOperation.CREATE,
            DiskOperation.TRUNCATE,
            DiskOperation.FSYNC_DIRECTORY);
    int id = nodes.faults().withBadDisk(anyNode());
    nodes.injected(Fault.DISK_ERROR, id);
    nodes.on(id).disk().failNext(operations.get(run.below(operations.size())));
  }
}
