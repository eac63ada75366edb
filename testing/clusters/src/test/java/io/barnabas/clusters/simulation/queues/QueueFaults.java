package io.barnabas.clusters.simulation.queues;

import io.barnabas.clusters.simulation.Action;
import io.barnabas.clusters.simulation.AimedFaults;
import io.barnabas.clusters.simulation.ClusterRun;
import io.barnabas.clusters.simulation.Faults;
import io.barnabas.clusters.simulation.Nodes;
import io.barnabas.clusters.simulation.Operator;
import io.barnabas.clusters.simulation.causes.InjectedFaults.Fault;
import io.barnabas.world.simulated.WorldEvent.Sent;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.protocol.ApiKeys;

/**
 * Faults of the nodes that a queue depends on: the leaders of its topic and of its dead letter
 * topic, the share coordinator and the group coordinator.
 */
final class QueueFaults {
  private static final List<String> TARGETS =
      List.of(
          QueueCluster.JOBS,
          QueueCluster.JOBS,
          QueueCluster.JOBS,
          Topic.SHARE_GROUP_STATE_TOPIC_NAME,
          Topic.SHARE_GROUP_STATE_TOPIC_NAME,
          Topic.GROUP_METADATA_TOPIC_NAME,
          QueueCluster.DEAD_LETTERS);

  private final ClusterRun run;
  private final Nodes nodes;
  private final QueueOperator operator;
  private final QueueWorker worker;

  /** With a worker that rarely looks for new leaders. */
  QueueFaults(ClusterRun run, QueueOperator operator, QueueWorker worker) {
    this.worker = worker;
    this.run = run;
    this.operator = operator;
    nodes = run.nodes();
  }

  List<Action> actions() {
    return List.of(
        Action.fault("crash during a queue's write", 35, this::crashDuringWrite),
        Action.fault("isolate a queue's leader", 15, this::isolate),
        Action.fault("hold up a queue's writes", 35, this::holdUpWrites),
        Action.fault("depose a queue's leader", 35, this::depose),
        Action.fault("stall a worker", 10, this::stall),
        Action.fault("depose a stalled worker's leader", 10, this::deposeDuringStall),
        Action.ofOperator("drop a follower", 20, this::dropFollower));
  }

  private boolean crashDuringWrite() {
    int node = leader(run.anyOf(TARGETS));
    awaitWrite();
    nodes.crash(node, Faults.anyMode(run), run.below(300));
    return true;
  }

  /** The leader stays, in a new epoch. The follower returns, and is dropped again. */
  private boolean dropFollower(Operator by) {
    boolean hasDropped = false;
    for (int i = 0; i < 6; i++) {
      TopicPartition partition = new TopicPartition(QueueCluster.JOBS, i % 2);
      List<Integer> all =
          Stream.concat(
                  run.leader(partition.topic(), i % 2).stream(), run.assigned(partition).stream())
              .distinct()
              .toList();
      if (all.size() == 3 && by.reassign(partition, all.subList(0, 2))) {
        hasDropped = true;
        run.sleep(100 + run.below(200));
        by.reassign(partition, all);
      }
    }
    return hasDropped;
  }

  /** Waits briefly for a write of share state or of dead letters to be under way. */
  private void awaitWrite() {
    ApiKeys api = run.below(3) == 0 ? ApiKeys.PRODUCE : ApiKeys.WRITE_SHARE_GROUP_STATE;
    CompletableFuture<Void> due = new CompletableFuture<>();
    run.observe(event -> {
      if (!due.isDone() && event.machine().startsWith("n") && AimedFaults.isRequest(event, api)) {
        due.complete(null);
      }
    });
    nodes.later(100, () -> due.complete(null));
    due.join();
    run.sleep(run.below(8));
  }

  /** The queue's leader cannot write its state or its dead letters, and then mostly crashes. */
  private boolean holdUpWrites() {
    String topic =
        run.below(4) == 0 ? QueueCluster.DEAD_LETTERS : Topic.SHARE_GROUP_STATE_TOPIC_NAME;
    int leader = leader(QueueCluster.JOBS);
    if (leader(topic) == leader) {
      operator.moveLeader(topic, 0);
      run.sleep(100);
    }
    int other = leader(topic);
    if (other == leader) {
      return false;
    }
    nodes.injected(Fault.NETWORK, leader, other);
    run.world().cut(Nodes.machine(leader), Nodes.machine(other));
    run.sleep(50 + run.below(200));
    if (run.below(3) > 0) {
      nodes.crash(leader, Faults.anyMode(run), run.below(100));
    }
    run.world().heal(Nodes.machine(leader), Nodes.machine(other));
    return true;
  }

  private int leader(String topic) {
    return run.leader(topic, 0).orElseGet(operator.client()::anyNode);
  }

  /** Only clients reach the node, mostly for longer than its session with the controller. */
  private boolean isolate() {
    int node = leader(run.anyOf(TARGETS));
    nodes.injected(Fault.NETWORK, node);
    String machine = Nodes.machine(node);
    List<String> others =
        nodes.ids().stream().filter(id -> id != node).map(Nodes::machine).toList();
    BiConsumer<String, String> separate =
        run.below(2) == 0 ? run.world()::silence : run.world()::cut;
    others.forEach(other -> separate.accept(machine, other));
    nodes.later(
        400 + run.below(800), () -> others.forEach(other -> run.world().heal(machine, other)));
    return true;
  }

  /** The node reaches all others, but does not learn that it has a successor. */
  private boolean depose() {
    String topic = run.below(2) == 0 ? QueueCluster.JOBS : run.anyOf(TARGETS);
    depose(topic, 0, 500 + run.below(500));
    return true;
  }

  /** It acknowledges its records when other workers have them. */
  private boolean stall() {
    boolean hasStalled = worker.stall(/* forgets= */ false).isPresent();
    run.sleep(QueueWorker.STALL_MS + 200);
    return hasStalled;
  }

  /** Other workers finish its records at the new leader. Then it asks the old one for more. */
  private boolean deposeDuringStall() {
    Optional<Integer> partition = worker.stall(/* forgets= */ true);
    partition.ifPresent(it -> depose(QueueCluster.JOBS, it, QueueWorker.STALL_MS + 200));
    run.sleep(QueueWorker.STALL_MS);
    return partition.isPresent();
  }

  private void depose(String topic, int partition, int forMs) {
    int node = run.leader(topic, partition).orElseGet(operator.client()::anyNode);
    operator.preferAnother(topic, partition);
    if (nodes.quorum().leader().equals(OptionalInt.of(node))) {
      nodes.quorum().elect(node % nodes.voters().size() + 1);
      run.sleep(100);
    }
    nodes.injected(Fault.LATE_METADATA, node);
    nodes.quorum().hang(node);
    nodes.later(forMs, () -> nodes.quorum().heal(node));
    if (run.below(2) == 0) {
      delayStateResponses(node, Math.max(900, forMs));
    }
    operator.electPreferred(topic);
  }

  /** Keeps a node from learning that the share coordinator has fenced it. */
  private void delayStateResponses(int node, int forMs) {
    long endNanos = run.now() + forMs * ClusterRun.MILLISECOND_NANOS;
    nodes.injected(Fault.NETWORK, node);
    run.observe(event -> {
      if (run.now() < endNanos
          && event instanceof Sent sent
          && sent.machine().equals(Nodes.machine(node))
          && AimedFaults.isRequest(sent, ApiKeys.WRITE_SHARE_GROUP_STATE)) {
        sent.reply().accept(Math.max(0, endNanos - run.now()));
      }
    });
  }
}
