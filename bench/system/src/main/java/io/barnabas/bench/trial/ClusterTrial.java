package io.barnabas.bench.trial;

import io.barnabas.bench.meter.Figures;
import io.barnabas.harness.ClusterProcess;
import io.barnabas.harness.Offsets;
import io.barnabas.harness.Until;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.common.ElectionType;
import org.apache.kafka.common.TopicPartition;

/**
 * One contender's turn on three nodes. Topics have three replicas, of which two must be in sync.
 *
 * @param cluster the running nodes
 * @param turn whose turn it is, and where values go
 */
public record ClusterTrial(ClusterProcess cluster, ContenderTurn turn) implements Figures {
  public static final int SIZE = 3;
  public static final String MIN_IN_SYNC = "2";

  /** Something that becomes true of a cluster. */
  interface Condition {
    boolean holds(Admin admin) throws ExecutionException, InterruptedException;
  }

  @Override
  public void add(String figure, double value) {
    turn.add(figure, value);
  }

  /** Creates a topic and waits until all its replicas are in the ISR. */
  public void createTopic(String name, int partitions) throws IOException, InterruptedException {
    create(new NewTopic(name, partitions, (short) SIZE));
  }

  /** Creates a topic of one partition that a chosen node leads, in the same way. */
  public void createTopicLedBy(int leader, String name) throws IOException, InterruptedException {
    List<Integer> replicas = new ArrayList<>(cluster.ids());
    replicas.remove(Integer.valueOf(leader));
    replicas.addFirst(leader);
    create(new NewTopic(name, Map.of(0, replicas)));
  }

  private void create(NewTopic topic) throws IOException, InterruptedException {
    Map<String, String> settings = new HashMap<>(turn.contender().topicSettings());
    settings.put("min.insync.replicas", MIN_IN_SYNC);
    cluster.clients().createTopic(topic.configs(settings));
    await("all replicas of " + topic.name(), admin -> isServedAsAssigned(admin, topic.name()));
  }

  /**
   * A node that was still fenced when the topic was created does not lead by itself, so this elects
   * it. A leader must also serve: Kafka never takes a producer's first batch after its second.
   */
  private static boolean isServedAsAssigned(Admin admin, String topic)
      throws ExecutionException, InterruptedException {
    var partitions =
        admin.describeTopics(List.of(topic)).allTopicNames().get().values().stream()
            .flatMap(description -> description.partitions().stream())
            .toList();
    if (partitions.isEmpty() || partitions.stream().anyMatch(each -> each.isr().size() < SIZE)) {
      return false;
    }
    Set<TopicPartition> misplaced =
        partitions.stream()
            .filter(each ->
                each.leader() == null || each.leader().id() != each.replicas().getFirst().id())
            .map(each -> new TopicPartition(topic, each.partition()))
            .collect(Collectors.toSet());
    if (!misplaced.isEmpty()) {
      admin.electLeaders(ElectionType.PREFERRED, misplaced).partitions().get();
      return false;
    }
    return Offsets.sum(admin, topic, OffsetSpec.latest()) == 0;
  }

  /** Waits until all nodes are there. */
  public void awaitAllNodes() throws IOException, InterruptedException {
    await("all nodes", admin -> admin.describeCluster().nodes().get().size() == SIZE);
  }

  /** The node that decides for the cluster now. */
  public int activeController() throws IOException, InterruptedException {
    try (Admin admin = cluster.clients().admin()) {
      return admin.describeMetadataQuorum().quorumInfo().get().leaderId();
    } catch (ExecutionException e) {
      throw new IOException("nobody says who the controller is", e);
    }
  }

  private void await(String what, Condition condition) throws IOException, InterruptedException {
    try (Admin admin = cluster.clients().admin()) {
      Until.holds(what, () -> condition.holds(admin));
    }
  }
}
