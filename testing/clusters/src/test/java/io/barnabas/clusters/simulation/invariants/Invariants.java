package io.barnabas.clusters.simulation.invariants;

import io.barnabas.clusters.simulation.History.Part;
import io.barnabas.clusters.simulation.Nodes;
import io.barnabas.clusters.simulation.SimulatedFeature;
import io.barnabas.clusters.simulation.Simulation;
import io.barnabas.clusters.simulation.causes.InjectedFaults.Fault;
import io.barnabas.clusters.simulation.invariants.WatchedPartition.Loss;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.MetadataRecord.BrokerImage;
import io.barnabas.metadata.TopicImage;
import io.barnabas.metadata.history.ClusterEvent;
import io.barnabas.replica.Replica;
import io.barnabas.replica.manager.Replicas;
import io.barnabas.reports.events.EventKind;
import io.barnabas.server.NodeParts;
import io.barnabas.world.simulated.SimulatedMachine;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import org.apache.kafka.common.TopicIdPartition;

/**
 * Checks the replicas of all topics, internal ones too, each time that a thread of their node has
 * run. A broken invariant so fails the seed at once, even if no later fault would show it to a
 * client. The checks only read, so a seed takes the same course without them.
 *
 * <ul>
 *   <li>Every replica in the ISR or the ELR has all batches that were ever below a high watermark.
 *   <li>Replicas have the same batches below their high watermarks.
 *   <li>A replica's high watermark is not beyond its log end offset.
 *   <li>The last stable offset, the aborted transactions, the producer state and the leader epoch
 *       cache equal what the batches in the segment files give.
 * </ul>
 *
 * <p>{@link WatchedPartition} says what an unclean election or an injected loss excuses.
 */
public final class Invariants implements SimulatedFeature {
  public static final String NAME = "invariants";

  /** One process of a node, from its start to its end. */
  private static final class WatchedNode {
    final int id;

    /** The broker epoch of the node's previous process. */
    final Optional<Long> earlierEpoch;

    Optional<Replicas> manager = Optional.empty();
    List<Replica> open = List.of();
    List<Watched> replicas = List.of();

    WatchedNode(int id, Optional<Long> earlierEpoch) {
      this.id = id;
      this.earlierEpoch = earlierEpoch;
    }
  }

  private record Watched(WatchedReplica replica, WatchedPartition partition) {}

  private record Entry(ClusterImage before, ClusterImage after, List<ClusterEvent> events) {}

  private final Simulation run;
  private final Nodes nodes;
  private final IdentityHashMap<SimulatedMachine, Optional<WatchedNode>> byMachine =
      new IdentityHashMap<>();
  private final Map<Integer, WatchedNode> byId = new HashMap<>();
  private final Map<Part, WatchedPartition> partitions = new HashMap<>();

  /** A node's thread reports these, and must not get the exception of a failed check. */
  private final Queue<Entry> entries = new ArrayDeque<>();

  private ClusterImage image = ClusterImage.empty("");

  public Invariants(Simulation run) {
    this.run = run;
    nodes = run.nodes();
    nodes.onEntry((before, after, events) -> entries.add(new Entry(before, after, events)));
    run.world().afterEachTurn(this::afterTurn);
  }

  /** The features that conclude after this one may destroy the cluster. */
  @Override
  public void conclude() {
    run.world().afterEachTurn(_ -> {});
  }

  private void afterTurn(SimulatedMachine machine) {
    Optional<WatchedNode> node = byMachine.computeIfAbsent(machine, this::started);
    if (node.isPresent() && !machine.isCrashed()) {
      look(node.get(), machine);
    }
    while (!entries.isEmpty()) {
      take(entries.remove());
    }
  }

  private Optional<WatchedNode> started(SimulatedMachine machine) {
    for (int id : nodes.ids()) {
      if (Nodes.machine(id).equals(machine.name())) {
        byId.put(id, new WatchedNode(id, brokerEpoch(id)));
        return Optional.ofNullable(byId.get(id));
      }
    }
    return Optional.empty();
  }

  private Optional<Long> brokerEpoch(int id) {
    return image.broker(id).map(BrokerImage::epoch);
  }

  private void look(WatchedNode node, SimulatedMachine machine) {
    if (node.manager.isEmpty()) {
      node.manager = nodes.findParts(node.id).map(NodeParts::replicas);
      if (node.manager.isEmpty()) {
        return;
      }
    }
    List<Replica> open = node.manager.get().all();
    if (!open.equals(node.open)) {
      watch(node, machine, open);
    }
    try {
      for (Watched each : node.replicas) {
        WatchedReplica.Change change = each.replica().look();
        if (change != WatchedReplica.Change.NONE) {
          each.partition().changed(each.replica(), change);
        }
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private void watch(WatchedNode node, SimulatedMachine machine, List<Replica> open) {
    List<Watched> watched = new ArrayList<>();
    for (Watched each : node.replicas) {
      if (open.contains(each.replica().replica())) {
        watched.add(each);
      } else {
        each.partition().closed(each.replica());
      }
    }
    for (Replica replica : open) {
      if (!node.open.contains(replica)) {
        TopicIdPartition id = replica.id();
        WatchedPartition partition = partition(id.topic(), new Part(id.topicId(), id.partition()));
        WatchedReplica opened =
            new WatchedReplica(
                node.id, machine, replica, () -> nodes.hasInjected(Fault.CLOCK_JUMP));
        partition.opened(opened, lossOf(node.id, replica));
        watched.add(new Watched(opened, partition));
      }
    }
    watched.sort(Comparator.comparing(each -> each.replica().replica().id().toString()));
    node.open = open;
    node.replicas = watched;
  }

  private Loss lossOf(int node, Replica replica) {
    if (nodes.hasInjected(node, Fault.DAMAGE)) {
      return Loss.DAMAGE;
    }
    boolean fsyncs = replica.log().config().flushMessages() == 1;
    return !fsyncs && nodes.hasInjected(node, Fault.POWER_LOSS) ? Loss.UNFLUSHED_END : Loss.NONE;
  }

  private WatchedPartition partition(String topic, Part part) {
    return partitions.computeIfAbsent(part, _ -> new WatchedPartition(() -> run.mayLack(topic)));
  }

  private void take(Entry entry) {
    image = entry.after();
    for (ClusterEvent event : entry.events()) {
      if (event instanceof ClusterEvent.OfPartition change) {
        take(change);
      }
    }
    for (TopicImage topic : image.topics().values()) {
      topic
          .partitions()
          .forEach((number, state) ->
              partition(topic.name(), new Part(topic.id(), number)).changed(state));
    }
  }

  private void take(ClusterEvent.OfPartition change) {
    TopicIdPartition id = change.partition();
    WatchedPartition partition = partition(id.topic(), new Part(id.topicId(), id.partition()));
    image
        .partition(id.topicId(), id.partition())
        .ifPresent(state -> {
          if (change.transition().unclean()) {
            partition.mayLoseRecordsIn(state.leaderEpoch());
          }
          WatchedNode node = byId.get(change.node());
          if (change.kind() == EventKind.ISR_EXPANDED
              && state.leader() != change.node()
              && node != null
              && !node.earlierEpoch.equals(brokerEpoch(node.id))) {
            partition.joinedIsr(node.id);
          }
        });
  }
}
