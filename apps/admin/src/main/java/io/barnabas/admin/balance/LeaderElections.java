package io.barnabas.admin.balance;

import io.barnabas.admin.AdminException;
import io.barnabas.admin.Blocking;
import io.barnabas.admin.ErrorMessages;
import io.barnabas.admin.client.Reports;
import io.barnabas.admin.client.Responses;
import io.barnabas.admin.topics.PartitionOffsets;
import io.barnabas.reports.json.Json;
import io.barnabas.reports.replicas.ElectionPreviewQuery;
import io.barnabas.reports.replicas.ElectionPreviewReport;
import io.barnabas.reports.replicas.PartitionsQuery;
import io.barnabas.reports.replicas.PartitionsReport;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;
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

/** Elects the leaders of partitions. */
public final class LeaderElections {
  private LeaderElections() {}

  public record Preferred(long elected, List<Refusal> refused) {}

  /** A partition whose preferred leader cannot lead now. */
  public record Refusal(
      @Json.Inline TopicPartition id, String reason, @Json.OmitEmpty OptionalInt preferredLeader) {}

  /**
   * The outcome of an unclean election for one partition. No election takes place if the partition
   * already has a serving leader.
   *
   * @param leader the elected node; empty if none was elected, or no broker reports which
   */
  public record Unclean(
      @Json.Inline TopicPartition id, boolean isElected, @Json.OmitEmpty OptionalInt leader) {}

  public static Preferred electPreferred(Admin admin) {
    // Without a set of partitions, the request is for all.
    Map<TopicPartition, Optional<Throwable>> results =
        Blocking.await(admin.electLeaders(ElectionType.PREFERRED, null).partitions());
    Map<TopicPartition, Throwable> failures = failures(results);
    return new Preferred(
        results.values().stream().filter(Optional::isEmpty).count(),
        failures.isEmpty() ? List.of() : describeRefusals(admin, failures));
  }

  /**
   * Returns what an unclean election would do now in each partition, sorted by topic and partition,
   * without electing.
   *
   * @throws RuntimeException if no broker gives a preview, as with Apache Kafka and earlier
   *     releases; see {@link Responses#firstOrThrow}
   */
  public static List<ElectionPreviewReport.Partition> previewUnclean(
      Reports reports, Set<TopicPartition> partitions) {
    List<TopicPartition> all = partitions.stream().sorted(PartitionOffsets.ORDER).toList();
    List<ElectionPreviewReport.Partition> previews = new ArrayList<>();
    while (previews.size() < all.size()) {
      int end = Math.min(all.size(), previews.size() + ElectionPreviewQuery.MAX_PARTITIONS);
      var query = new ElectionPreviewQuery(all.subList(previews.size(), end));
      if (!previews.addAll(reports.askAny(query).firstOrThrow().partitions())) {
        throw new AdminException("The broker has sent an empty preview.");
      }
    }
    return previews;
  }

  /**
   * Runs unclean elections, which let replicas outside the ISR lead partitions that have no leader.
   *
   * @param done receives the outcome of each partition that has a leader afterwards
   * @throws AdminException at the end, with a line for each partition whose election failed
   */
  public static void electUnclean(
      Admin admin, Reports reports, Set<TopicPartition> partitions, Consumer<Unclean> done) {
    Map<TopicPartition, Optional<Throwable>> results = new TreeMap<>(PartitionOffsets.ORDER);
    results.putAll(
        Blocking.await(admin.electLeaders(ElectionType.UNCLEAN, partitions).partitions()));
    Map<TopicPartition, Throwable> failures = failures(results);
    results.keySet().removeAll(failures.keySet());
    Map<TopicPartition, OptionalInt> leaders = new HashMap<>();
    results.forEach((id, needless) -> {
      if (needless.isEmpty() && !leaders.containsKey(id)) {
        leaders.putAll(leadersFrom(reports, id));
      }
      OptionalInt none = OptionalInt.empty();
      OptionalInt leader = needless.isEmpty() ? leaders.getOrDefault(id, none) : none;
      done.accept(new Unclean(id, needless.isEmpty(), leader));
    });
    if (!failures.isEmpty()) {
      throw new AdminException(
          failures.entrySet().stream()
              .map(each -> each.getKey() + ": " + ErrorMessages.of(each.getValue()))
              .collect(Collectors.joining("\n")));
    }
  }

  /**
   * Returns the leaders of one page of a topic's partitions, starting at {@code first}, because the
   * election's response does not name them. All brokers are asked, since some may not have the
   * election in their metadata yet.
   */
  private static Map<TopicPartition, OptionalInt> leadersFrom(
      Reports reports, TopicPartition first) {
    var query =
        new PartitionsQuery(
            Optional.of(first.topic()), false, first.partition(), PartitionsQuery.MAX_LIMIT);
    Map<TopicPartition, OptionalInt> leaders = new HashMap<>();
    for (int i = 0; i < query.limit(); i++) {
      leaders.put(new TopicPartition(first.topic(), first.partition() + i), OptionalInt.empty());
    }
    try {
      reports
          .askAll(query)
          .highest(PartitionsReport::metadataVersion)
          .getValue()
          .partitions()
          .forEach(it -> leaders.put(new TopicPartition(it.topic(), it.partition()), it.leader()));
    } catch (AdminException | ApiException e) {
      // Apache Kafka has no reports. The election has happened anyway, so it must not fail now.
    }
    return leaders;
  }

  /**
   * Returns the failed elections, sorted by topic and partition. An election that was not needed
   * does not count as failed.
   */
  static Map<TopicPartition, Throwable> failures(Map<TopicPartition, Optional<Throwable>> results) {
    Map<TopicPartition, Throwable> failures = new TreeMap<>(PartitionOffsets.ORDER);
    results.forEach((id, failure) -> failure.ifPresent(reason -> failures.put(id, reason)));
    failures.values().removeIf(ElectionNotNeededException.class::isInstance);
    return failures;
  }

  /**
   * Describes why each preferred election failed. The preferred leaders are looked up, because the
   * election's response does not name them.
   */
  private static List<Refusal> describeRefusals(
      Admin admin, Map<TopicPartition, Throwable> failures) {
    List<String> names = failures.keySet().stream().map(TopicPartition::topic).distinct().toList();
    Map<String, KafkaFuture<TopicDescription>> topics =
        admin.describeTopics(names).topicNameValues();
    KafkaFuture<Collection<Node>> running = admin.describeCluster().nodes();
    List<Refusal> refusals = new ArrayList<>();
    failures.forEach((id, reason) -> {
      Refusal plain = new Refusal(id, ErrorMessages.of(reason), OptionalInt.empty());
      refusals.add(
          reason instanceof PreferredLeaderNotAvailableException
              ? refusalNamingPreferredLeader(
                      id, Objects.requireNonNull(topics.get(id.topic())), running)
                  .orElse(plain)
              : plain);
    });
    return refusals;
  }

  /**
   * Returns a refusal that names the partition's preferred leader and its state, or empty if the
   * partition cannot be described. It does not throw, because the election has already taken place.
   */
  private static Optional<Refusal> refusalNamingPreferredLeader(
      TopicPartition id,
      KafkaFuture<TopicDescription> topic,
      KafkaFuture<Collection<Node>> running) {
    try {
      Collection<Node> nodes = Blocking.await(running);
      return Blocking.await(topic).partitions().stream()
          .filter(each -> each.partition() == id.partition())
          .findFirst()
          .map(partition -> refusalNamingPreferredLeader(id, partition, nodes));
    } catch (ApiException e) {
      // The topic is deleted, this user may not describe it, or the cluster no longer responds.
      return Optional.empty();
    }
  }

  private static Refusal refusalNamingPreferredLeader(
      TopicPartition id, TopicPartitionInfo partition, Collection<Node> running) {
    int preferred = partition.replicas().getFirst().id();
    String state;
    if (running.stream().noneMatch(node -> node.id() == preferred)) {
      state = "is down";
    } else if (partition.isr().stream().noneMatch(node -> node.id() == preferred)) {
      state = "is not in the ISR";
    } else {
      state = "is in the ISR, but may not lead now";
    }
    String reason = "Node %s %s (PREFERRED_LEADER_NOT_AVAILABLE).".formatted(preferred, state);
    return new Refusal(id, reason, OptionalInt.of(preferred));
  }
}
