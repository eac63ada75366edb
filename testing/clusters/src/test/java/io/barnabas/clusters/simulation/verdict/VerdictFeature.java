package io.barnabas.clusters.simulation.verdict;

import io.barnabas.clusters.simulation.Action;
import io.barnabas.clusters.simulation.ClusterRun;
import io.barnabas.clusters.simulation.Nodes;
import io.barnabas.clusters.simulation.ReplicaFiles;
import io.barnabas.clusters.simulation.SharedTopic;
import io.barnabas.clusters.simulation.SimulatedFeature;
import io.barnabas.clusters.simulation.Simulation;
import io.barnabas.clusters.simulation.causes.InjectedFaults.Fault;
import io.barnabas.clusters.simulation.tools.SimpleProducer;
import io.barnabas.clusters.simulation.tools.Tools;
import io.barnabas.world.WorldThread;
import io.barnabas.world.simulated.filesystem.CrashMode;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import org.apache.kafka.common.TopicPartition;

/**
 * The verdict is true. While a producer cannot write, a consumer hangs or a background task keeps
 * failing, {@code cluster status} and {@code explain} are not healthy. A while after the last
 * fault, they warn of nothing, once the operator has accepted the losses that the model allows. Any
 * other reported loss fails the seed. Features demand the same of their own troubles with {@link
 * Verdicts}.
 */
public final class VerdictFeature implements SimulatedFeature {
  /** Longer than a broker's session and a follower's lag, after which the cluster must know. */
  private static final int STUCK_MS = 2_500;

  private static final TopicPartition PROBED = new TopicPartition(SharedTopic.MAIN, 0);

  private final Simulation simulation;
  private final Nodes nodes;
  private final Tools tools;
  private final Verdicts verdicts;
  private int probes;

  public VerdictFeature(Simulation simulation) {
    this.simulation = simulation;
    nodes = simulation.nodes();
    tools = new Tools(simulation);
    verdicts = new Verdicts(simulation, tools);
  }

  @Override
  public List<Action> actions() {
    return List.of(Action.ofOperator("look at the status", 10, _ -> look()));
  }

  /** Whatever the cluster does, the commands end with a verdict or a sentence. */
  private boolean look() {
    return judgeProgress(newProducer()) || lookAndAccept();
  }

  private boolean lookAndAccept() {
    Optional<Verdicts.Look> look = verdicts.look();
    look.ifPresent(verdicts::acceptLosses);
    return look.isPresent();
  }

  private SimpleProducer newProducer() {
    return new SimpleProducer(simulation, "probe" + probes++, false);
  }

  /** Returns whether the producer was stuck, and the commands were judged. */
  private boolean judgeProgress(SimpleProducer producer) {
    boolean[] isGivenUp = {false};
    WorldThread writing =
        simulation
            .world()
            .threads()
            .startVirtual(
                "probe",
                () -> {
                  while (!isGivenUp[0] && !producer.write(PROBED)) {
                    simulation.sleep(30);
                  }
                });
    boolean isStuck = !simulation.awaitBriefly(STUCK_MS, () -> !writing.isAlive());
    if (isStuck) {
      simulation.count("verdicts on a stuck producer", 1);
      verdicts.requireAlarm("a producer cannot write", writing::isAlive);
    }
    isGivenUp[0] = true;
    writing.join();
    return isStuck;
  }

  /** In a cluster that is otherwise well, no other trouble can cover up a missing warning. */
  @Override
  public void conclude() {
    nodes.correctClocks();
    verdicts.awaitQuiet();
    if (simulation.plan().has("a lasting outage", 6)) {
      SimpleProducer producer = newProducer();
      List<String> clients = List.of(producer.name(), Tools.MACHINE);
      simulation.await("a producer has its id", producer::initialize);
      if (simulation.plan().has("a leader is deaf to clients", 20)) {
        // The preferred replica may take over at any time.
        for (int id : List.of(leader(), simulation.assigned(PROBED).getFirst())) {
          clients.forEach(it -> simulation.world().silence(it, Nodes.machine(id)));
        }
      } else {
        beginOutage();
      }
      boolean _ = judgeProgress(producer);
      nodes.heal(clients);
      nodes.correctClocks();
      verdicts.awaitQuiet();
    }
    if (simulation.plan().has("a node runs out of files", 3)) {
      judgeFailingTask();
    }
    if (!simulation.shared(PROBED.topic()).hasRetention()
        && simulation.plan().has("a hung consumer", 6)) {
      new HungConsumer(simulation, tools, verdicts).judge();
    }
  }

  private int leader() {
    return simulation.awaitResult(
        "there is a leader", () -> simulation.leader(PROBED.topic(), PROBED.partition()));
  }

  /**
   * No client notices that a checkpoint stays behind. The file tells, whatever the task reports.
   */
  private void judgeFailingTask() {
    SimpleProducer producer = newProducer();
    simulation.await("a record is acknowledged", () -> producer.write(PROBED));
    int node = leader();
    nodes.injected(Fault.DISK_ERROR, node);
    nodes.on(node).disk().limitOpenFiles(0);
    simulation.sleep(STUCK_MS);
    BooleanSupplier isBehind =
        () ->
            simulation.assigned(PROBED).contains(node)
                && ReplicaFiles.of(nodes, node, PROBED).checkpointed(ReplicaFiles.HIGH_WATERMARKS)
                    <= producer.acknowledged().getFirst().offset();
    if (isBehind.getAsBoolean()) {
      simulation.count("verdicts on a failing task", 1);
      verdicts.requireAlarm("a node cannot write its checkpoints", isBehind);
    }
    nodes.on(node).disk().limitOpenFiles(Integer.MAX_VALUE);
    verdicts.awaitQuiet();
  }

  private void beginOutage() {
    List<Integer> replicas = simulation.assigned(PROBED);
    int kind = simulation.plan().has("the disks hang", 25) ? 0 : 1 + simulation.below(3);
    // Beside a disk that works, a hung one costs its node the leaderships.
    int spared = kind == 0 ? 0 : simulation.below(Math.min(2, replicas.size()));
    List<Integer> hit = replicas.subList(spared, replicas.size());
    for (int id : hit) {
      switch (kind) {
        case 1 -> nodes.kill(id, CrashMode.KEEP_ALL);
        case 0 -> nodes.slowDisk(id, 8_000_000, 9_000_000, ClusterRun.RECOVERY_MS);
        case 2 -> {
          nodes.injected(Fault.FULL_DISK, id);
          nodes.on(id).disk().resize(0);
        }
        default -> {
          nodes.injected(Fault.NETWORK, id);
          nodes.ids().stream()
              .filter(other -> other != id)
              .forEach(
                  other -> simulation.world().silence(Nodes.machine(id), Nodes.machine(other)));
        }
      }
    }
  }
}
