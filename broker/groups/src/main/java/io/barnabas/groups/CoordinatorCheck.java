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
 * Checks that this node still coordinates groups. A node that is cut off from the cluster does not
 * hear of its successor. With its old offsets a program would process records again that a
 * transaction has committed. Thread-safe.
 *
 * <p>Each of two responses proves that no successor had taken a commit when the check began. The
 * quorum may say that the leader epoch is the newest. Or all other replicas may say that they know
 * no newer one, because the first successor is one of them. So the check holds without a quorum,
 * and also with a replica down. It writes nothing, so it holds with full disks, too.
 */
final class CoordinatorCheck {
  /** For each of the two requests. A healthy cluster responds in a millisecond. */
  private static final int WAIT_MS = 500;

  /** A barrier outlasts its check while this node's metadata stands still. */
  private static final int MOST_BARRIERS = 1_000;

  private final World world;
  private final Controller controller;
  private final Replicas replicas;
  private final int nodeId;
  private final Semaphore barriers = new Semaphore(MOST_BARRIERS);

  CoordinatorCheck(World world, Controller controller, Replicas replicas, int nodeId) {
    this.world = world;
    this.controller = controller;
    this.replicas = replicas;
    this.nodeId = nodeId;
  }

  /**
   * Tells for each group whether its offsets may be read now. Waits for a second at most. A cluster
   * without transactions makes no check, because there an old offset breaks no promise.
   *
   * @param image the one that the coordinator had after the request came
   */
  Predicate<String> confirm(Call call, ClusterImage image, Collection<String> groups) {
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
        hasOthers ? byQuorum(led).orElseGet(() -> byReplicas(led)) : led.keySet();
    call.recordRemoteWait(world.clock().nanoTime() - beganNanos);
    return group -> confirmed.contains(partitionOf(group, topic));
  }

  private static TopicIdPartition partitionOf(String group, TopicImage topic) {
    int number = Coordinator.partitionOf(group, topic.partitions().size());
    return new TopicIdPartition(topic.id(), number, topic.name());
  }

  /** The partitions that have no newer leader epoch; empty if the quorum does not respond. */
  private Optional<Set<TopicIdPartition>> byQuorum(Map<TopicIdPartition, PartitionImage> led) {
    if (!barriers.tryAcquire()) {
      return Optional.empty();
    }
    CompletableFuture<ClusterImage> barrier =
        controller
            .readBarrier()
            .whenComplete((_, _) -> barriers.release())
            .thenApply(_ -> controller.image());
    return inTime(barrier).join().map(newest -> unchanged(led, newest));
  }

  private static Set<TopicIdPartition> unchanged(
      Map<TopicIdPartition, PartitionImage> led, ClusterImage newest) {
    Set<TopicIdPartition> same = new HashSet<>();
    led.forEach((id, known) ->
        newest
            .partition(id.topicId(), id.partition())
            .filter(now -> now.leaderEpoch() == known.leaderEpoch())
            .ifPresent(_ -> same.add(id)));
    return same;
  }

  /** The partitions of which each other replica says that it knows no newer leader epoch. */
  private Set<TopicIdPartition> byReplicas(Map<TopicIdPartition, PartitionImage> led) {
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
            .map(each -> doubtsOf(each.getKey(), each.getValue()))
            .toList();
    Set<TopicIdPartition> confirmed = new HashSet<>(led.keySet());
    doubts.forEach(each -> confirmed.removeAll(each.join()));
    return confirmed;
  }

  /** The partitions that a broker does not confirm: all of them if it does not respond. */
  private CompletableFuture<Set<TopicIdPartition>> doubtsOf(
      int broker, Map<TopicIdPartition, Integer> epochs) {
    return inTime(replicas.partitionsWithoutNewerEpoch(broker, epochs))
        .thenApply(confirmed -> {
          Set<TopicIdPartition> doubted = new HashSet<>(epochs.keySet());
          confirmed.ifPresent(doubted::removeAll);
          return doubted;
        });
  }

  /**
   * The response; empty if it fails or is late. The client asks again then, so no log tells why.
   */
  private <A> CompletableFuture<Optional<A>> inTime(CompletableFuture<A> response) {
    return Futures.within(world, WAIT_MS, response)
        .thenApply(Optional::of)
        .exceptionally(_ -> Optional.empty());
  }
}
