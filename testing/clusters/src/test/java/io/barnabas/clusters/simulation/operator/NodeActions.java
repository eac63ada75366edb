package io.barnabas.clusters.simulation.operator;

import io.barnabas.clusters.simulation.Action;
import io.barnabas.clusters.simulation.Nodes;
import io.barnabas.clusters.simulation.Operator;
import io.barnabas.clusters.simulation.SimulatedFeature;
import io.barnabas.clusters.simulation.Simulation;
import io.barnabas.clusters.simulation.Voters;
import io.barnabas.clusters.simulation.causes.InjectedFaults.Fault;
import io.barnabas.metadata.PartitionImage;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.UnregisterBrokerRequestData;
import org.apache.kafka.common.message.UnregisterBrokerResponseData;

/** What the operator does to nodes. Where the balancer runs, it moves the replicas for that. */
public final class NodeActions implements SimulatedFeature {
  private static final int PATIENCE_MS = 2_000;
  private static final int MOST_NODES = 6;

  /** Each may differ from one node to the next, for as long as the operator likes. */
  private static final List<Map.Entry<String, String>> CHANGES =
      List.of(
          Map.entry("log.journal.max.bytes", "0"),
          Map.entry("num.replica.fetchers", "3"),
          Map.entry("log.flush.offset.checkpoint.interval.ms", "400"),
          Map.entry("log.index.interval.bytes", "256"),
          Map.entry("log.dirs", Nodes.DATA + "," + Nodes.MORE_DATA));

  private final Simulation run;
  private final Nodes nodes;
  private final Voters voters;
  private final Set<Integer> removed = new TreeSet<>();

  public NodeActions(Simulation run) {
    this.run = run;
    nodes = run.nodes();
    voters = new Voters(run);
    if (!run.has("balancer") && run.plan().has("remove a broker", 6)) {
      nodes.addBroker();
    }
  }

  @Override
  public List<Action> actions() {
    List<Action> all = new ArrayList<>();
    all.add(Action.ofOperator("rolling restart", 6, _ -> restartInTurn()));
    all.add(Action.ofOperator("change the voters", 8, voters::change));
    if (!run.has("balancer")) {
      all.add(Action.ofOperator("add a broker", 6, this::addBroker));
      all.add(Action.ofOperator("remove a broker", 6, this::removeBroker));
    }
    return all;
  }

  /** With a changed file. A hasty operator does not wait for the ISRs, or does not reach all. */
  private boolean restartInTurn() {
    Map.Entry<String, String> change = run.anyOf(CHANGES);
    boolean waits = run.below(3) > 0;
    List<Integer> ids = nodes.ids();
    run.tell("writes %s into the files".formatted(change));
    for (int id : ids.subList(0, run.below(4) == 0 ? 1 + run.below(2) : 3)) {
      nodes.set(id, change.getKey(), change.getValue());
      nodes.stop(id);
      if (!run.awaitBriefly(
          PATIENCE_MS, () -> nodes.running().contains(id) && (!waits || isInSync(id)))) {
        return false;
      }
    }
    return true;
  }

  private boolean isInSync(int id) {
    return replicasOn(id).stream()
        .allMatch(it -> run.partition(it).filter(state -> state.isr().contains(id)).isPresent());
  }

  private List<TopicPartition> replicasOn(int id) {
    return nodes.newest().topicIds().keySet().stream()
        .sorted()
        .flatMap(topic -> run.partitions(topic).stream())
        .filter(partition -> run.assigned(partition).contains(id))
        .toList();
  }

  private boolean addBroker(Operator operator) {
    if (nodes.ids().size() == MOST_NODES) {
      return false;
    }
    int id = nodes.addBroker();
    nodes.start(id);
    return run.awaitBriefly(PATIENCE_MS, () -> nodes.newest().broker(id).isPresent())
        && run.somePartition()
            .filter(partition ->
                operator.reassign(
                    partition,
                    Stream.concat(Stream.of(id), run.assigned(partition).stream().skip(1))
                        .distinct()
                        .limit(3)
                        .toList()))
            .isPresent();
  }

  /** Reassigns its replicas, stops it, and unregisters it. */
  private boolean removeBroker(Operator operator) {
    int id = nodes.ids().getLast();
    if (nodes.voters().contains(id) || !run.awaitBriefly(PATIENCE_MS, () -> empty(operator, id))) {
      return false;
    }
    nodes.injected(Fault.REMOVAL, id);
    removed.add(id);
    nodes.retire(id);
    return unregister(operator, id);
  }

  /** Returns whether the node has no replica, as far as a running node knows. */
  private boolean empty(Operator operator, int id) {
    if (!nodes.running().isEmpty() && replicasOn(id).isEmpty()) {
      return true;
    }
    for (TopicPartition partition : replicasOn(id)) {
      run.partition(partition)
          .filter(state -> !state.removingReplicas().contains(id))
          .ifPresent(state -> operator.reassign(partition, without(id, state)));
    }
    return false;
  }

  private List<Integer> without(int id, PartitionImage state) {
    return Stream.concat(state.replicas().stream(), nodes.ids().stream())
        .filter(each -> each != id && nodes.ids().contains(each))
        .distinct()
        .limit(Math.min(3, state.replicas().size()))
        .toList();
  }

  private static boolean unregister(Operator operator, int id) {
    return operator
        .ask(new UnregisterBrokerRequestData().setBrokerId(id), UnregisterBrokerResponseData.class)
        .filter(response -> response.errorCode() == 0)
        .isPresent();
  }

  /** Another action may have placed a replica on a node that was about to be removed. */
  @Override
  public void heal() {
    voters.restore(run.operator());
    for (int id : removed) {
      run.await(
          "a broker is removed",
          () ->
              !nodes.running().isEmpty()
                  && (nodes.newest().broker(id).isEmpty() || unregister(run.operator(), id))
                  && empty(run.operator(), id),
          () -> id + " has " + replicasOn(id).stream().map(run::partition).toList());
    }
  }

  /** A removal that a broken link has held up arrives only after the faults have ended. */
  @Override
  public void awaitRest() {
    voters.restore(run.operator());
  }
}
