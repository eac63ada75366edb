package io.barnabas.metadata;

import java.util.List;
import java.util.Optional;
import java.util.function.IntUnaryOperator;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.quota.ClientQuotaEntity;

/**
 * Metadata records as bytes, for the quorum. Each record carries its kind, the version of that
 * kind's layout, and its length. Kinds and layouts are never reused, so that the records of every
 * release stay readable. A kind or layout that this release does not know is refused, never
 * skipped. {@link RecordLayouts} says from when on each is written.
 */
public final class RecordCodec {
  private static final int FORMAT = 2;

  private static final int TOPIC_CREATED = 1;
  private static final int PARTITION_ADDED = 2;
  private static final int TOPIC_DELETED = 3;
  private static final int CONFIG_CHANGED = 4;
  static final int BROKER_REGISTERED = 5;
  private static final int FEATURE_LEVEL_SET = 6;
  private static final int PRODUCER_IDS_ALLOCATED = 7;
  private static final int PARTITION_CHANGED = 8;
  static final int BROKER_CHANGED = 9;
  private static final int BROKER_UNREGISTERED = 10;
  private static final int CONTROLLER_REGISTERED = 11;
  private static final int CONTROLLER_UNREGISTERED = 12;
  private static final int CONTROLLER_ACTIVATED = 13;
  private static final int ACL_ADDED = 14;
  private static final int ACL_REMOVED = 15;
  private static final int QUOTA_CHANGED = 16;
  private static final int SCRAM_CREDENTIAL_CHANGED = 17;
  private static final int LEADERS_CHANGED = 18;
  private static final int BROKER_EPOCHS_USED = 19;
  static final int DELEGATION_TOKEN_CHANGED = 20;
  static final int DELEGATION_TOKENS_USED = 21;

  private RecordCodec() {}

  /**
   * The bytes of a batch of records.
   *
   * @param level of {@code barnabas.version}: nodes of that level can read them
   * @throws IllegalStateException if such nodes do not know one of the records
   */
  public static byte[] encode(List<MetadataRecord> records, short level) {
    return encode(records, level, RecordLayouts.ALL);
  }

  static byte[] encode(List<MetadataRecord> records, short level, RecordLayouts layouts) {
    RecordOutput out = new RecordOutput();
    out.count(FORMAT);
    out.list(records, (each, record) -> write(each, record, level, layouts));
    return out.toByteArray();
  }

  /**
   * The records of a batch.
   *
   * @throws UnreadableMetadataException if the bytes are no such batch, or hold a record that this
   *     release does not know
   */
  public static List<MetadataRecord> decode(byte[] bytes) {
    return RecordInput.readAll(
        bytes,
        "A batch of metadata records",
        in -> {
          int format = in.count();
          if (format != FORMAT) {
            throw new UnreadableMetadataException(
                "Metadata records in format %s; this release reads format %s"
                    .formatted(format, FORMAT));
          }
          return in.list(RecordCodec::read);
        });
  }

  private static void write(
      RecordOutput out, MetadataRecord record, short level, RecordLayouts layouts) {
    RecordOutput body = new RecordOutput();
    int kind = writeBody(body, record, each -> layouts.at(level, each));
    out.count(kind);
    out.count(layouts.at(level, kind));
    out.blob(body);
  }

  /**
   * Writes only the fields that tell a record from every other. Nodes of all releases compare
   * digests of these bytes, so later layouts do not change them.
   */
  static void writeContent(RecordOutput out, MetadataRecord record) {
    out.count(writeBody(out, record, RecordLayouts::first));
  }

  /**
   * Writes the fields of a record.
   *
   * @param layouts the layout to write for each kind; a field is left out below its own
   * @return the kind
   */
  private static int writeBody(RecordOutput body, MetadataRecord record, IntUnaryOperator layouts) {
    return switch (record) {
      case MetadataRecord.TopicCreated(String name, Uuid id) -> {
        body.string(name);
        body.uuid(id);
        yield TOPIC_CREATED;
      }
      case MetadataRecord.PartitionAdded(Uuid topicId, int partition, PartitionImage state) -> {
        RecordFields.writePartition(body, topicId, partition, state);
        yield PARTITION_ADDED;
      }
      case MetadataRecord.PartitionChanged(Uuid topicId, int partition, PartitionImage state) -> {
        RecordFields.writePartition(body, topicId, partition, state);
        yield PARTITION_CHANGED;
      }
      case MetadataRecord.LeadersChanged(
              Uuid topicId,
              List<MetadataRecord.LeaderAndIsr> partitions) -> {
        body.uuid(topicId);
        body.list(partitions, RecordFields::writeLeaderAndIsr);
        yield LEADERS_CHANGED;
      }
      case MetadataRecord.TopicDeleted(Uuid id) -> {
        body.uuid(id);
        yield TOPIC_DELETED;
      }
      case MetadataRecord.ConfigChanged(
              ConfigResource resource,
              String name,
              Optional<String> value) -> {
        body.count(resource.type().id());
        body.string(resource.name());
        body.string(name);
        body.optionalString(value);
        yield CONFIG_CHANGED;
      }
      case MetadataRecord.FeatureLevelSet(String feature, short level) -> {
        body.string(feature);
        body.int32(level);
        yield FEATURE_LEVEL_SET;
      }
      case MetadataRecord.ProducerIdsAllocated(long next) -> {
        body.int64(next);
        yield PRODUCER_IDS_ALLOCATED;
      }
      case MetadataRecord.BrokerRegistered _,
          MetadataRecord.BrokerChanged _,
          MetadataRecord.BrokerUnregistered _,
          MetadataRecord.BrokerEpochsUsed _,
          MetadataRecord.ControllerRegistered _,
          MetadataRecord.ControllerUnregistered _,
          MetadataRecord.ControllerActivated _ ->
          writeNode(body, record, layouts);
      case MetadataRecord.AclAdded _,
          MetadataRecord.AclRemoved _,
          MetadataRecord.QuotaChanged _,
          MetadataRecord.ScramCredentialChanged _,
          MetadataRecord.DelegationTokenChanged _,
          MetadataRecord.DelegationTokensUsed _ ->
          writeSecurity(body, record);
    };
  }

  private static int writeNode(RecordOutput body, MetadataRecord record, IntUnaryOperator layouts) {
    return switch (record) {
      case MetadataRecord.BrokerRegistered(MetadataRecord.BrokerImage broker) -> {
        RecordFields.writeBroker(body, broker, layouts.applyAsInt(BROKER_REGISTERED));
        yield BROKER_REGISTERED;
      }
      case MetadataRecord.BrokerChanged changed -> {
        body.int32(changed.id());
        body.int64(changed.epoch());
        body.bool(changed.fenced());
        body.bool(changed.inControlledShutdown());
        if (layouts.applyAsInt(BROKER_CHANGED) > 0) {
          body.bool(changed.hangs());
        }
        yield BROKER_CHANGED;
      }
      case MetadataRecord.BrokerUnregistered(int id, long epoch) -> {
        body.int32(id);
        body.int64(epoch);
        yield BROKER_UNREGISTERED;
      }
      case MetadataRecord.BrokerEpochsUsed(long last) -> {
        body.int64(last);
        yield BROKER_EPOCHS_USED;
      }
      case MetadataRecord.ControllerRegistered(MetadataRecord.ControllerImage controller) -> {
        RecordFields.writeController(body, controller);
        yield CONTROLLER_REGISTERED;
      }
      case MetadataRecord.ControllerUnregistered(int id) -> {
        body.int32(id);
        yield CONTROLLER_UNREGISTERED;
      }
      case MetadataRecord.ControllerActivated(int id, int epoch) -> {
        body.int32(id);
        body.int32(epoch);
        yield CONTROLLER_ACTIVATED;
      }
      default -> throw new IllegalStateException(record.toString());
    };
  }

  private static int writeSecurity(RecordOutput body, MetadataRecord record) {
    return switch (record) {
      case MetadataRecord.AclAdded(Uuid id, AclBinding binding) -> {
        body.uuid(id);
        RecordFields.writeAcl(body, binding);
        yield ACL_ADDED;
      }
      case MetadataRecord.AclRemoved(Uuid id) -> {
        body.uuid(id);
        yield ACL_REMOVED;
      }
      case MetadataRecord.QuotaChanged(
              ClientQuotaEntity entity,
              String key,
              Optional<Double> value) -> {
        RecordFields.writeQuotaEntity(body, entity);
        body.string(key);
        body.optional(value, (out, each) -> out.int64(Double.doubleToLongBits(each)));
        yield QUOTA_CHANGED;
      }
      case MetadataRecord.ScramCredentialChanged changed -> {
        RecordFields.writeScramUser(body, changed.user());
        body.optional(changed.credential(), RecordFields::writeScramCredential);
        yield SCRAM_CREDENTIAL_CHANGED;
      }
      case MetadataRecord.DelegationTokenChanged changed -> {
        body.string(changed.id());
        body.optional(changed.token(), RecordFields::writeDelegationToken);
        yield DELEGATION_TOKEN_CHANGED;
      }
      case MetadataRecord.DelegationTokensUsed _ -> DELEGATION_TOKENS_USED;
      default -> throw new IllegalStateException(record.toString());
    };
  }

  private static MetadataRecord read(RecordInput in) {
    int kind = in.count();
    int layout = in.count();
    byte[] body = in.blob();
    if (!RecordLayouts.ALL.reads(kind, layout)) {
      throw new UnreadableMetadataException(
          ("A metadata record of kind %s, layout %s, is unknown to this release; a newer"
                  + " release must have written it")
              .formatted(kind, layout));
    }
    return RecordInput.readAll(
        body, "A metadata record of kind " + kind, fields -> readBody(kind, layout, fields));
  }

  private static MetadataRecord readBody(int kind, int layout, RecordInput in) {
    return switch (kind) {
      case TOPIC_CREATED -> new MetadataRecord.TopicCreated(in.string(), in.uuid());
      case PARTITION_ADDED ->
          new MetadataRecord.PartitionAdded(in.uuid(), in.int32(), RecordFields.readPartition(in));
      case PARTITION_CHANGED ->
          new MetadataRecord.PartitionChanged(
              in.uuid(), in.int32(), RecordFields.readPartition(in));
      case LEADERS_CHANGED ->
          new MetadataRecord.LeadersChanged(in.uuid(), in.list(RecordFields::readLeaderAndIsr));
      case TOPIC_DELETED -> new MetadataRecord.TopicDeleted(in.uuid());
      case CONFIG_CHANGED ->
          new MetadataRecord.ConfigChanged(readResource(in), in.string(), in.optionalString());
      case BROKER_REGISTERED ->
          new MetadataRecord.BrokerRegistered(RecordFields.readBroker(in, layout));
      case BROKER_CHANGED ->
          new MetadataRecord.BrokerChanged(
              in.int32(), in.int64(), in.bool(), in.bool(), layout > 0 && in.bool());
      case BROKER_UNREGISTERED -> new MetadataRecord.BrokerUnregistered(in.int32(), in.int64());
      case BROKER_EPOCHS_USED -> new MetadataRecord.BrokerEpochsUsed(in.int64());
      case CONTROLLER_REGISTERED ->
          new MetadataRecord.ControllerRegistered(RecordFields.readController(in));
      case CONTROLLER_UNREGISTERED -> new MetadataRecord.ControllerUnregistered(in.int32());
      case CONTROLLER_ACTIVATED -> new MetadataRecord.ControllerActivated(in.int32(), in.int32());
      case FEATURE_LEVEL_SET -> new MetadataRecord.FeatureLevelSet(in.string(), (short) in.int32());
      case PRODUCER_IDS_ALLOCATED -> new MetadataRecord.ProducerIdsAllocated(in.int64());
      case ACL_ADDED -> new MetadataRecord.AclAdded(in.uuid(), RecordFields.readAcl(in));
      case ACL_REMOVED -> new MetadataRecord.AclRemoved(in.uuid());
      case QUOTA_CHANGED ->
          new MetadataRecord.QuotaChanged(
              RecordFields.readQuotaEntity(in),
              in.string(),
              in.optional(each -> Double.longBitsToDouble(each.int64())));
      case SCRAM_CREDENTIAL_CHANGED ->
          new MetadataRecord.ScramCredentialChanged(
              RecordFields.readScramUser(in), in.optional(RecordFields::readScramCredential));
      case DELEGATION_TOKEN_CHANGED ->
          new MetadataRecord.DelegationTokenChanged(
              in.string(), in.optional(RecordFields::readDelegationToken));
      case DELEGATION_TOKENS_USED -> new MetadataRecord.DelegationTokensUsed();
      default -> throw new IllegalStateException("Kind " + kind);
    };
  }

  private static ConfigResource readResource(RecordInput in) {
    int type = in.count();
    if (type > Byte.MAX_VALUE
        || ConfigResource.Type.forId((byte) type) == ConfigResource.Type.UNKNOWN) {
      throw new IllegalArgumentException("A resource of type " + type);
    }
    return new ConfigResource(ConfigResource.Type.forId((byte) type), in.string());
  }
}
