package io.barnabas.clusters.simulation.queues;

import io.barnabas.clusters.simulation.AimedFaults;
import io.barnabas.clusters.simulation.ClusterRun;
import io.barnabas.clusters.simulation.Faults;
import io.barnabas.clusters.simulation.Nodes;
import io.barnabas.clusters.simulation.Operator;
import io.barnabas.clusters.simulation.causes.InjectedFaults.Fault;
import io.barnabas.world.simulated.WorldEvent.Sent;
import java.util.List;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.protocol.ApiKeys;

/**
 * Faults of the nodes that a queue depends on: the leaders of its topic and of its dead letter
 * topic, the share coordinator and the group coordinator. Some are the {@link Faults} of any
 * cluster.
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

  private final QueueCluster run;
  private final Nodes nodes;
  private final Faults general;

  QueueFaults(QueueCluster run, List<String> clients) {
    this.run = run;
    nodes = run.nodes();
    Operator operator = new Operator(run, run.operator().client());
    general = new Faults(run, operator, List.of(operator::reassign), clients);
  }

  /** Lets one fault happen. */
  void next() {
    String topic = TARGETS.get(run.below(TARGETS.size()));
    int node = leader(topic);
    switch (run.below(10)) {
      case 0, 1 -> {
        awaitWrite();
        nodes.crash(node, Faults.anyMode(run), run.below(300));
      }
      case 2 -> isolate(node);
      case 3, 4 -> holdUpWrites();
      case 5 -> depose(topic, node);
      case 6 -> depose(QueueCluster.JOBS, leader(QueueCluster.JOBS));
      case 7 -> run.operator().moveLeader(topic, 0);
      default -> general.next();
    }
  }

  /** Waits briefly for a write of share state or of dead letters to be under way. */
  private void awaitWrite() {
    ApiKeys api = run.below(3) == 0 ? ApiKeys.PRODUCE : ApiKeys.WRITE_SHARE_GROUP_STATE;
    CompletableFuture<Void> due = new CompletableFuture<>();
    run.world()
        .observe(
            event -> {
              if (event.machine().startsWith("n") && AimedFaults.isRequest(event, api)) {
                due.complete(null);
              }
            });
    nodes.later(100, () -> due.complete(null));
    due.join();
    run.sleep(run.below(8));
  }

  /** The queue's leader cannot write its state or its dead letters, and then mostly crashes. */
  private void holdUpWrites() {
    String topic =
        run.below(4) == 0 ? QueueCluster.DEAD_LETTERS : Topic.SHARE_GROUP_STATE_TOPIC_NAME;
    int leader = leader(QueueCluster.JOBS);
    if (leader(topic) == leader) {
      run.operator().moveLeader(topic, 0);
      run.sleep(100);
    }
    int other = leader(topic);
    if (other == leader) {
      return;
    }
    nodes.injected(Fault.NETWORK, leader, other);
    run.world().cut(Nodes.machine(leader), Nodes.machine(other));
    run.sleep(50 + run.below(200));
    if (run.below(3) > 0) {
      nodes.crash(leader, Faults.anyMode(run), run.below(100));
    }
    run.world().heal(Nodes.machine(leader), Nodes.machine(other));
  }

  private int leader(String topic) {
    return run.leader(topic, 0).orElseGet(run.operator().client()::anyNode);
  }

  /** Only clients reach the node, mostly for longer than its session with the controller. */
  private void isolate(int node) {
    nodes.injected(Fault.NETWORK, node);
    String machine = Nodes.machine(node);
    List<String> others =
        nodes.ids().stream().filter(id -> id != node).map(Nodes::machine).toList();
    BiConsumer<String, String> separate =
        run.below(2) == 0 ? run.world()::silence : run.world()::cut;
    others.forEach(other -> separate.accept(machine, other));
    nodes.later(
        400 + run.below(800), () -> others.forEach(other -> run.world().heal(machine, other)));
    run.sleep(500);
  }

  /** The node reaches all others, but does not learn that it has a successor. */
  private void depose(String topic, int node) {
    run.operator().preferAnother(topic, 0);
    if (nodes.quorum().leader().equals(OptionalInt.of(node))) {
      nodes.quorum().elect(node % nodes.ids().size() + 1);
      run.sleep(100);
    }
    nodes.injected(Fault.LATE_METADATA, node);
    nodes.quorum().hang(node);
    nodes.later(500 + run.below(500), () -> nodes.quorum().heal(node));
    if (run.below(2) == 0) {
      delayStateResponses(node, 900);
    }
    run.operator().electPreferred(topic, 0);
    run.sleep(400);
  }

  /** Keeps a node from learning that the share coordinator has fenced it. */
  private void delayStateResponses(int node, int forMs) {
    long endNanos = run.now() + forMs * ClusterRun.MILLISECOND_NANOS;
    nodes.injected(Fault.NETWORK, node);
    run.world()
        .observe(
            event -> {
              if (event instanceof Sent sent
                  && sent.machine().equals(Nodes.machine(node))
                  && AimedFaults.isRequest(sent, ApiKeys.WRITE_SHARE_GROUP_STATE)) {
                sent.reply().accept(Math.max(0, endNanos - run.now()));
              }
            });
  }

  /** Ends all faults, and sets the wall clocks right. */
  void heal(List<String> clients) {
    nodes.heal(clients);
    for (int id : nodes.ids()) {
      nodes
          .on(id)
          .jumpWallClock(
              run.world().clock().wallTimeMillis() - nodes.on(id).clock().wallTimeMillis());
    }
  }
}
