package io.barnabas.clusters.simulation;

import io.barnabas.api.StartupException;
import io.barnabas.clusters.fixtures.SimulatedCluster;
import io.barnabas.clusters.simulation.causes.EventChecker;
import io.barnabas.clusters.simulation.causes.InjectedFaults;
import io.barnabas.clusters.simulation.causes.InjectedFaults.Fault;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.quorum.simulated.SimulatedQuorum;
import io.barnabas.quorum.simulated.SimulatedQuorumOptions;
import io.barnabas.server.Node;
import io.barnabas.server.NodeParts;
import io.barnabas.server.NodeWatch;
import io.barnabas.world.simulated.DelayRange;
import io.barnabas.world.simulated.SimulatedMachine;
import io.barnabas.world.simulated.SimulatedWorld;
import io.barnabas.world.simulated.filesystem.CrashMode;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The nodes of a {@link SimulatedCluster} under the simulation's faults. It records each fault, and
 * restarts a node that has failed or crashed after a while.
 */
public final class Nodes {
  public static final String DATA = "/data";
  public static final String MORE_DATA = "/more";
  public static final int PORT = SimulatedCluster.PORT;
  public static final int USER_PORT = 9095;

  /** The second directory may fail without the node. */
  public static final Map<String, String> TWO_DIRECTORIES =
      Map.of("log.dirs", DATA + "," + MORE_DATA);

  /** Times are short, so that a run is. */
  private static final Map<String, String> USUAL_SETTINGS =
      Map.of(
          "auto.create.topics.enable", "false",
          "broker.heartbeat.interval.ms", "120",
          "broker.session.timeout.ms", "500",
          "replica.lag.time.max.ms", "450",
          "replica.fetch.wait.max.ms", "150",
          "replica.high.watermark.checkpoint.interval.ms", "500",
          "log.flush.offset.checkpoint.interval.ms", "1000",
          "log.segment.delete.delay.ms", "300",
          "leader.imbalance.check.interval.seconds", "2",
          "balancer.mode", "off");

  private static final long MILLISECOND_NANOS = 1_000_000;
  private static final int LONGEST_ABSENCE_MS = 700;

  /** From a start to an end. */
  private static final class Life {
    final NodeWatch watch = new NodeWatch();
    @Nullable Node node;
    boolean ending;
  }

  private final SimulatedWorld world;
  private final long diskBytes;
  private final SimulatedCluster cluster;
  private List<Integer> ids;

  private int nextId;
  private final Map<Integer, Life> lives = new HashMap<>();

  /** Why nodes ended on their own, for the message of a failed run. */
  private final List<String> failures = new ArrayList<>();

  private final Map<Integer, FileChange> beforeStart = new HashMap<>();
  private final InjectedFaults faults = new InjectedFaults();
  private final EventChecker events;

  private IntConsumer onEntry = id -> {};
  private Consumer<String> onFault = _ -> {};
  private boolean powerLost;
  private boolean healed;

  Nodes(
      SimulatedWorld world, int firstId, int count, long diskBytes, Map<String, String> settings) {
    this.world = world;
    this.diskBytes = diskBytes;
    events = new EventChecker(world.clock(), faults);
    nextId = firstId + count;
    SimulatedQuorumOptions options =
        SimulatedQuorumOptions.defaults()
            .withMessageFaults(
                world.randomness().nextInt(3) * 20, world.randomness().nextInt(3) * 20)
            .withSnapshotsAfter(10 + world.randomness().nextInt(100));
    cluster = new SimulatedCluster(world, firstId, count, options, USUAL_SETTINGS);
    settings.forEach(cluster::change);
    ids = cluster.voters();
  }

  public static String machine(int id) {
    return SimulatedCluster.machine(id);
  }

  static InetSocketAddress address(int id) {
    return InetSocketAddress.createUnresolved(machine(id), PORT);
  }

  /** The nodes that the cluster is to have now. */
  public List<Integer> ids() {
    return ids;
  }

  /** The nodes that bootstrapped the quorum. */
  public List<Integer> voters() {
    return cluster.voters();
  }

  /** Adds a node that is only a broker, and does not start it. */
  public int addBroker() {
    // The other clusters of this world begin at 11, 21 and so on, and an id names a machine.
    nextId += nextId % 10 == 1 ? 100 : 0;
    ids = Stream.concat(ids.stream(), Stream.of(nextId)).toList();
    return nextId++;
  }

  /** Adds a spare controller that is a broker too, and does not start it. */
  public int addController() {
    int id = addBroker();
    cluster.addSpareController(id);
    return id;
  }

  public boolean isController(int id) {
    return cluster.isController(id);
  }

  /** Starts a retired node after all. */
  public void readmit(int id) {
    ids = Stream.concat(ids.stream(), Stream.of(id)).sorted().toList();
    on(id).disk().crashAtOperation(-1, CrashMode.KEEP_ALL);
    on(id).disk().heal();
    start(id);
  }

  /** Sets the wall clocks of the nodes right. */
  public void correctClocks() {
    ids.forEach(id -> correctClock(on(id)));
  }

  private void correctClock(SimulatedMachine machine) {
    machine.jumpWallClock(world.clock().wallTimeMillis() - machine.clock().wallTimeMillis());
  }

  /** A new machine's clock knows of no jump, not even of one that all clocks have made. */
  private SimulatedMachine restart(int id) {
    SimulatedMachine machine = world.restart(machine(id));
    correctClock(machine);
    return machine;
  }

  /** Ends a node for good. */
  public void retire(int id) {
    ids = ids.stream().filter(each -> each != id).toList();
    kill(id, CrashMode.KEEP_ALL);
  }

  /** Changes all nodes' files, for their next start. {id} in the value is the node's id. */
  public void set(String setting, String value) {
    cluster.change(setting, value);
  }

  /** Gives all nodes a listener with SASL, at {@link #USER_PORT}. */
  public void addUserListener() {
    cluster.addListener("SASL_PLAINTEXT", USER_PORT);
  }

  /** Changes one node's file. */
  public void set(int id, String setting, String value) {
    cluster.change(id, setting, value);
  }

  long diskBytes() {
    return diskBytes;
  }

  public SimulatedQuorum quorum() {
    return cluster.quorum();
  }

  /** Notes a fault, so that the cluster may name it as a cause. */
  public void injected(Fault fault, int... nodes) {
    faults.add(fault, nodes);
    if (nodes[0] != InjectedFaults.OPERATOR) {
      onFault.accept("  %s at %s".formatted(fault, Arrays.toString(nodes)));
    }
  }

  void onFault(Consumer<String> listener) {
    onFault = listener;
  }

  public boolean hasInjected(int id, Fault... anyOf) {
    return faults.hit(id, anyOf);
  }

  /** Tells a listener of each entry of the cluster metadata, once. It must not wait. */
  public void onEntry(EventChecker.Listener listener) {
    events.add(listener);
  }

  public boolean hasInjected(Fault fault) {
    return faults.hitAny(fault);
  }

  public InjectedFaults faults() {
    return faults;
  }

  public EventChecker events() {
    return events;
  }

  public SimulatedMachine on(int id) {
    return world.machine(machine(id));
  }

  // --- lives

  /** Starts a node, if it does not run. */
  public void start(int id) {
    if (lives.containsKey(id) || !ids.contains(id)) {
      return;
    }
    SimulatedMachine machine = on(id).isCrashed() ? restart(id) : on(id);
    Life life = new Life();
    lives.put(id, life);
    machine.threads().startPlatform("node-" + id, () -> live(id, machine, life));
  }

  private void live(int id, SimulatedMachine machine, Life life) {
    changeFilesIfDue(id, machine);
    try {
      Node node =
          cluster.startNode(
              id,
              life.watch,
              quorum ->
                  ToldQuorum.of(
                      quorum,
                      () -> onEntry.accept(id),
                      (index, state) -> events.see(id, index, state)));
      life.node = node;
      Optional<String> failure = node.awaitTermination();
      if (failure.isPresent()) {
        failures.add(id + ": " + failure.get());
        endSoon(id, life);
        node.close();
      }
    } catch (StartupException e) {
      failures.add(id + ": " + e.getMessage());
      endSoon(id, life);
    }
  }

  /** The process ends, whether all of it could be stopped or not. */
  private void endSoon(int id, Life life) {
    life.ending = true;
    later(
        world.randomness().nextInt(300),
        () -> {
          if (lives.get(id) == life) {
            int absenceMs = world.randomness().nextInt(LONGEST_ABSENCE_MS);
            end(id, CrashMode.KEEP_ALL);
            later(absenceMs, () -> start(id));
          }
        });
  }

  /** A change of the files of a node that does not run. */
  public interface FileChange {
    void make(int id, SimulatedMachine machine) throws IOException;
  }

  /** Changes the files of a node just before it starts the next time. */
  public void changeFilesAtNextStart(int id, FileChange change) {
    beforeStart.put(id, change);
  }

  private void changeFilesIfDue(int id, SimulatedMachine machine) {
    FileChange change = beforeStart.remove(id);
    try {
      if (change != null) {
        change.make(id, machine);
      }
    } catch (IOException e) {
      // A fault of the disk has hit the change, which stays half done.
      failures.add("%s: %s: %s".formatted(id, change, e));
    }
  }

  /** Ends all nodes at once, and starts each one when its files are changed. Waits for nothing. */
  public void changeFiles(FileChange change) {
    for (int id : ids) {
      kill(id, CrashMode.KEEP_ALL);
      SimulatedMachine machine = restart(id);
      machine
          .threads()
          .startPlatform(
              "files-" + id,
              () -> {
                try {
                  change.make(id, machine);
                } catch (IOException e) {
                  throw new UncheckedIOException(e);
                }
                start(id);
              });
    }
  }

  /** Ends a node without warning; it comes back after a while. */
  public void crash(int id, CrashMode mode) {
    crash(id, mode, ClusterRun.below(world, LONGEST_ABSENCE_MS));
  }

  public void crash(int id, CrashMode mode, int absenceMs) {
    kill(id, mode);
    later(absenceMs, () -> start(id));
  }

  /** Ends a node without warning, until it is started. */
  public void kill(int id, CrashMode mode) {
    crashInjected(id, mode);
    end(id, mode);
  }

  private void crashInjected(int id, CrashMode mode) {
    injected(Fault.CRASH, id);
    if (mode != CrashMode.KEEP_ALL) {
      powerLost = true;
      injected(Fault.POWER_LOSS, id);
    }
  }

  private void end(int id, CrashMode mode) {
    lives.remove(id);
    on(id).crash(mode);
  }

  /** Ends a node in the middle of what it does to its disk, if that is soon; it comes back. */
  void crashAtOperation(int id, long operation, CrashMode mode) {
    crashInjected(id, mode);
    on(id).disk().crashAtOperation(operation, mode);
    SimulatedMachine machine = on(id);
    later(
        world.randomness().nextInt(LONGEST_ABSENCE_MS),
        () -> {
          if (machine == on(id) && machine.isCrashed()) {
            lives.remove(id);
            start(id);
          } else {
            machine.disk().crashAtOperation(-1, CrashMode.KEEP_ALL);
          }
        });
  }

  /** Stops a node in good order, if it runs; it comes back after a while. */
  public void stop(int id) {
    Life life = lives.get(id);
    if (life == null || life.node == null || life.ending || on(id).isCrashed()) {
      return;
    }
    injected(Fault.STOP, id);
    Node node = life.node;
    life.ending = true;
    on(id)
        .threads()
        .startPlatform(
            "stop-" + id,
            () -> {
              node.close();
              endSoon(id, life);
            });
  }

  /** Calls back with the number of each node that has heard of an entry of the cluster metadata. */
  void onNews(IntConsumer callback) {
    onEntry = callback;
  }

  /** Whether faults are over. */
  public boolean isHealed() {
    return healed;
  }

  /** Whether what was not fsynced may have been lost somewhere. */
  public boolean isPowerLost() {
    return powerLost;
  }

  public void later(long ms, Runnable action) {
    world
        .threads()
        .startVirtual(
            "later",
            () -> {
              world.threads().sleep(ms * MILLISECOND_NANOS);
              action.run();
            });
  }

  /** Ends all faults for good, and starts all nodes that do not run. */
  public void heal(List<String> clients) {
    healed = true;
    repair(clients);
  }

  /** Ends the present faults, and starts all nodes that do not run. */
  void repair(List<String> clients) {
    List<String> all = new ArrayList<>(clients);
    ids.forEach(id -> all.add(machine(id)));
    for (String a : all) {
      all.stream().filter(b -> a.compareTo(b) < 0).forEach(b -> world.heal(a, b));
    }
    for (int id : ids) {
      quorum().heal(id);
      on(id).disk().crashAtOperation(-1, CrashMode.KEEP_ALL);
      on(id).resume();
      on(id).relieve();
      if (hasInjected(id, Fault.DISK_ERROR, Fault.FULL_DISK)
          && on(id).disk().exists(Path.of(MORE_DATA))) {
        // A directory that has failed is used again only after the next start.
        injected(Fault.CRASH, id);
        on(id).crash(CrashMode.KEEP_ALL);
      }
      if (on(id).isCrashed()) {
        lives.remove(id);
      }
      on(id).disk().heal();
      on(id).disk().resize(diskBytes);
      start(id);
    }
  }

  /** Makes all operations of a disk slow for a while. */
  public void slowDisk(int id, long fromMicros, long toMicros, long forMs) {
    injected(Fault.SLOW_DISK, id);
    on(id).disk().slowDown(DelayRange.ofMicros(fromMicros, toMicros));
    later(forMs, () -> on(id).disk().heal());
  }

  // --- what they know

  /** The nodes that have started and do not end. */
  public List<Integer> running() {
    return ids.stream().filter(id -> node(id).isPresent()).toList();
  }

  private Optional<Node> node(int id) {
    return Optional.ofNullable(lives.get(id))
        .filter(life -> !life.ending && !on(id).isCrashed())
        .map(life -> life.node);
  }

  /** What the console of a running node reads. */
  public NodeParts parts(int id) {
    return findParts(id).orElseThrow();
  }

  public Optional<NodeParts> findParts(int id) {
    return Optional.ofNullable(lives.get(id)).flatMap(life -> life.watch.parts());
  }

  public Optional<ClusterImage> image(int id) {
    return node(id).map(Node::image);
  }

  /** The newest image that a running node has. */
  public ClusterImage newest() {
    return running().stream()
        .flatMap(id -> image(id).stream())
        .max(Comparator.comparingLong(ClusterImage::version))
        .orElseGet(() -> ClusterImage.empty(""));
  }

  @Override
  public String toString() {
    return "running " + running() + ", ended on their own " + failures;
  }
}
