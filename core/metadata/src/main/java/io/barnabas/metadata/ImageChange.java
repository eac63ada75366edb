package io.barnabas.metadata;

import io.barnabas.metadata.MirrorsImage.MirroredGroup;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.internals.Topic;
import org.jspecify.annotations.Nullable;
import org.pcollections.HashTreePMap;
import org.pcollections.PMap;
import org.pcollections.PSet;

/**
 * A mutable builder that applies metadata records to an image to produce the next image. For a
 * single use by one thread.
 */
final class ImageChange {
  private final String clusterId;
  private PMap<String, Uuid> topicIds;
  private TopicMap topics;
  private PMap<Integer, List<String>> collidableNames;
  private PSet<Uuid> deletedTopics;
  private PMap<Integer, MetadataRecord.BrokerImage> brokers;
  private long lastBrokerEpoch;
  private PMap<Integer, MetadataRecord.ControllerImage> controllers;
  private ClusterImage.ActiveController activeController;
  private PMap<ConfigResource, PMap<String, String>> configs;
  private PMap<String, Short> features;
  private SecurityImage security;
  private BalancerImage balancer;
  private MirrorsImage mirrors;
  private long nextProducerId;
  private final ImageDigest digest;

  /**
   * Starts a change of the given image.
   *
   * @param digestBefore the digest of that image
   */
  ImageChange(ClusterImage before, long digestBefore) {
    digest = new ImageDigest(digestBefore);
    clusterId = before.clusterId();
    topicIds = before.topicIds();
    topics = before.topics();
    collidableNames = before.collidableNames();
    deletedTopics = before.deletedTopics();
    brokers = before.brokers();
    lastBrokerEpoch = before.lastBrokerEpoch();
    controllers = before.controllers();
    activeController = before.activeController();
    configs = before.configs();
    features = before.features();
    security = before.security();
    balancer = before.balancer();
    mirrors = before.mirrors();
    nextProducerId = before.nextProducerId();
  }

  ClusterImage result(long version) {
    return new ClusterImage(
        version,
        clusterId,
        topicIds,
        topics,
        collidableNames,
        deletedTopics,
        brokers,
        lastBrokerEpoch,
        controllers,
        activeController,
        configs,
        features,
        security,
        balancer,
        mirrors,
        nextProducerId,
        digest.value());
  }

  void apply(MetadataRecord record) {
    switch (record) {
      case MetadataRecord.TopicCreated created -> create(created);
      case MetadataRecord.PartitionAdded added -> add(added);
      case MetadataRecord.PartitionChanged changed -> change(changed);
      case MetadataRecord.LeadersChanged changed -> change(changed);
      case MetadataRecord.TopicDeleted deleted -> delete(deleted);
      case MetadataRecord.DeletedTopicRemembered remembered -> remember(remembered);
      case MetadataRecord.ConfigChanged changed -> configure(changed);
      case MetadataRecord.BrokerRegistered registered -> register(registered.broker());
      case MetadataRecord.BrokerChanged changed -> change(changed);
      case MetadataRecord.BrokerUnregistered(int id, long epoch) -> {
        digest.replace(new MetadataRecord.BrokerRegistered(existingBroker(id, epoch)), null);
        brokers = brokers.minus(id);
      }
      case MetadataRecord.BrokerEpochsUsed(long last) -> useBrokerEpochs(last);
      case MetadataRecord.ControllerRegistered(MetadataRecord.ControllerImage controller) ->
          register(controller);
      case MetadataRecord.ControllerUnregistered(int id) -> {
        digest.replace(registrationRecord(controllers.get(id)), null);
        controllers = controllers.minus(id);
      }
      case MetadataRecord.ControllerActivated activated -> activate(activated);
      case MetadataRecord.FeatureLevelSet set -> set(set);
      case MetadataRecord.ProducerIdsAllocated allocated -> {
        digest.replace(new MetadataRecord.ProducerIdsAllocated(nextProducerId), allocated);
        nextProducerId = allocated.nextProducerId();
      }
      case MetadataRecord.BalancerChanged(BalancerChange change) -> applyBalancerChange(change);
      case MetadataRecord.MirrorChanged(MirrorChange change) -> applyMirrorChange(change);
      case MetadataRecord.AclAdded _,
          MetadataRecord.AclRemoved _,
          MetadataRecord.QuotaChanged _,
          MetadataRecord.ScramCredentialChanged _,
          MetadataRecord.DelegationTokenChanged _,
          MetadataRecord.DelegationTokensUsed _ ->
          applySecurityRecord(record);
    }
  }

  private void applyBalancerChange(BalancerChange change) {
    digest.replace(balancer.currentStateOf(change).map(BalancerChange::record).orElse(null), null);
    balancer = balancer.with(change);
    digest.replace(null, balancer.currentStateOf(change).map(BalancerChange::record).orElse(null));
  }

  private void applyMirrorChange(MirrorChange change) {
    if (change instanceof MirrorChange.Defined(String name, var defined) && defined.isEmpty()) {
      for (String group : mirrors.groupsOf(name).keySet()) {
        applyMirrorChange(MirrorChange.of(name, group, MirroredGroup.EMPTY));
      }
    }
    digest.replace(mirrors.currentStateOf(change).map(MirrorChange::record).orElse(null), null);
    mirrors = mirrors.with(change);
    digest.replace(null, mirrors.currentStateOf(change).map(MirrorChange::record).orElse(null));
  }

  private void applySecurityRecord(MetadataRecord record) {
    switch (record) {
      case MetadataRecord.AclAdded added -> {
        digest.replace(security.aclRecord(added.id()), added);
        security = security.with(added);
      }
      case MetadataRecord.AclRemoved removed -> {
        digest.replace(security.aclRecord(removed.id()), null);
        security = security.with(removed);
      }
      case MetadataRecord.QuotaChanged changed -> {
        digest.replace(
            security.quotaRecord(changed.entity(), changed.key()),
            changed.value().isPresent() ? changed : null);
        security = security.with(changed);
      }
      case MetadataRecord.ScramCredentialChanged changed -> {
        digest.replace(
            security.credentialRecord(changed.user()),
            changed.credential().isPresent() ? changed : null);
        security = security.with(changed);
      }
      case MetadataRecord.DelegationTokenChanged changed -> {
        useDelegationTokens();
        digest.replace(
            security.delegationTokenRecord(changed.id()),
            changed.token().isPresent() ? changed : null);
        security = security.with(changed);
      }
      case MetadataRecord.DelegationTokensUsed _ -> useDelegationTokens();
      default -> throw new IllegalStateException(record.toString());
    }
  }

  private void useDelegationTokens() {
    if (!security.hadDelegationTokens()) {
      digest.replace(null, new MetadataRecord.DelegationTokensUsed());
      security = security.withDelegationTokens(security.delegationTokens());
    }
  }

  private void set(MetadataRecord.FeatureLevelSet record) {
    Short before = features.get(record.feature());
    digest.replace(
        before == null ? null : new MetadataRecord.FeatureLevelSet(record.feature(), before),
        record.level() == 0 ? null : record);
    features =
        record.level() == 0
            ? features.minus(record.feature())
            : features.plus(record.feature(), record.level());
  }

  private void register(MetadataRecord.BrokerImage broker) {
    MetadataRecord.BrokerImage before = brokers.get(broker.id());
    digest.replace(
        before == null ? null : new MetadataRecord.BrokerRegistered(before),
        new MetadataRecord.BrokerRegistered(broker));
    brokers = brokers.plus(broker.id(), broker);
    useBrokerEpochs(broker.epoch());
  }

  private void useBrokerEpochs(long last) {
    if (last > lastBrokerEpoch) {
      digest.replace(
          lastBrokerEpoch == 0 ? null : new MetadataRecord.BrokerEpochsUsed(lastBrokerEpoch),
          new MetadataRecord.BrokerEpochsUsed(last));
      lastBrokerEpoch = last;
    }
  }

  private void register(MetadataRecord.ControllerImage controller) {
    digest.replace(
        registrationRecord(controllers.get(controller.id())), registrationRecord(controller));
    controllers = controllers.plus(controller.id(), controller);
  }

  private static @Nullable MetadataRecord registrationRecord(
      MetadataRecord.@Nullable ControllerImage controller) {
    return controller == null ? null : new MetadataRecord.ControllerRegistered(controller);
  }

  private void create(MetadataRecord.TopicCreated record) {
    if (topicIds.containsKey(record.name()) || topics.containsKey(record.id())) {
      throw new IllegalStateException("Topic " + record.name() + " is created twice");
    }
    digest.replace(null, record);
    topicIds = topicIds.plus(record.name(), record.id());
    topics = topics.plus(new TopicImage(record.name(), record.id(), HashTreePMap.empty()));
    updateCollidableNames(record.name());
  }

  /** Updates the index of collidable names after the topic with this name has come or gone. */
  private void updateCollidableNames(String name) {
    if (Topic.hasCollisionChars(name)) {
      int key = ClusterImage.collisionKey(name);
      List<String> names =
          Stream.concat(collidableNames.getOrDefault(key, List.of()).stream(), Stream.of(name))
              .filter(topicIds::containsKey)
              .sorted()
              .toList();
      collidableNames =
          names.isEmpty() ? collidableNames.minus(key) : collidableNames.plus(key, names);
    }
  }

  private void add(MetadataRecord.PartitionAdded record) {
    TopicImage topic = existingTopic(record.topicId());
    if (topic.partitions().containsKey(record.partition())) {
      throw new IllegalStateException(
          "Partition %s-%s is added twice".formatted(topic.name(), record.partition()));
    }
    digest.replace(null, record);
    put(topic, record.partition(), record.state());
  }

  private void change(MetadataRecord.PartitionChanged record) {
    TopicImage topic = existingTopic(record.topicId());
    PartitionImage before = existingPartition(topic, record.partition());
    checkEpochsAndUpdateDigest(topic, record.partition(), before, record.state());
    put(topic, record.partition(), record.state());
  }

  private void change(MetadataRecord.LeadersChanged record) {
    TopicImage topic = existingTopic(record.topicId());
    PMap<Integer, PartitionImage> partitions = topic.partitions();
    for (MetadataRecord.LeaderAndIsr each : record.partitions()) {
      PartitionImage before = existingPartition(topic, each.partition());
      PartitionImage after = asStored(before.withLeaderAndIsr(each));
      checkEpochsAndUpdateDigest(topic, each.partition(), before, after);
      partitions = partitions.plus(each.partition(), after);
    }
    topics = topics.plus(new TopicImage(topic.name(), topic.id(), partitions));
  }

  private static PartitionImage existingPartition(TopicImage topic, int partition) {
    PartitionImage found = topic.partitions().get(partition);
    if (found == null) {
      throw new IllegalStateException(
          "There is no partition %s-%s".formatted(topic.name(), partition));
    }
    return found;
  }

  private void checkEpochsAndUpdateDigest(
      TopicImage topic, int partition, PartitionImage before, PartitionImage after) {
    if (after.partitionEpoch() <= before.partitionEpoch()
        || after.leaderEpoch() < before.leaderEpoch()) {
      throw new IllegalStateException(
          "The epochs of %s-%s go back: %s after %s"
              .formatted(topic.name(), partition, after, before));
    }
    digest.replace(
        new MetadataRecord.PartitionAdded(topic.id(), partition, before),
        new MetadataRecord.PartitionAdded(topic.id(), partition, after));
  }

  private void put(TopicImage topic, int partition, PartitionImage state) {
    TopicImage changed =
        new TopicImage(
            topic.name(), topic.id(), topic.partitions().plus(partition, asStored(state)));
    topics = topics.plus(changed);
  }

  /**
   * Returns the partition's state without the recovery facts that the cluster's feature level
   * cannot store.
   */
  private PartitionImage asStored(PartitionImage state) {
    return features.getOrDefault(Features.RELEASE, (short) 0) >= ReleaseLevels.REPLICA_HEALTH
        ? state
        : LegacyRecoveryCodec.asStored(state);
  }

  private void delete(MetadataRecord.TopicDeleted record) {
    TopicImage topic = existingTopic(record.id());
    ConfigResource resource = new ConfigResource(ConfigResource.Type.TOPIC, topic.name());
    digest.replace(new MetadataRecord.TopicCreated(topic.name(), topic.id()), null);
    topic
        .partitions()
        .forEach((number, state) ->
            digest.replace(new MetadataRecord.PartitionAdded(topic.id(), number, state), null));
    PMap<String, String> settings = configs.get(resource);
    if (settings != null) {
      settings.forEach((name, value) -> digest.replace(configRecord(resource, name, value), null));
    }
    balancer.changesToRemoveTopic(topic.id()).forEach(this::applyBalancerChange);
    if (mirrors.topic(topic.id()).isPresent()) {
      applyMirrorChange(new MirrorChange.TopicChanged(topic.id(), Optional.empty()));
    }
    topicIds = topicIds.minus(topic.name());
    topics = topics.minus(topic.id());
    updateCollidableNames(topic.name());
    configs = configs.minus(resource);
  }

  private void remember(MetadataRecord.DeletedTopicRemembered record) {
    // A topic that was recovered with its ID can be deleted a second time.
    if (!deletedTopics.contains(record.id())) {
      digest.replace(null, record);
      deletedTopics = deletedTopics.plus(record.id());
    }
    if (deletedTopics.size() > ClusterImage.MAX_DELETED_TOPICS) {
      Uuid oldest = deletedTopics.iterator().next();
      digest.replace(new MetadataRecord.DeletedTopicRemembered(oldest), null);
      deletedTopics = deletedTopics.minus(oldest);
    }
  }

  private void configure(MetadataRecord.ConfigChanged record) {
    PMap<String, String> found = configs.get(record.resource());
    PMap<String, String> before = found == null ? HashTreePMap.empty() : found;
    String value = before.get(record.name());
    digest.replace(
        value == null ? null : configRecord(record.resource(), record.name(), value),
        record.value().isPresent() ? record : null);
    PMap<String, String> after =
        record
            .value()
            .map(set -> before.plus(record.name(), set))
            .orElseGet(() -> before.minus(record.name()));
    configs =
        after.isEmpty() ? configs.minus(record.resource()) : configs.plus(record.resource(), after);
  }

  private static MetadataRecord configRecord(ConfigResource resource, String name, String value) {
    return new MetadataRecord.ConfigChanged(resource, name, Optional.of(value));
  }

  private void change(MetadataRecord.BrokerChanged record) {
    register(existingBroker(record.id(), record.epoch()).withStateFrom(record));
  }

  private void activate(MetadataRecord.ControllerActivated record) {
    if (record.epoch() <= activeController.epoch()) {
      throw new IllegalStateException(
          "Controller %s is activated at epoch %s after %s"
              .formatted(record.id(), record.epoch(), activeController));
    }
    MetadataRecord before =
        activeController.epoch() == 0
            ? null
            : new MetadataRecord.ControllerActivated(
                activeController.id(), activeController.epoch());
    digest.replace(before, record);
    activeController = new ClusterImage.ActiveController(record.id(), record.epoch());
  }

  private TopicImage existingTopic(Uuid id) {
    TopicImage topic = topics.get(id);
    if (topic == null) {
      throw new IllegalStateException("There is no topic with id " + id);
    }
    return topic;
  }

  private MetadataRecord.BrokerImage existingBroker(int id, long epoch) {
    MetadataRecord.@Nullable BrokerImage broker = brokers.get(id);
    if (broker == null || broker.epoch() != epoch) {
      throw new IllegalStateException("There is no broker %s of epoch %s".formatted(id, epoch));
    }
    return broker;
  }
}
