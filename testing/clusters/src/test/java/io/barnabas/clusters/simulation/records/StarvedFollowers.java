package io.barnabas.clusters.simulation.records;

import io.barnabas.clusters.simulation.Action;
import io.barnabas.clusters.simulation.AimedFaults;
import io.barnabas.clusters.simulation.Client;
import io.barnabas.clusters.simulation.Client.Route;
import io.barnabas.clusters.simulation.ClusterRun;
import io.barnabas.clusters.simulation.Faults;
import io.barnabas.clusters.simulation.Nodes;
import io.barnabas.clusters.simulation.SharedTopic;
import io.barnabas.clusters.simulation.Simulation;
import io.barnabas.clusters.simulation.causes.InjectedFaults.Fault;
import io.barnabas.metadata.PartitionImage;
import io.barnabas.metadata.TopicImage;
import io.barnabas.world.simulated.DelayRange;
import io.barnabas.world.simulated.WorldEvent.Sent;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.protocol.ApiKeys;

/**
 * A leader's followers get its responses late, while everything else works. So they miss its high
 * watermark and its records, and leave the ISR. Then the leader crashes. Faults at random times
 * rarely hit all followers and then the leader.
 */
public final class StarvedFollowers {
  /** Long enough for the ISR to shrink, and for some requests after that. */
  public static final int LONG_MS = 1_200;

  /** Too short for the ISR to shrink. */
  private static final int SHORT_MS = 300;

  private static final TopicPartition PARTITION = new TopicPartition(SharedTopic.MAIN, 0);

  private final Simulation run;
  private final Nodes nodes;

  StarvedFollowers(Simulation run) {
    this.run = run;
    nodes = run.nodes();
  }

  /** Holds back a node's responses to the next fetches of other nodes. Does not wait. */
  public static void starve(ClusterRun run, int leader, int forMs) {
    long endNanos = run.now() + forMs * ClusterRun.MILLISECOND_NANOS;
    List<String> machines = run.nodes().ids().stream().map(Nodes::machine).toList();
    run.nodes().injected(Fault.NETWORK, leader);
    run.nodes().injected(Fault.HELD_FETCHES, leader);
    run.observe(event -> {
      if (run.now() < endNanos
          && event instanceof Sent sent
          && AimedFaults.isRequest(sent, ApiKeys.FETCH)
          && sent.to().getHostString().equals(Nodes.machine(leader))
          && machines.contains(sent.machine())) {
        sent.reply().accept(endNanos - run.now());
      }
    });
  }

  List<Action> actions() {
    return List.of(
        Action.fault("crash a leader that is alone in sync", 4, this::crashLoneLeader),
        Action.fault("crash a leader whose high watermark is ahead", 4, this::crashLeaderAhead));
  }

  /** It stays away until another replica has led. */
  private boolean crashLoneLeader() {
    Optional<Integer> leader = run.leader(PARTITION.topic(), PARTITION.partition());
    if (leader.isEmpty()) {
      return false;
    }
    starve(run, leader.get(), LONG_MS);
    boolean isAlone =
        run.awaitBriefly(
            LONG_MS, () -> run.partition(PARTITION).filter(it -> it.isr().size() == 1).isPresent());
    run.sleep(run.below(200));
    nodes.crash(leader.get(), Faults.anyMode(run), LONG_MS);
    run.sleep(LONG_MS);
    return isAlone;
  }

  /** The next leader is asked for the partition's end before it has heard from its followers. */
  private boolean crashLeaderAhead() {
    Optional<PartitionImage> before = run.partition(PARTITION).filter(it -> it.leader() >= 0);
    if (before.isEmpty()) {
      return false;
    }
    int leader = before.get().leader();
    starve(run, leader, SHORT_MS);
    run.sleep(SHORT_MS / 2 + run.below(SHORT_MS / 2));
    nodes.crash(leader, Faults.anyMode(run));
    List<Integer> others = before.get().isr().stream().filter(id -> id != leader).toList();
    if (others.size() > 1) {
      String one = Nodes.machine(others.getFirst());
      String other = Nodes.machine(others.getLast());
      nodes.injected(Fault.NETWORK, others.getFirst(), others.getLast());
      run.world().slowDown(one, other, DelayRange.ofMicros(10_000, 40_000));
      nodes.later(LONG_MS, () -> run.world().heal(one, other));
    }
    try (Client client = new Client(run, "end-reader")) {
      return run.awaitBriefly(LONG_MS, () -> askForEnd(client, before.get().leaderEpoch()));
    }
  }

  /** Returns whether a leader of a later epoch has told the end. */
  private boolean askForEnd(Client client, int earlierEpoch) {
    Optional<TopicImage> topic = nodes.newest().topicByName(PARTITION.topic());
    return run.partition(PARTITION)
        .filter(it -> it.leader() >= 0 && it.leaderEpoch() > earlierEpoch)
        .map(it -> new Route(topic.orElseThrow().id(), it.leader(), it.leaderEpoch()))
        .filter(route -> Consumer.askForEnd(run, client, PARTITION, route, route.leader()))
        .isPresent();
  }
}
