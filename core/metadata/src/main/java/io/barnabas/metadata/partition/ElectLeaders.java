package io.barnabas.metadata.partition;

import io.barnabas.metadata.Cause;
import io.barnabas.metadata.Causes;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.Command;
import io.barnabas.metadata.Decision;
import io.barnabas.metadata.MetadataRecord;
import io.barnabas.metadata.PartitionImage;
import io.barnabas.metadata.ReleaseLevels;
import io.barnabas.metadata.TopicImage;
import io.barnabas.metadata.recovery.ReplicaHealth;
import io.barnabas.metadata.settings.SchemasProtection;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.apache.kafka.common.ElectionType;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.protocol.Errors;

/**
 * The command for an operator's ElectLeaders request, decided for each partition separately. It
 * elects either the preferred leaders or, for leaderless partitions, any replica, which may lose
 * acknowledged records.
 *
 * @param partitions the partitions to elect leaders for; empty for all
 * @param comparison the result of comparing the logs of the leaderless partitions, if that was done
 */
public record ElectLeaders(
    ElectionType type, Optional<List<TopicPartition>> partitions, Optional<Comparison> comparison)
    implements Command<List<ElectLeaders.Result>> {
  public ElectLeaders {
    partitions = partitions.map(List::copyOf);
  }

  /**
   * The result of comparing the replicas' logs before an unclean election.
   *
   * @param image the metadata from before the replicas were asked
   * @param newest for each partition that is not served, the replica that loses the fewest records.
   *     This includes a partition whose leader waits for a comparison of its log
   */
  public record Comparison(ClusterImage image, Map<TopicPartition, Choice> newest) {
    public Comparison {
      newest = Map.copyOf(newest);
    }

    /**
     * Returns whether the partition's leader epoch has changed since the comparison, so that a
     * replica may have newer records.
     */
    boolean isOutdated(TopicImage topic, int number, PartitionImage now) {
      return image
          .partition(topic.id(), number)
          .filter(then -> then.leaderEpoch() == now.leaderEpoch())
          .isEmpty();
    }
  }

  /**
   * The replica that an unclean election elects.
   *
   * @param leaderEpoch the epoch of its last readable record
   * @param isDamaged whether its log lacks records, so that it must be salvaged before it serves
   */
  public record Choice(int broker, int leaderEpoch, boolean isDamaged) {}

  /**
   * Elects the leaders, and responds with one result for each partition. A request for all
   * partitions gets results only for those that need an election.
   */
  @Override
  public Decision<List<Result>> decide(ClusterImage image, long nowMs) {
    Elections elections = new Elections(image);
    List<MetadataRecord> records = new ArrayList<>();
    List<Result> results = new ArrayList<>();
    for (TopicPartition partition : new LinkedHashSet<>(partitions.orElseGet(() -> all(image)))) {
      Result result = elect(image, elections, partition, records);
      if (partitions.isPresent() || result.error() != Errors.ELECTION_NOT_NEEDED) {
        results.add(result);
      }
    }
    return new Decision<>(elections.compactRecords(records), results);
  }

  private static List<TopicPartition> all(ClusterImage image) {
    List<TopicPartition> all = new ArrayList<>();
    for (String name : new TreeMap<>(image.topicIds()).keySet()) {
      int count = image.topicByName(name).orElseThrow().partitions().size();
      for (int number = 0; number < count; number++) {
        all.add(new TopicPartition(name, number));
      }
    }
    return all;
  }

  private Result elect(
      ClusterImage image,
      Elections elections,
      TopicPartition partition,
      List<MetadataRecord> records) {
    Optional<TopicImage> topic = image.topicByName(partition.topic());
    if (topic.isEmpty()) {
      return new Result(
          partition,
          Errors.UNKNOWN_TOPIC_OR_PARTITION,
          Optional.of("No such topic as " + partition.topic()));
    }
    PartitionImage before = topic.get().partitions().get(partition.partition());
    if (before == null) {
      return new Result(
          partition,
          Errors.UNKNOWN_TOPIC_OR_PARTITION,
          Optional.of("No such partition as " + partition));
    }
    Optional<Choice> choice = comparison.map(it -> it.newest().get(partition));
    if (needsNoElection(before) && choice.isEmpty()) {
      return result(partition, Errors.ELECTION_NOT_NEEDED);
    }
    if (comparison.isPresent()
        && comparison.get().isOutdated(topic.get(), partition.partition(), before)) {
      return new Result(
          partition,
          notAvailable(),
          Optional.of(
              partition + " had a leader while its replicas were compared. Retry the request"));
    }
    Optional<String> refusal =
        type == ElectionType.UNCLEAN && !mayGiveUpSchemas(image)
            ? SchemasProtection.refusal(image, topic.get(), "An unclean election")
            : Optional.empty();
    if (refusal.isPresent()) {
      return new Result(partition, Errors.POLICY_VIOLATION, refusal);
    }
    Supplier<PartitionChange> change =
        () -> new PartitionChange(elections, topic.get(), partition.partition(), trigger());
    Optional<MetadataRecord> record =
        type == ElectionType.PREFERRED
            ? change.get().setElectionType(PartitionChange.Election.PREFERRED).electedRecord()
            : electUncleanly(elections, before, choice, change);
    record.ifPresent(records::add);
    return result(partition, record.isPresent() ? Errors.NONE : notAvailable());
  }

  /**
   * Whether this request may elect a leader of {@code _schemas} uncleanly. It must name the
   * partition, and the metadata must record the election, because the registry then skips IDs.
   */
  private boolean mayGiveUpSchemas(ClusterImage image) {
    return partitions.isPresent() && ReleaseLevels.hasReplicaHealth(image);
  }

  private Causes trigger() {
    return Causes.of(
        type == ElectionType.PREFERRED
            ? Cause.Type.PREFERRED_REQUESTED
            : Cause.Type.UNCLEAN_REQUESTED);
  }

  /**
   * Returns the record of an unclean election of the replica that the comparison chose. If no
   * replica has reported a log, it elects any intact replica, or as a last resort one that is
   * corrupt or has lost its directory.
   */
  private static Optional<MetadataRecord> electUncleanly(
      Elections elections,
      PartitionImage before,
      Optional<Choice> choice,
      Supplier<PartitionChange> change) {
    if (choice.isPresent()) {
      Choice newest = choice.get();
      return newest.isDamaged() || before.healthOf(newest.broker()) != ReplicaHealth.INTACT
          ? change.get().electDamagedReplica(newest.broker(), newest.leaderEpoch()).electedRecord()
          : change
              .get()
              .electWithPossibleLoss(newest.broker(), newest.leaderEpoch())
              .electedRecord();
    }
    return change
        .get()
        .setElectionType(PartitionChange.Election.UNCLEAN)
        .electedRecord()
        .or(() ->
            lastResortReplica(elections, before)
                .flatMap(broker ->
                    change
                        .get()
                        .electDamagedReplica(broker, before.leaderEpoch())
                        .electedRecord()));
  }

  /**
   * Returns the damaged replica to elect if no intact one is online. It prefers a corrupt replica
   * to a lost directory, then members of the ISR, then replicas that a reassignment is not adding.
   */
  private static Optional<Integer> lastResortReplica(Elections elections, PartitionImage before) {
    return before.replicas().stream()
        .filter(elections::isActive)
        .min(
            Comparator.comparing((Integer broker) -> !before.needsRepair(broker))
                .thenComparing(broker -> !before.isr().contains(broker))
                .thenComparing(before.addingReplicas()::contains));
  }

  private boolean needsNoElection(PartitionImage partition) {
    return type == ElectionType.PREFERRED
        ? partition.leader() == partition.replicas().getFirst()
        : partition.leader() != PartitionImage.NO_LEADER;
  }

  private Errors notAvailable() {
    return type == ElectionType.PREFERRED
        ? Errors.PREFERRED_LEADER_NOT_AVAILABLE
        : Errors.ELIGIBLE_LEADERS_NOT_AVAILABLE;
  }

  private static Result result(TopicPartition partition, Errors error) {
    return new Result(
        partition, error, error == Errors.NONE ? Optional.empty() : Optional.of(error.message()));
  }

  /**
   * The result of a requested election for one partition.
   *
   * @param message why there was no election; empty on success
   */
  public record Result(TopicPartition partition, Errors error, Optional<String> message) {}
}
