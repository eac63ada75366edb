package io.barnabas.testkit.node;

import io.barnabas.log.PartitionLog;
import io.barnabas.metadata.PartitionImage;
import io.barnabas.metadata.TopicImage;
import io.barnabas.net.peers.PeerLimits;
import io.barnabas.net.peers.Peers;
import io.barnabas.replica.Replica;
import io.barnabas.server.NodeParts;
import io.barnabas.world.World;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.kafka.common.ElectionType;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.message.AlterPartitionReassignmentsRequestData;
import org.apache.kafka.common.message.AlterPartitionReassignmentsRequestData.ReassignablePartition;
import org.apache.kafka.common.message.AlterPartitionReassignmentsRequestData.ReassignableTopic;
import org.apache.kafka.common.message.AlterPartitionReassignmentsResponseData;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopic;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopicConfig;
import org.apache.kafka.common.message.CreateTopicsResponseData;
import org.apache.kafka.common.message.CreateTopicsResponseData.CreatableTopicResult;
import org.apache.kafka.common.message.ElectLeadersResponseData;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.message.FindCoordinatorResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ElectLeadersRequest;
import org.apache.kafka.common.requests.FindCoordinatorRequest.CoordinatorType;
import org.jspecify.annotations.Nullable;

/**
 * Commands on brokers, topics and partitions. Checks read this node's own state, and throw {@link
 * NotYetException}. Changes are plain requests, because an admin client takes long to load.
 */
final class PartitionCommands {
  private static final int TIMEOUT_MS = 30_000;

  /**
   * The limits of the testkit's connection to its own node. The timeouts are long, because on a
   * busy CI machine even a connection within the process can take seconds.
   */
  private static final PeerLimits LIMITS =
      new PeerLimits(1_000, 1 << 20, TIMEOUT_MS, TIMEOUT_MS, TIMEOUT_MS);

  private final NodeParts parts;
  private final int self;
  private final InetSocketAddress address;
  private final Peers peers;

  /** The offsets up to which compaction was last requested. */
  private final Map<TopicIdPartition, Long> compactions = new ConcurrentHashMap<>();

  PartitionCommands(World world, NodeParts parts, int self, InetSocketAddress address) {
    this.parts = parts;
    this.self = self;
    this.address = address;
    peers = new Peers(world, "barnabas-testkit", LIMITS);
  }

  void checkBrokers(List<Integer> ids) {
    for (int id : ids) {
      if (parts.controller().image().broker(id).filter(it -> !it.fenced()).isEmpty()) {
        throw new NotYetException("Node %s has not joined the cluster.".formatted(id));
      }
    }
  }

  /** Creates a topic. In the settings, names and values alternate. */
  void createTopic(String name, int partitions, List<String> settings) {
    CreatableTopic topic =
        new CreatableTopic()
            .setName(name)
            .setNumPartitions(partitions)
            .setReplicationFactor((short) -1);
    for (int i = 0; i < settings.size(); i += 2) {
      topic
          .configs()
          .add(new CreatableTopicConfig().setName(settings.get(i)).setValue(settings.get(i + 1)));
    }
    CreateTopicsRequestData request = new CreateTopicsRequestData().setTimeoutMs(TIMEOUT_MS);
    request.topics().add(topic);
    for (CreatableTopicResult result : ((CreateTopicsResponseData) send(request)).topics()) {
      if (result.errorCode() == Errors.REQUEST_TIMED_OUT.code()) {
        // Not to be repeated: the topic may exist by now.
        throw new ApiException("The controller did not confirm the topic %s.".formatted(name));
      }
      check(result.errorCode(), result.errorMessage());
    }
  }

  void checkTopic(String name) {
    topic(name)
        .partitions()
        .keySet()
        .forEach(index -> servedLeader(new TopicPartition(name, index)));
  }

  /** The leader of a partition, once it is one of the given nodes. */
  int leader(TopicPartition id, List<Integer> expected) {
    int leader = servedLeader(id);
    if (!expected.contains(leader)) {
      throw new NotYetException("The leader of %s is still node %s.".formatted(id, leader));
    }
    return leader;
  }

  /** The coordinator of a transactional id, once it is one of the given nodes. */
  int transactionCoordinator(String transactionalId, List<Integer> expected) {
    var request =
        new FindCoordinatorRequestData()
            .setKeyType(CoordinatorType.TRANSACTION.id())
            .setCoordinatorKeys(List.of(transactionalId));
    var found = ((FindCoordinatorResponseData) send(request)).coordinators().getFirst();
    check(found.errorCode(), found.errorMessage());
    if (!expected.contains(found.nodeId())) {
      throw new NotYetException(
          "The coordinator of %s is still node %s.".formatted(transactionalId, found.nodeId()));
    }
    return found.nodeId();
  }

  private int servedLeader(TopicPartition id) {
    int leader = partition(id).leader();
    boolean leads = parts.replicas().get(id).filter(Replica::isLeader).isPresent();
    if (leader == PartitionImage.NO_LEADER || leads != (leader == self)) {
      throw new NotYetException("%s has no leader.".formatted(id));
    }
    return leader;
  }

  /**
   * Performs the next step of moving a partition's leadership: makes the target the preferred
   * replica, or elects it. Throws {@link NotYetException} until the target leads.
   */
  void moveLeader(TopicPartition id, int target) {
    PartitionImage partition = partition(id);
    if (partition.leader() == target) {
      return;
    }
    List<Integer> replicas = new ArrayList<>(partition.replicas());
    if (!replicas.contains(target)) {
      throw new IllegalArgumentException(
          "Node %s is not among the replicas of %s, %s.".formatted(target, id, replicas));
    }
    if (replicas.getFirst() != target) {
      Collections.swap(replicas, 0, replicas.indexOf(target));
      reassign(id, replicas);
    } else if (partition.isr().contains(target)) {
      elect(id);
    }
    throw new NotYetException(
        "Node %s leads %s, whose ISR is %s.".formatted(partition.leader(), id, partition.isr()));
  }

  private void reassign(TopicPartition id, List<Integer> replicas) {
    ReassignableTopic topic = new ReassignableTopic().setName(id.topic());
    topic
        .partitions()
        .add(new ReassignablePartition().setPartitionIndex(id.partition()).setReplicas(replicas));
    var request = new AlterPartitionReassignmentsRequestData().setTopics(List.of(topic));
    var response = (AlterPartitionReassignmentsResponseData) send(request);
    check(response.errorCode(), response.errorMessage());
    response.responses().stream()
        .flatMap(each -> each.partitions().stream())
        .forEach(result -> check(result.errorCode(), result.errorMessage()));
  }

  private void elect(TopicPartition id) {
    var request = new ElectLeadersRequest.Builder(ElectionType.PREFERRED, List.of(id), TIMEOUT_MS);
    var response = (ElectLeadersResponseData) send(request.build().data());
    check(response.errorCode(), null);
    response.replicaElectionResults().stream()
        .flatMap(each -> each.partitionResult().stream())
        .forEach(result -> check(result.errorCode(), result.errorMessage()));
  }

  /**
   * Throws {@link NotYetException} unless all replicas of all partitions are in the ISR. An
   * unreachable node counts as out of sync even before the controller has noticed.
   */
  void checkIsr(List<Integer> reachable) {
    for (TopicImage topic : parts.controller().image().topics().values()) {
      for (int index : topic.partitions().keySet()) {
        TopicPartition id = new TopicPartition(topic.name(), index);
        PartitionImage partition = partition(id);
        for (int replica : partition.replicas()) {
          if (!partition.isr().contains(replica) || !reachable.contains(replica)) {
            throw new NotYetException("Node %s is not in sync for %s.".formatted(replica, id));
          }
        }
        servedLeader(id);
      }
    }
  }

  void compact(String topic) throws IOException {
    for (PartitionLog log : logs(topic)) {
      if (log.compactedEnd().isEmpty()) {
        throw new IllegalArgumentException(
            "The topic %s needs cleanup.policy=compact.".formatted(topic));
      }
      compactions.put(log.id(), log.rollAndRequestCompaction());
    }
  }

  void checkCompacted(String topic) {
    for (PartitionLog log : logs(topic)) {
      if (log.compactedEnd().orElse(0) < compactions.getOrDefault(log.id(), 0L)) {
        throw new NotYetException(
            "%s is not compacted. Open transactions and min.compaction.lag.ms hold that up."
                .formatted(log.id().topicPartition()));
      }
    }
  }

  private List<PartitionLog> logs(String topic) {
    return topic(topic).partitions().keySet().stream()
        .flatMap(index -> parts.replicas().get(new TopicPartition(topic, index)).stream())
        .map(Replica::log)
        .toList();
  }

  private TopicImage topic(String name) {
    return parts
        .controller()
        .image()
        .topicByName(name)
        .orElseThrow(() -> new NotYetException("There is no topic %s.".formatted(name)));
  }

  private PartitionImage partition(TopicPartition id) {
    return Optional.ofNullable(topic(id.topic()).partitions().get(id.partition()))
        .orElseThrow(() -> new NotYetException("There is no partition %s.".formatted(id)));
  }

  private ApiMessage send(ApiMessage request) {
    ApiKeys api = ApiKeys.forId(request.apiKey());
    return peers.send(address, api, api.latestVersion(false), request, TIMEOUT_MS).join();
  }

  private static void check(short errorCode, @Nullable String message) {
    if (errorCode != Errors.NONE.code()) {
      throw Errors.forCode(errorCode).exception(message);
    }
  }
}
