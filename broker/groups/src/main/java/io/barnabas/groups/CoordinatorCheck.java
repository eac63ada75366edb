package io.barnabas.groups;

import io.barnabas.api.Futures;
import io.barnabas.control.Controller;
import io.barnabas.coordinator.runtime.Coordinator;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.PartitionImage;
import io.barnabas.metadata.TopicImage;
import io.barnabas.metadata.TransactionTopic;
import io.barnabas.net.Call;
import io.barnabas.replica.manager.Replicas;
import io.barnabas.world.World;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.function.Predicate;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.internals.Topic;

/**
 * Checks that this node is still the coordinator of groups before it returns stable offsets. A
 * partitioned node is not notified that it was replaced, and its stale offsets would make an
 * application reprocess records that a transaction has committed. Thread-safe.
 *
 * <p>Either of two responses proves that no newer coordinator had accepted a commit when the check
 * began: the quorum confirms that the leader epoch is the newest, or all other replicas confirm
 * that they have no newer epoch (the next leader would be one of them). So the check works without
 * a quorum, or with a replica down. It writes nothing, so it also works with full disks.
 */
final class CoordinatorCheck {
  /**
   * How long to wait for the quorum, and then for the other replicas, to confirm the leadership. A
   * healthy cluster responds within a millisecond.
   */
  private static final int WAIT_MS = 500;

  /**
   * Limits the outstanding metadata read barriers. While this node's metadata does not advance, a
   * barrier stays pending after its check has timed out.
   */
  private static final int MAX_PENDING_BARRIERS = 1_000;

  private final World world;
  private final Controller controller;
  private final Replicas replicas;
  private final int nodeId;
  private final Semaphore barriers = new Semaphore(MAX_PENDING_BARRIERS);

  CoordinatorCheck(World world, Controller controller, Replicas replicas, int nodeId) {
    this.world = world;
    this.controller = controller;
    this.replicas = replicas;
    this.nodeId = nodeId;
  }

  /**
   * Confirms that this node still coordinates the groups, and returns a predicate that is true for
   * each group ID whose offsets may be read. Blocks for at most a second. The check is skipped in a
   * cluster that has never used transactions, where a stale offset breaks no guarantee.
   *
   * @param image the coordinator's metadata image, read after the request arrived
   */
  Predicate<String> confirmLeadership(Call call, ClusterImage image, Collection<String> groups) {
    Optional<TopicImage> offsets = image.topicByName(Topic.GROUP_METADATA_TOPIC_NAME);
    if (offsets.isEmpty() || TransactionTopic.find(image).isEmpty()) {
      return _ -> true;
    }
    TopicImage topic = offsets.get();
    Map<TopicIdPartition, PartitionImage> led = new HashMap<>();
    for (String group : groups) {
      TopicIdPartition id = partitionOf(group, topic);
      image
          .partition(id.topicId(), id.partition())
          .filter(partition -> partition.leader() == nodeId)
          .ifPresent(partition -> led.put(id, partition));
    }
    boolean hasOthers = led.values().stream().anyMatch(each -> each.replicas().size() > 1);
    long beganNanos = world.clock().nanoTime();
    Set<TopicIdPartition> confirmed =
        hasOthers ? confirmByQuorum(led).orElseGet(() -> confirmByReplicas(led)) : led.keySet();
    call.recordRemoteWait(world.clock().nanoTime() - beganNanos);
    return group -> confirmed.contains(partitionOf(group, topic));
  }

  private static TopicIdPartition partitionOf(String group, TopicImage topic) {
    int number = Coordinator.partitionOf(group, topic.partitions().size());
    return new TopicIdPartition(topic.id(), number, topic.name());
  }

  /**
   * Asks the quorum for the newest metadata, and returns those of the given partitions whose leader
   * epoch has not changed. The result is empty if the quorum does not respond in time.
   */
  private Optional<Set<TopicIdPartition>> confirmByQuorum(
      Map<TopicIdPartition, PartitionImage> led) {
    if (!barriers.tryAcquire()) {
      return Optional.empty();
    }
    CompletableFuture<ClusterImage> barrier =
        controller
            .readBarrier()
            .whenComplete((_, _) -> barriers.release())
            .thenApply(_ -> controller.image());
    return emptyOnFailureOrTimeout(barrier)
        .join()
        .map(newest -> partitionsWithSameLeaderEpoch(led, newest));
  }

  private static Set<TopicIdPartition> partitionsWithSameLeaderEpoch(
      Map<TopicIdPartition, PartitionImage> led, ClusterImage newest) {
    Set<TopicIdPartition> same = new HashSet<>();
    led.forEach((id, known) ->
        newest
            .partition(id.topicId(), id.partition())
            .filter(now -> now.leaderEpoch() == known.leaderEpoch())
            .ifPresent(_ -> same.add(id)));
    return same;
  }

  /**
   * Asks the other replicas of the given partitions, and returns the partitions for which all of
   * them confirm that they have no newer leader epoch.
   */
  private Set<TopicIdPartition> confirmByReplicas(Map<TopicIdPartition, PartitionImage> led) {
    Map<Integer, Map<TopicIdPartition, Integer>> epochsByBroker = new TreeMap<>();
    led.forEach((id, partition) -> {
      for (int broker : partition.replicas()) {
        epochsByBroker
            .computeIfAbsent(broker, _ -> new HashMap<>())
            .put(id, partition.leaderEpoch());
      }
    });
    epochsByBroker.remove(nodeId);
    List<CompletableFuture<Set<TopicIdPartition>>> doubts =
        epochsByBroker.entrySet().stream()
            .map(each -> partitionsUnconfirmedBy(each.getKey(), each.getValue()))
            .toList();
    Set<TopicIdPartition> confirmed = new HashSet<>(led.keySet());
    doubts.forEach(each -> confirmed.removeAll(each.join()));
    return confirmed;
  }

  /**
   * Asks a broker whether the given leader epochs are the newest, and returns the partitions that
   * it does not confirm, or all of them if it does not respond in time.
   */
  private CompletableFuture<Set<TopicIdPartition>> partitionsUnconfirmedBy(
      int broker, Map<TopicIdPartition, Integer> epochs) {
    return emptyOnFailureOrTimeout(replicas.partitionsWithoutNewerEpoch(broker, epochs))
        .thenApply(confirmed -> {
          Set<TopicIdPartition> doubted = new HashSet<>(epochs.keySet());
          confirmed.ifPresent(doubted::removeAll);
          return doubted;
        });
  }

  /**
   * Returns a future of the response that yields an empty result if the request fails or times out.
   * The failure is not logged, because the client retries.
   */
  private <A> CompletableFuture<Optional<A>> emptyOnFailureOrTimeout(
      CompletableFuture<A> response) {
    return Futures.within(world, WAIT_MS, response)
        .thenApply(Optional::of)
        .exceptionally(_ -> Optional.empty());
  }
}
