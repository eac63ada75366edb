package io.barnabas.cli.client;

import io.barnabas.admin.ErrorMessages;
import io.barnabas.admin.units.Amounts;
import io.barnabas.cli.text.Output;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.ElectionType;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionInfo;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.ElectionNotNeededException;
import org.apache.kafka.common.errors.PreferredLeaderNotAvailableException;
import picocli.CommandLine.Command;

/** {@code barnabas cluster elect-leaders}. */
@Command(
    name = "elect-leaders",
    description = {
      "Let the preferred leader of each partition lead now, such as after the restart of a node.",
      "The exit code is 3 if some preferred leaders cannot lead, and 1 if the request fails."
    })
final class ClusterElectLeaders extends ClusterCommand.WithAdmin {
  private static final int NOT_ALL = 3;
  private static final int MOST_NAMED = 10;

  private record Refusal(TopicPartition id, String reason, OptionalInt preferredLeader) {}

  private final List<Refusal> refusals = new ArrayList<>();

  @Override
  void run(Admin admin, Output out) {
    // Without a set of partitions, the request is for all.
    Map<TopicPartition, Optional<Throwable>> results =
        Cluster.await(admin.electLeaders(ElectionType.PREFERRED, null).partitions());
    long elected = results.values().stream().filter(Optional::isEmpty).count();
    Map<TopicPartition, Throwable> failures = new HashMap<>();
    results.forEach(
        (id, failure) ->
            failure
                .filter(reason -> !(reason instanceof ElectionNotNeededException))
                .ifPresent(reason -> failures.put(id, reason)));
    if (!failures.isEmpty()) {
      explain(admin, failures);
    }
    refusals.sort(
        Comparator.comparing((Refusal each) -> each.id().topic())
            .thenComparingInt(each -> each.id().partition()));
    if (out.isJson()) {
      Map<String, Object> json = new LinkedHashMap<>();
      json.put("elected", elected);
      json.put("refused", refusals.stream().map(ClusterElectLeaders::json).toList());
      out.json(json);
    } else {
      print(out, elected);
    }
  }

  /** The cluster's answer does not name the preferred leaders. */
  private void explain(Admin admin, Map<TopicPartition, Throwable> failures) {
    List<String> names = failures.keySet().stream().map(TopicPartition::topic).distinct().toList();
    Map<String, KafkaFuture<TopicDescription>> topics =
        admin.describeTopics(names).topicNameValues();
    KafkaFuture<Collection<Node>> running = admin.describeCluster().nodes();
    failures.forEach(
        (id, reason) -> {
          Refusal plain = new Refusal(id, ErrorMessages.of(reason), OptionalInt.empty());
          refusals.add(
              reason instanceof PreferredLeaderNotAvailableException
                  ? withNode(id, Objects.requireNonNull(topics.get(id.topic())), running)
                      .orElse(plain)
                  : plain);
        });
  }

  /** Empty if the cluster does not describe the partition. The election has happened anyway. */
  private static Optional<Refusal> withNode(
      TopicPartition id,
      KafkaFuture<TopicDescription> topic,
      KafkaFuture<Collection<Node>> running) {
    try {
      Collection<Node> nodes = Cluster.await(running);
      return Cluster.await(topic).partitions().stream()
          .filter(each -> each.partition() == id.partition())
          .findFirst()
          .map(partition -> withNode(id, partition, nodes));
    } catch (ApiException e) {
      // The topic is deleted, this user may not describe it, or the cluster answers no more.
      return Optional.empty();
    }
  }

  private static Refusal withNode(
      TopicPartition id, TopicPartitionInfo partition, Collection<Node> running) {
    int preferred = partition.replicas().getFirst().id();
    String state;
    if (running.stream().noneMatch(node -> node.id() == preferred)) {
      state = "is down";
    } else if (partition.isr().stream().noneMatch(node -> node.id() == preferred)) {
      state = "is not in sync";
    } else {
      state = "is in sync, but may not lead now";
    }
    String reason = "Node %s %s (PREFERRED_LEADER_NOT_AVAILABLE).".formatted(preferred, state);
    return new Refusal(id, reason, OptionalInt.of(preferred));
  }

  private static Map<String, Object> json(Refusal refusal) {
    Map<String, Object> json = new LinkedHashMap<>();
    json.put("topic", refusal.id().topic());
    json.put("partition", refusal.id().partition());
    json.put("reason", refusal.reason());
    refusal.preferredLeader().ifPresent(node -> json.put("preferredLeader", node));
    return json;
  }

  private void print(Output out, long elected) {
    if (elected > 0) {
      out.line(
          "Elected the preferred leader of %s.".formatted(Amounts.count(elected, "partition")));
    }
    if (refusals.isEmpty()) {
      out.line("Each partition is led by its preferred leader.");
      return;
    }
    out.line(
        "The preferred leader cannot lead %s now:"
            .formatted(Amounts.count(refusals.size(), "partition")));
    refusals.stream()
        .limit(MOST_NAMED)
        .forEach(each -> out.line("- %s: %s".formatted(each.id(), each.reason())));
    if (refusals.size() > MOST_NAMED) {
      out.line("--json names all of them.");
    }
  }

  @Override
  int exitCode() {
    return refusals.isEmpty() ? 0 : NOT_ALL;
  }
}
