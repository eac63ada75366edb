package io.barnabas.takeover.plan;

import io.barnabas.control.identity.NewIds;
import io.barnabas.metadata.BalancerImage;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.Features;
import io.barnabas.metadata.MetadataRecord;
import io.barnabas.metadata.MetadataRecord.BrokerImage;
import io.barnabas.metadata.MetadataRecord.FeatureRange;
import io.barnabas.metadata.PartitionImage;
import io.barnabas.metadata.cluster.SkippedEpochsAndIds;
import io.barnabas.metadata.partition.Elections;
import io.barnabas.metadata.recovery.IsrTrust;
import io.barnabas.settings.ClusterSettings.Voter;
import io.barnabas.takeover.findings.Findings;
import io.barnabas.takeover.source.KafkaMetadata;
import io.barnabas.world.World;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;

/**
 * Makes the takeover plan from Kafka's metadata. The plan's image has no leaders and only fenced
 * brokers, so the usual elections decide: a member of the ISR that has stopped cleanly leads as
 * soon as it is back. A broker that has crashed starts like one restored from a backup. If no other
 * is left in the ISR, the logs of all replicas are compared.
 */
public final class Planner {
  /**
   * The features that are always set to their highest level, because Barnabas has only one level of
   * each and the data does not depend on it.
   */
  private static final Set<String> FIXED_FEATURES =
      Set.of(
          Features.RELEASE,
          Features.METADATA_VERSION,
          "kraft.version",
          "eligible.leader.replicas.version");

  private Planner() {}

  /**
   * Makes the takeover plan for a cluster. The plan must not be used if the findings have obstacles
   * afterwards.
   *
   * @param file the settings of one broker, for the defaults that only the brokers' files have
   */
  public static Plan plan(World world, KafkaMetadata kafka, NodeFile file, Findings findings) {
    List<MetadataRecord> records = new ArrayList<>(features(kafka, findings));
    Map<Integer, Long> brokerEpochs = new TreeMap<>();
    kafka
        .brokers()
        .forEach((id, broker) -> {
          records.add(new MetadataRecord.BrokerRegistered(fenced(id, broker)));
          brokerEpochs.put(id, broker.epoch());
        });
    for (KafkaMetadata.Topic topic : kafka.topics()) {
      Uuid id = topic.id().orElseGet(() -> NewIds.generate(world.randomness()));
      boolean isUnclean = allowsUncleanElections(topic.name(), kafka, file);
      records.add(new MetadataRecord.TopicCreated(topic.name(), id));
      topic
          .partitions()
          .forEach((number, state) ->
              records.add(
                  new MetadataRecord.PartitionAdded(id, number, withoutLeader(state, isUnclean))));
    }
    PlannedSettings settings = new PlannedSettings(kafka, file, findings);
    records.addAll(settings.records());
    records.addAll(PlannedSecurity.records(world, kafka.security(), findings));
    records.add(new MetadataRecord.ProducerIdsAllocated(kafka.nextProducerId()));
    ClusterImage empty = ClusterImage.empty(kafka.clusterId());
    // The operator has chosen the placement, so the balancer starts in the mode that only proposes
    // moves.
    empty.balancer().recordsToSetMark(BalancerImage.Mark.UPGRADED, true).forEach(records::add);
    ClusterImage image = empty.apply(records);
    long nowMs = world.clock().wallTimeMillis();
    return new Plan(
        image.apply(SkippedEpochsAndIds.skipRecords(image, nowMs)),
        kafka.position(),
        brokerEpochs,
        settings.takesMinIsrFromFile(),
        voters(kafka, file.settings().controllerListenerName()),
        Optional.of(nowMs));
  }

  /** Each voter with its address at the given listener, or else with its first address. */
  private static List<Voter> voters(KafkaMetadata kafka, String listener) {
    List<Voter> voters = new ArrayList<>();
    new TreeMap<>(kafka.voters())
        .forEach((id, addresses) ->
            addresses.stream()
                .filter(address -> address.name().equalsIgnoreCase(listener))
                .findFirst()
                .or(() -> addresses.stream().findFirst())
                .ifPresent(address -> voters.add(new Voter(id, address.host(), address.port()))));
    return voters;
  }

  /**
   * Returns the records that carry over Kafka's feature levels, by which running clients choose
   * their protocols. An unsupported level is an obstacle.
   */
  private static List<MetadataRecord> features(KafkaMetadata kafka, Findings findings) {
    kafka
        .features()
        .forEach((name, level) -> {
          if (level > Features.supported(name).map(FeatureRange::maxLevel).orElse((short) 0)) {
            findings.obstacle(
                "The feature %s has level %s, which is newer than Kafka 4.4."
                    .formatted(name, level));
          }
        });
    List<MetadataRecord> records = new ArrayList<>();
    for (FeatureRange range : Features.supported()) {
      short level =
          FIXED_FEATURES.contains(range.name())
              ? range.maxLevel()
              : kafka.features().getOrDefault(range.name(), (short) 0);
      records.add(new MetadataRecord.FeatureLevelSet(range.name(), level));
    }
    return records;
  }

  private static BrokerImage fenced(int id, KafkaMetadata.Broker broker) {
    return new BrokerImage(
        id,
        Plan.BROKER_EPOCH,
        Uuid.ZERO_UUID,
        broker.rack(),
        broker.endpoints(),
        List.of(),
        List.of(),
        true,
        false);
  }

  private static boolean allowsUncleanElections(String topic, KafkaMetadata kafka, NodeFile file) {
    return Stream.of(
            new ConfigResource(ConfigResource.Type.TOPIC, topic),
            new ConfigResource(ConfigResource.Type.BROKER, ""))
        .flatMap(resource ->
            Stream.ofNullable(
                kafka.configs().getOrDefault(resource, Map.of()).get(Elections.UNCLEAN)))
        .findFirst()
        .or(() -> file.text(Elections.UNCLEAN))
        .filter(value -> Boolean.parseBoolean(value.strip()))
        .isPresent();
  }

  /**
   * Returns a partition's initial state without a leader. It waits for a member of its ISR, or else
   * for a comparison of all its replicas' logs.
   *
   * @param isUnclean whether unclean elections are enabled, so that the first broker to start would
   *     otherwise lead, however stale it is
   */
  private static PartitionImage withoutLeader(PartitionImage kafkas, boolean isUnclean) {
    List<Integer> complete =
        isUnclean
            ? List.of()
            : replicasWithAllRecords(kafkas).stream().filter(kafkas.replicas()::contains).toList();
    return new PartitionImage(
        kafkas.replicas(),
        List.of(),
        complete.isEmpty() ? kafkas.replicas() : complete,
        List.of(),
        List.of(),
        kafkas.addingReplicas(),
        kafkas.removingReplicas(),
        PartitionImage.NO_LEADER,
        kafkas.leaderEpoch(),
        kafkas.partitionEpoch(),
        List.of(),
        complete.isEmpty() && kafkas.replicas().size() > 1
            ? IsrTrust.FULL.with(IsrTrust.Comparison.ALL_REPLICAS)
            : IsrTrust.FULL);
  }

  /**
   * Returns the replicas that have all of a partition's records: the ISR, or else the last leader
   * if it is eligible. Other eligible replicas have the records of acks=all, but lack those
   * accepted with acks=1 since they left the ISR.
   */
  private static List<Integer> replicasWithAllRecords(PartitionImage kafkas) {
    if (!kafkas.isr().isEmpty()) {
      return kafkas.isr();
    }
    List<Integer> lastLeader = kafkas.lastKnownElr();
    return lastLeader.size() == 1 && kafkas.elr().containsAll(lastLeader) ? lastLeader : List.of();
  }
}
