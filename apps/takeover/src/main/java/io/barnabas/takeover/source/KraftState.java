package io.barnabas.takeover.source;

import io.barnabas.metadata.MetadataRecord.Endpoint;
import io.barnabas.metadata.MetadataRecord.ScramUser;
import io.barnabas.metadata.PartitionImage;
import io.barnabas.metadata.SecurityImage.StoredScramCredential;
import io.barnabas.metadata.recovery.IsrTrust;
import io.barnabas.settings.ListenerAddress;
import io.barnabas.takeover.source.KafkaMetadata.Broker;
import io.barnabas.takeover.source.KafkaMetadata.Position;
import io.barnabas.takeover.source.KafkaMetadata.Security;
import io.barnabas.takeover.source.KafkaMetadata.Topic;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.UnsupportedVersionException;
import org.apache.kafka.common.message.VotersRecord;
import org.apache.kafka.common.metadata.AbortTransactionRecord;
import org.apache.kafka.common.metadata.BeginTransactionRecord;
import org.apache.kafka.common.metadata.ConfigRecord;
import org.apache.kafka.common.metadata.EndTransactionRecord;
import org.apache.kafka.common.metadata.FeatureLevelRecord;
import org.apache.kafka.common.metadata.NoOpRecord;
import org.apache.kafka.common.metadata.RemoveTopicRecord;
import org.apache.kafka.common.metadata.RemoveUserScramCredentialRecord;
import org.apache.kafka.common.metadata.UserScramCredentialRecord;
import org.apache.kafka.common.metadata.ZkMigrationStateRecord;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.record.internal.ControlRecordType;
import org.apache.kafka.common.record.internal.ControlRecordUtils;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.image.MetadataDelta;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.image.MetadataProvenance;
import org.apache.kafka.image.TopicImage;
import org.apache.kafka.metadata.BrokerRegistration;
import org.apache.kafka.metadata.DelegationTokenData;
import org.apache.kafka.metadata.MetadataRecordSerde;
import org.apache.kafka.metadata.PartitionRegistration;
import org.apache.kafka.metadata.Replicas;
import org.apache.kafka.metadata.authorizer.StandardAcl;
import org.apache.kafka.server.common.ApiMessageAndVersion;

/**
 * Replays KRaft's metadata records into Kafka's own MetadataImage. A metadata transaction that
 * never ends is left out.
 */
final class KraftState {
  /** The values of ZkMigrationState in which KRaft alone has the metadata: none, and done. */
  private static final Set<Byte> WITHOUT_ZOOKEEPER = Set.of((byte) 0, (byte) 3);

  private final MetadataDelta delta =
      new MetadataDelta.Builder().setImage(MetadataImage.EMPTY).build();

  /**
   * The feature levels. They are kept outside Kafka's image, which refuses the levels that a
   * cluster had before Kafka 3.3.
   */
  private final Map<String, Short> features = new TreeMap<>();

  // Settings and credentials are kept outside Kafka's image, because a delta deletes them correctly
  // only if its base image has them.
  private final Map<ConfigResource, Map<String, String>> configs = new HashMap<>();
  private final Map<ScramUser, StoredScramCredential> credentials = new HashMap<>();

  private Optional<List<ApiMessage>> transaction = Optional.empty();
  private final Map<Integer, List<ListenerAddress>> voters = new TreeMap<>();
  private boolean isMigrating;

  void replay(RecordBatch batch) throws IOException {
    try {
      for (Record record : batch) {
        if (!batch.isControlBatch()) {
          replay(decode(record));
        } else if (ControlRecordType.parse(record.key()) == ControlRecordType.KRAFT_VOTERS) {
          replaceVoters(ControlRecordUtils.deserializeVotersRecord(record));
        }
      }
    } catch (RuntimeException e) {
      throw new IOException(
          ("A metadata record near offset %s has an unknown type or version, or does not fit"
                  + " (%s). Barnabas takes over Kafka 3.3 to 4.4")
              .formatted(batch.baseOffset(), e.getMessage()),
          e);
    }
  }

  /** Whether a batch has only records that change no metadata: an election, or no-op records. */
  static boolean changesNothing(RecordBatch batch) {
    try {
      for (Record record : batch) {
        boolean isNoChange =
            batch.isControlBatch()
                ? ControlRecordType.parse(record.key()) == ControlRecordType.LEADER_CHANGE
                : decode(record) instanceof NoOpRecord;
        if (!isNoChange) {
          return false;
        }
      }
      return true;
    } catch (RuntimeException _) {
      // A record of an unknown type may change anything.
      return false;
    }
  }

  private void replaceVoters(VotersRecord record) {
    voters.clear();
    for (VotersRecord.Voter voter : record.voters()) {
      voters.put(
          voter.voterId(),
          voter.endpoints().stream()
              .map(each -> new ListenerAddress(each.name(), each.host(), each.port()))
              .toList());
    }
  }

  private static ApiMessage decode(Record record) {
    ApiMessageAndVersion read =
        MetadataRecordSerde.INSTANCE.read(
            new ByteBufferAccessor(record.value()), record.valueSize());
    if (read.version() > read.message().highestSupportedVersion()) {
      throw new UnsupportedVersionException(
          "version %s of %s".formatted(read.version(), read.message().getClass().getSimpleName()));
    }
    return read.message();
  }

  private void replay(ApiMessage record) {
    switch (record) {
      case BeginTransactionRecord _ -> transaction = Optional.of(new ArrayList<>());
      case AbortTransactionRecord _ -> transaction = Optional.empty();
      case EndTransactionRecord _ -> {
        transaction.orElse(List.of()).forEach(this::apply);
        transaction = Optional.empty();
      }
      default -> transaction.ifPresentOrElse(open -> open.add(record), () -> apply(record));
    }
  }

  private void apply(ApiMessage record) {
    switch (record) {
      case FeatureLevelRecord level -> features.put(level.name(), level.featureLevel());
      case ZkMigrationStateRecord state ->
          isMigrating = !WITHOUT_ZOOKEEPER.contains(state.zkMigrationState());
      case ConfigRecord setting -> set(setting);
      case RemoveTopicRecord removal -> remove(removal);
      case UserScramCredentialRecord keys ->
          credentials.put(
              user(keys.name(), keys.mechanism()),
              new StoredScramCredential(
                  keys.salt(), keys.storedKey(), keys.serverKey(), keys.iterations()));
      case RemoveUserScramCredentialRecord removal ->
          credentials.remove(user(removal.name(), removal.mechanism()));
      default -> delta.replay(record);
    }
  }

  private void set(ConfigRecord setting) {
    var resource =
        new ConfigResource(
            ConfigResource.Type.forId(setting.resourceType()), setting.resourceName());
    Map<String, String> own = configs.computeIfAbsent(resource, _ -> new TreeMap<>());
    own.compute(setting.name(), (_, _) -> setting.value());
    configs.remove(resource, Map.of());
  }

  private void remove(RemoveTopicRecord removal) {
    String name = delta.getOrCreateTopicsDelta().changedTopic(removal.topicId()).name();
    configs.remove(new ConfigResource(ConfigResource.Type.TOPIC, name));
    delta.replay(removal);
  }

  private static ScramUser user(String name, byte mechanism) {
    return new ScramUser(name, ScramMechanism.fromType(mechanism));
  }

  boolean isMigrating() {
    return isMigrating;
  }

  KafkaMetadata metadata(String clusterId, Position end) {
    MetadataImage image = delta.apply(MetadataProvenance.EMPTY);
    Map<Integer, Broker> brokers = new TreeMap<>();
    image.cluster().brokers().forEach((id, broker) -> brokers.put(id, broker(broker)));
    return new KafkaMetadata(
        clusterId,
        end,
        brokers,
        image.topics().topicsById().values().stream().map(KraftState::topic).toList(),
        configs,
        features,
        Math.max(0, image.producerIds().nextProducerId()),
        security(image),
        voters);
  }

  private static Broker broker(BrokerRegistration broker) {
    return new Broker(
        broker.epoch(),
        broker.rack(),
        new TreeMap<>(broker.listeners())
            .entrySet().stream()
                .map(each ->
                    new Endpoint(
                        each.getKey(),
                        each.getValue().securityProtocol().name,
                        Objects.requireNonNullElse(each.getValue().host(), ""),
                        each.getValue().port()))
                .toList());
  }

  private static Topic topic(TopicImage topic) {
    Map<Integer, PartitionImage> partitions = new TreeMap<>();
    topic.partitions().forEach((number, state) -> partitions.put(number, partition(state)));
    return new Topic(topic.name(), Optional.of(topic.id()), partitions);
  }

  private static PartitionImage partition(PartitionRegistration state) {
    return new PartitionImage(
        Replicas.toList(state.replicas),
        List.of(),
        Replicas.toList(state.isr),
        Replicas.toList(state.elr),
        Replicas.toList(state.lastKnownElr),
        Replicas.toList(state.addingReplicas),
        Replicas.toList(state.removingReplicas),
        state.leader,
        state.leaderEpoch,
        state.partitionEpoch,
        List.of(),
        IsrTrust.FULL);
  }

  private Security security(MetadataImage image) {
    Map<ClientQuotaEntity, Map<String, Double>> quotas = new HashMap<>();
    image.clientQuotas().entities().forEach((entity, its) -> quotas.put(entity, its.quotas()));
    return new Security(
        image.acls().acls().values().stream().map(StandardAcl::toBinding).toList(),
        quotas,
        credentials,
        image.delegationTokens().tokens().values().stream()
            .map(DelegationTokenData::tokenInformation)
            .toList());
  }
}
