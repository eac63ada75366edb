package io.barnabas.clusters.simulation.records;

import io.barnabas.clusters.simulation.Action;
import io.barnabas.clusters.simulation.AimedFaults;
import io.barnabas.clusters.simulation.Client;
import io.barnabas.clusters.simulation.Faults;
import io.barnabas.clusters.simulation.Nodes;
import io.barnabas.clusters.simulation.Operator;
import io.barnabas.clusters.simulation.SharedTopic;
import io.barnabas.clusters.simulation.SimulatedFeature;
import io.barnabas.clusters.simulation.Simulation;
import io.barnabas.clusters.simulation.causes.InjectedFaults.Fault;
import io.barnabas.metadata.PartitionImage;
import io.barnabas.replica.Replica;
import io.barnabas.replica.TrafficCounters;
import io.barnabas.world.simulated.WorldEvent.Sent;
import io.barnabas.world.simulated.filesystem.CrashMode;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.LongConsumer;
import java.util.function.Predicate;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.requests.RequestHeader;

/** Leaders stream their records to in-sync followers, and faults hit those streams. */
public final class Streams implements SimulatedFeature {
  public static final String NAME = "streams";

  private static final String MODE = "replica.stream.mode";
  private static final TopicPartition PARTITION = new TopicPartition(SharedTopic.MAIN, 0);
  private static final int PATIENCE_MS = 900;

  /** Enough for two elections, and too short for a follower to leave the ISR after the second. */
  private static final int HOLD_MS = 440;

  /** A leader, and its in-sync followers that are streamed. */
  private record Streamed(int leader, List<Integer> followers) {}

  private record Link(String follower, String leader) {}

  private final Simulation run;
  private final Nodes nodes;
  private final Set<String> topics = new TreeSet<>();

  /**
   * The last request of a stream, through which its connection's bytes can be held back. Of several
   * streams between two nodes, it is usually that of the busiest.
   */
  private final Map<Link, Sent> lastRequests = new HashMap<>();

  public Streams(Simulation run) {
    this.run = run;
    nodes = run.nodes();
    nodes.set(MODE, run.plan().has("streams by round trip", 10) ? "auto" : "always");
    if (run.plan().has("small windows", 30)) {
      nodes.set("replica.fetch.response.max.bytes", Integer.toString(1_000 + run.below(2_000)));
    }
    if (run.plan().has("small fetches", 20)) {
      // With one batch for each slow fsync, a follower would hardly be faster than the clients.
      int minBytes = run.hasSlowFsyncs() ? 400 : 100;
      nodes.set("replica.fetch.max.bytes", Integer.toString(minBytes + run.below(900)));
    }
  }

  @Override
  public void prepare() {
    run.observe(event -> {
      if (event instanceof Sent sent && AimedFaults.isRequest(sent, ApiKeys.FETCH)) {
        String client = RequestHeader.parse(sent.bytes().duplicate().position(4)).clientId();
        if (client.startsWith("barnabas-stream-")) {
          lastRequests.put(new Link(sent.machine(), sent.to().getHostString()), sent);
        }
      }
    });
  }

  @Override
  public List<Action> actions() {
    return List.of(
        Action.fault("break a stream", 20, () -> whileStreamed(1, this::breakConnections)),
        Action.fault("delay reports", 20, () -> whileStreamed(1, this::delayReports)),
        Action.fault("lose power in mid-stream", 10, () -> whileStreamed(1, this::losePower)),
        Action.fault(
            "elect a leader again behind its reports",
            10,
            () -> whileStreamed(2, this::electTwice)),
        Action.ofOperator("switch streams off and on", 20, this::switchMode));
  }

  private boolean switchMode(Operator operator) {
    String node = run.below(2) == 0 ? "" : Integer.toString(run.anyOf(nodes.ids()));
    ConfigResource scope = new ConfigResource(ConfigResource.Type.BROKER, node);
    boolean isOff = operator.configure(scope, Map.of(MODE, "never"));
    run.sleep(run.below(400));
    return operator.configure(scope, Map.of(MODE, "always")) && isOff;
  }

  private boolean whileStreamed(int followers, Predicate<Streamed> fault) {
    Predicate<Streamed> isEnough = it -> it.followers().size() >= followers;
    run.awaitBriefly(PATIENCE_MS, () -> streamed(PARTITION).filter(isEnough).isPresent());
    return streamed(PARTITION).filter(isEnough).filter(fault).isPresent();
  }

  private Optional<Streamed> streamed(TopicPartition partition) {
    return run.leader(partition.topic(), partition.partition())
        .flatMap(leader ->
            Optional.ofNullable(run.replicas(partition).get(leader))
                .map(replica ->
                    new Streamed(
                        leader,
                        run.assigned(partition).stream().filter(replica::isStreamedTo).toList())));
  }

  private boolean breakConnections(Streamed streamed) {
    int follower = run.anyOf(streamed.followers());
    nodes.injected(Fault.NETWORK, streamed.leader(), follower);
    run.world().breakConnections(Nodes.machine(streamed.leader()), Nodes.machine(follower));
    return true;
  }

  /** In half of the cases, the leader changes while the reports are on their way. */
  private boolean delayReports(Streamed streamed) {
    hold(streamed.leader(), run.anyOf(streamed.followers()), Sent::following, run.below(700));
    if (run.below(2) == 0) {
      run.sleep(run.below(100));
      makeLeader(run.anyOf(streamed.followers()));
    }
    return true;
  }

  /** The followers' disks are slow, so that they have records in memory that are not fsynced. */
  private boolean losePower(Streamed streamed) {
    streamed.followers().forEach(id -> nodes.slowDisk(id, 100_000, 200_000, 300));
    run.sleep(50 + run.below(200));
    CrashMode mode = run.below(2) == 0 ? CrashMode.LOSE_UNFLUSHED : Faults.anyMode(run);
    streamed.followers().forEach(id -> nodes.crash(id, mode, run.below(100)));
    nodes.crash(streamed.leader(), mode, run.below(PATIENCE_MS));
    return true;
  }

  /**
   * One follower receives records, but its reports are held, and it learns of no election. The
   * other follower lacks those records, and is elected. The first leader truncates them, is elected
   * again, and appends other records at their offsets. Then the reports arrive.
   */
  private boolean electTwice(Streamed streamed) {
    int leader = streamed.leader();
    int ahead = streamed.followers().getFirst();
    int behind = streamed.followers().getLast();
    hold(leader, ahead, Sent::following, HOLD_MS);
    hold(leader, behind, Sent::reply, HOLD_MS);
    nodes.injected(Fault.LATE_METADATA, ahead);
    nodes.quorum().hang(ahead);
    nodes.later(HOLD_MS + 50, () -> nodes.quorum().heal(ahead));
    if (!LeaderChanges.awaitClosely(run, HOLD_MS / 2, () -> logEnd(ahead) > logEnd(behind))) {
      return false;
    }
    long reportedEnd = logEnd(ahead);
    makeLeader(behind);
    LeaderChanges.awaitClosely(run, HOLD_MS / 3, () -> logEnd(leader) < reportedEnd);
    makeLeader(leader);
    return run.partition(PARTITION).map(PartitionImage::leader).equals(Optional.of(leader));
  }

  private void makeLeader(int node) {
    try (Client client = new Client(run, "operator")) {
      Operator.atController(run, client).makeLeader(PARTITION, node);
    }
  }

  private void hold(int leader, int follower, Function<Sent, LongConsumer> direction, int forMs) {
    nodes.injected(Fault.NETWORK, leader, follower);
    nodes.injected(Fault.HELD_FETCHES, leader);
    Link link = new Link(Nodes.machine(follower), Nodes.machine(leader));
    Optional.ofNullable(lastRequests.get(link))
        .ifPresent(sent -> direction.apply(sent).accept(forMs * Simulation.MILLISECOND_NANOS));
  }

  private long logEnd(int node) {
    Replica replica = run.replicas(PARTITION).get(node);
    return replica == null ? 0 : replica.view().logEndOffset();
  }

  @Override
  public Set<String> topicsAtWork() {
    for (String topic : run.topics()) {
      if (run.partitions(topic).stream()
          .anyMatch(it -> streamed(it).filter(to -> !to.followers().isEmpty()).isPresent())) {
        topics.add(topic);
      }
    }
    return topics;
  }

  @Override
  public void check() {
    run.count("seeds with streamed records", sum(TrafficCounters.STREAMED_IN) > 0 ? 1 : 0);
    run.count("streamed bytes", sum(TrafficCounters.STREAMED_IN));
    run.count("returns from a stream to Fetch", sum(TrafficCounters.STREAM_FALLBACKS));
  }

  private long sum(String counter) {
    return nodes.running().stream()
        .mapToLong(id -> nodes.on(id).counters().count(counter).sum())
        .sum();
  }
}
