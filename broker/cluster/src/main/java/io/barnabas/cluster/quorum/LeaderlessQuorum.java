package io.barnabas.cluster.quorum;

import io.barnabas.settings.ClusterSettings.Voter;
import io.barnabas.world.Network;
import io.barnabas.world.World;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Collectors;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.message.DescribeQuorumResponseData;
import org.apache.kafka.common.message.DescribeQuorumResponseData.PartitionData;
import org.apache.kafka.common.message.DescribeQuorumResponseData.ReplicaState;
import org.apache.kafka.common.message.DescribeQuorumResponseData.TopicData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/**
 * Serves DescribeQuorum while no controller is active. The response has an error, so that clients
 * ask again. It also has this node's own view of the quorum, for the operator. A voter that cannot
 * be reached has -1 for the time of its last fetch. Thread-safe.
 */
public final class LeaderlessQuorum {
  private static final int NO_LEADER = -1;
  private static final long UNKNOWN = -1;
  private static final long CONNECT_NANOS = 300_000_000;

  private final World world;
  private final int nodeId;
  private final AtomicReference<@Nullable CompletableFuture<Set<Integer>>> runningProbe =
      new AtomicReference<>();

  /**
   * What this node can report about the quorum while it cannot ask an active controller.
   *
   * @param error the error code of the response
   * @param sentence the error message, which explains the situation to an operator
   * @param epoch the epoch of the quorum's last leader; -1 if the node belongs to no cluster yet
   */
  public record LocalView(Errors error, String sentence, int epoch, List<Voter> voters) {
    public LocalView {
      voters = List.copyOf(voters);
    }
  }

  public LeaderlessQuorum(World world, int nodeId) {
    this.world = world;
    this.nodeId = nodeId;
  }

  /**
   * Tries to connect to each voter, and completes with the IDs of the reachable ones, including
   * this node if it is a voter. Concurrent calls share one probe, so that many requests do not open
   * more connections than one. Does not block.
   */
  CompletableFuture<Set<Integer>> probeReachableVoters(LocalView known) {
    CompletableFuture<Set<Integer>> search = new CompletableFuture<>();
    CompletableFuture<Set<Integer>> other = runningProbe.compareAndExchange(null, search);
    if (other != null) {
      return other;
    }
    Set<Integer> found = ConcurrentHashMap.newKeySet();
    CompletableFuture<?>[] attempts =
        known.voters().stream()
            .map(voter -> probeVoter(voter, found))
            .toArray(CompletableFuture<?>[]::new);
    CompletableFuture<Void> _ =
        CompletableFuture.allOf(attempts)
            .thenRun(() -> {
              runningProbe.set(null);
              search.complete(Set.copyOf(found));
            });
    return search;
  }

  private CompletableFuture<Void> probeVoter(Voter voter, Set<Integer> found) {
    if (voter.nodeId() == nodeId) {
      found.add(nodeId);
      return CompletableFuture.completedFuture(null);
    }
    CompletableFuture<Void> done = new CompletableFuture<>();
    world
        .threads()
        .startVirtual(
            "reach-voter-" + voter.nodeId(),
            () -> {
              if (isReachable(voter)) {
                found.add(voter.nodeId());
              }
              done.complete(null);
            });
    return done;
  }

  private boolean isReachable(Voter voter) {
    InetSocketAddress address = InetSocketAddress.createUnresolved(voter.host(), voter.port());
    return Network.isListening(world.network(), address, CONNECT_NANOS);
  }

  /** Probes which voters are reachable, and then completes with the DescribeQuorum response. */
  CompletableFuture<ApiMessage> response(LocalView known, short version) {
    return probeReachableVoters(known).thenApply(found -> response(known, found, version));
  }

  private DescribeQuorumResponseData response(LocalView known, Set<Integer> found, short version) {
    String missing =
        known.voters().stream()
            .filter(voter -> !found.contains(voter.nodeId()))
            .map(voter -> "%s@%s:%s".formatted(voter.nodeId(), voter.host(), voter.port()))
            .collect(Collectors.joining(", "));
    PartitionData partition =
        new PartitionData()
            .setErrorCode(known.error().code())
            .setLeaderId(NO_LEADER)
            .setLeaderEpoch(known.epoch())
            .setHighWatermark(UNKNOWN)
            .setCurrentVoters(
                known.voters().stream().map(voter -> replica(voter, found, version)).toList());
    return new DescribeQuorumResponseData()
        .setErrorCode(known.error().code())
        .setErrorMessage(
            missing.isEmpty()
                ? known.sentence()
                : "%s It cannot reach the controllers %s.".formatted(known.sentence(), missing))
        .setTopics(
            List.of(
                new TopicData()
                    .setTopicName(Topic.CLUSTER_METADATA_TOPIC_NAME)
                    .setPartitions(List.of(partition))))
        .setNodes(DescribeQuorumHandler.nodes(known.voters(), version));
  }

  private ReplicaState replica(Voter voter, Set<Integer> found, short version) {
    ReplicaState replica = new ReplicaState().setReplicaId(voter.nodeId()).setLogEndOffset(UNKNOWN);
    return version > 0 && found.contains(voter.nodeId())
        ? replica.setLastFetchTimestamp(world.clock().wallTimeMillis())
        : replica;
  }
}
