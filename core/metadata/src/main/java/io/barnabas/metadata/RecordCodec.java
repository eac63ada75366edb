package io.barnabas.metadata;

import io.barnabas.metadata.MetadataRecord.BrokerImage;
import io.barnabas.metadata.MetadataRecord.ControllerImage;
import io.barnabas.metadata.MetadataRecord.Endpoint;
import io.barnabas.metadata.MetadataRecord.FeatureRange;
import io.barnabas.metadata.MetadataRecord.FormerDirectory;
import io.barnabas.metadata.MetadataRecord.ScramUser;
import io.barnabas.metadata.SecurityImage.StoredScramCredential;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.IntUnaryOperator;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;

/**
 * Serializes metadata records for the quorum. Each record carries its kind, the version of that
 * kind's layout, and its length. Kinds and layouts are never reused, so that the records of every
 * release stay readable. An unknown kind or layout is refused, never skipped. {@link RecordLayouts}
 * has the feature level from which each is written.
 */
public final class RecordCodec {
  private static final int FORMAT = 2;

  private static final int TOPIC_CREATED = 1;
  static final int PARTITION_ADDED = 2;
  private static final int TOPIC_DELETED = 3;
  private static final int CONFIG_CHANGED = 4;
  static final int BROKER_REGISTERED = 5;
  private static final int FEATURE_LEVEL_SET = 6;
  private static final int PRODUCER_IDS_ALLOCATED = 7;
  static final int PARTITION_CHANGED = 8;
  static final int BROKER_CHANGED = 9;
  private static final int BROKER_UNREGISTERED = 10;
  private static final int CONTROLLER_REGISTERED = 11;
  private static final int CONTROLLER_UNREGISTERED = 12;
  private static final int CONTROLLER_ACTIVATED = 13;
  private static final int ACL_ADDED = 14;
  private static final int ACL_REMOVED = 15;
  private static final int QUOTA_CHANGED = 16;
  private static final int SCRAM_CREDENTIAL_CHANGED = 17;
  static final int LEADERS_CHANGED = 18;
  private static final int BROKER_EPOCHS_USED = 19;
  static final int DELEGATION_TOKEN_CHANGED = 20;
  static final int DELEGATION_TOKENS_USED = 21;
  static final int BALANCER_CHANGED = 22;
  static final int MIRROR_CHANGED = 23;
  static final int BALANCER_REMEMBERED = 24;
  static final int DELETED_TOPIC_REMEMBERED = 25;
  static final int MIRROR_REMEMBERED = 26;

  private RecordCodec() {}

  /**
   * Serializes a batch of metadata records.
   *
   * @param level the level of {@code barnabas.version} whose nodes must be able to read the result
   * @throws IllegalStateException if nodes of that level do not know one of the records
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
   * Deserializes a batch of metadata records.
   *
   * @throws UnreadableMetadataException if the bytes are not such a batch, or contain a record that
   *     this release does not know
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
    int kind = writeBody(body, record, each -> layouts.layoutAtLevel(level, each));
    out.count(kind);
    out.count(layouts.layoutAtLevel(level, kind));
    out.blob(body);
  }

  /**
   * Writes a record in its first layout, as input for the image's digest. Nodes of all releases
   * compare digests of these bytes, so later layouts must not change them.
   */
  static void writeContent(RecordOutput out, MetadataRecord record) {
    out.count(writeBody(out, record, RecordLayouts::firstLayout));
  }

  /**
   * Writes the fields of a record.
   *
   * @param layouts gives the layout to write for each kind; fields that were added in later layouts
   *     are omitted
   * @return the number of the record's kind
   */
  private static int writeBody(RecordOutput body, MetadataRecord record, IntUnaryOperator layouts) {
    return switch (record) {
      case MetadataRecord.TopicCreated(String name, Uuid id) -> {
        body.string(name);
        body.uuid(id);
        yield TOPIC_CREATED;
      }
      case MetadataRecord.PartitionAdded(Uuid topicId, int partition, PartitionImage state) -> {
        body.uuid(topicId);
        body.int32(partition);
        PartitionCodec.write(body, state, layouts.applyAsInt(PARTITION_ADDED) > 0);
        yield PARTITION_ADDED;
      }
      case MetadataRecord.PartitionChanged changed -> {
        PartitionCodec.write(body, changed, layouts.applyAsInt(PARTITION_CHANGED));
        yield PARTITION_CHANGED;
      }
      case MetadataRecord.LeadersChanged changed -> {
        PartitionCodec.write(body, changed, layouts.applyAsInt(LEADERS_CHANGED));
        yield LEADERS_CHANGED;
      }
      case MetadataRecord.TopicDeleted(Uuid id) -> writeId(body, id, TOPIC_DELETED);
      case MetadataRecord.DeletedTopicRemembered(Uuid id) ->
          writeId(body, id, DELETED_TOPIC_REMEMBERED);
      case MetadataRecord.ConfigChanged changed -> {
        writeResource(body, changed.resource());
        body.string(changed.name());
        body.optionalString(changed.value());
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
      case MetadataRecord.BalancerChanged(BalancerChange change) -> {
        change.write(body);
        yield change.needsBalancerMemoryLevel() ? BALANCER_REMEMBERED : BALANCER_CHANGED;
      }
      case MetadataRecord.MirrorChanged(MirrorChange change) -> {
        change.write(body);
        yield change.needsMirrorMemoryLevel() ? MIRROR_REMEMBERED : MIRROR_CHANGED;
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

  private static int writeId(RecordOutput body, Uuid id, int kind) {
    body.uuid(id);
    return kind;
  }

  private static int writeNode(RecordOutput body, MetadataRecord record, IntUnaryOperator layouts) {
    return switch (record) {
      case MetadataRecord.BrokerRegistered(BrokerImage broker, Cause cause) -> {
        writeBroker(body, broker, layouts.applyAsInt(BROKER_REGISTERED));
        if (layouts.applyAsInt(BROKER_REGISTERED) > 3) {
          cause.write(body);
        }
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
        if (layouts.applyAsInt(BROKER_CHANGED) > 1) {
          changed.cause().write(body);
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
      case MetadataRecord.ControllerRegistered(ControllerImage controller) -> {
        writeController(body, controller);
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
        writeAcl(body, binding);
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
        writeQuotaEntity(body, entity);
        body.string(key);
        body.optional(value, (out, each) -> out.int64(Double.doubleToLongBits(each)));
        yield QUOTA_CHANGED;
      }
      case MetadataRecord.ScramCredentialChanged changed -> {
        writeScramUser(body, changed.user());
        body.optional(changed.credential(), RecordCodec::writeScramCredential);
        yield SCRAM_CREDENTIAL_CHANGED;
      }
      case MetadataRecord.DelegationTokenChanged changed -> {
        body.string(changed.id());
        body.optional(changed.token(), RecordCodec::writeDelegationToken);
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
    if (!RecordLayouts.ALL.canRead(kind, layout)) {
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
          new MetadataRecord.PartitionAdded(
              in.uuid(), in.int32(), PartitionCodec.read(in, layout > 0));
      case PARTITION_CHANGED ->
          new MetadataRecord.PartitionChanged(
              in.uuid(),
              in.int32(),
              PartitionCodec.read(in, layout > 1),
              layout > 0 ? Causes.read(in) : Causes.UNRECORDED);
      case LEADERS_CHANGED ->
          new MetadataRecord.LeadersChanged(
              in.uuid(),
              in.list(each -> PartitionCodec.readLeaderAndIsr(each, layout > 1)),
              layout > 0 ? Causes.read(in) : Causes.UNRECORDED);
      case TOPIC_DELETED -> new MetadataRecord.TopicDeleted(in.uuid());
      case DELETED_TOPIC_REMEMBERED -> new MetadataRecord.DeletedTopicRemembered(in.uuid());
      case CONFIG_CHANGED ->
          new MetadataRecord.ConfigChanged(readResource(in), in.string(), in.optionalString());
      case BROKER_REGISTERED ->
          new MetadataRecord.BrokerRegistered(
              readBroker(in, layout), layout > 3 ? Cause.read(in) : Cause.UNRECORDED);
      case BROKER_CHANGED ->
          new MetadataRecord.BrokerChanged(
              in.int32(),
              in.int64(),
              in.bool(),
              in.bool(),
              layout > 0 && in.bool(),
              layout > 1 ? Cause.read(in) : Cause.UNRECORDED);
      case BROKER_UNREGISTERED -> new MetadataRecord.BrokerUnregistered(in.int32(), in.int64());
      case BROKER_EPOCHS_USED -> new MetadataRecord.BrokerEpochsUsed(in.int64());
      case CONTROLLER_REGISTERED -> new MetadataRecord.ControllerRegistered(readController(in));
      case CONTROLLER_UNREGISTERED -> new MetadataRecord.ControllerUnregistered(in.int32());
      case CONTROLLER_ACTIVATED -> new MetadataRecord.ControllerActivated(in.int32(), in.int32());
      case FEATURE_LEVEL_SET -> new MetadataRecord.FeatureLevelSet(in.string(), (short) in.int32());
      case PRODUCER_IDS_ALLOCATED -> new MetadataRecord.ProducerIdsAllocated(in.int64());
      case ACL_ADDED -> new MetadataRecord.AclAdded(in.uuid(), readAcl(in));
      case ACL_REMOVED -> new MetadataRecord.AclRemoved(in.uuid());
      case QUOTA_CHANGED ->
          new MetadataRecord.QuotaChanged(
              readQuotaEntity(in),
              in.string(),
              in.optional(each -> Double.longBitsToDouble(each.int64())));
      case SCRAM_CREDENTIAL_CHANGED ->
          new MetadataRecord.ScramCredentialChanged(
              readScramUser(in), in.optional(RecordCodec::readScramCredential));
      case DELEGATION_TOKEN_CHANGED ->
          new MetadataRecord.DelegationTokenChanged(
              in.string(), in.optional(RecordCodec::readDelegationToken));
      case DELEGATION_TOKENS_USED -> new MetadataRecord.DelegationTokensUsed();
      case BALANCER_CHANGED, BALANCER_REMEMBERED -> BalancerChange.read(in).record();
      case MIRROR_CHANGED, MIRROR_REMEMBERED -> MirrorChange.read(in).record();
      default -> throw new IllegalStateException("Kind " + kind);
    };
  }

  private static void writeResource(RecordOutput out, ConfigResource resource) {
    out.count(resource.type().id());
    out.string(resource.name());
  }

  private static ConfigResource readResource(RecordInput in) {
    int type = in.count();
    if (type > Byte.MAX_VALUE
        || ConfigResource.Type.forId((byte) type) == ConfigResource.Type.UNKNOWN) {
      throw new IllegalArgumentException("A resource of type " + type);
    }
    return new ConfigResource(ConfigResource.Type.forId((byte) type), in.string());
  }

  // --- the larger values within records

  private static void writeBroker(RecordOutput out, BrokerImage broker, int layout) {
    out.int32(broker.id());
    out.int64(broker.epoch());
    out.uuid(broker.incarnation());
    out.optionalString(broker.rack());
    writeEndpoints(out, broker.endpoints());
    out.list(broker.directories(), RecordOutput::uuid);
    if (layout > 0) {
      out.list(
          broker.former(),
          (each, directory) -> {
            each.uuid(directory.id());
            each.int64(directory.epoch());
          });
    }
    writeFeatures(out, broker.features());
    out.bool(broker.fenced());
    out.bool(broker.inControlledShutdown());
    if (layout > 0) {
      out.bool(broker.hangs());
    }
    if (layout > 1) {
      out.list(broker.cordoned(), RecordOutput::uuid);
    }
    if (layout > 2) {
      out.list(broker.full(), RecordOutput::uuid);
    }
  }

  private static BrokerImage readBroker(RecordInput in, int layout) {
    return new BrokerImage(
        in.int32(),
        in.int64(),
        in.uuid(),
        in.optionalString(),
        readEndpoints(in),
        in.list(RecordInput::uuid),
        layout == 0 ? List.of() : in.list(each -> new FormerDirectory(each.uuid(), each.int64())),
        readFeatures(in),
        in.bool(),
        in.bool(),
        layout > 0 && in.bool(),
        layout > 1 ? in.list(RecordInput::uuid) : List.of(),
        layout > 2 ? in.list(RecordInput::uuid) : List.of());
  }

  private static void writeController(RecordOutput out, ControllerImage controller) {
    out.int32(controller.id());
    out.uuid(controller.incarnation());
    writeEndpoints(out, controller.endpoints());
    writeFeatures(out, controller.features());
  }

  private static ControllerImage readController(RecordInput in) {
    return new ControllerImage(in.int32(), in.uuid(), readEndpoints(in), readFeatures(in));
  }

  private static void writeEndpoints(RecordOutput out, List<Endpoint> endpoints) {
    out.list(
        endpoints,
        (each, endpoint) -> {
          each.string(endpoint.listener());
          each.string(endpoint.securityProtocol());
          each.string(endpoint.host());
          each.int32(endpoint.port());
        });
  }

  private static List<Endpoint> readEndpoints(RecordInput in) {
    return in.list(each -> new Endpoint(each.string(), each.string(), each.string(), each.int32()));
  }

  private static void writeFeatures(RecordOutput out, List<FeatureRange> features) {
    out.list(
        features,
        (each, feature) -> {
          each.string(feature.name());
          each.int32(feature.minLevel());
          each.int32(feature.maxLevel());
        });
  }

  private static List<FeatureRange> readFeatures(RecordInput in) {
    return in.list(
        each -> new FeatureRange(each.string(), (short) each.int32(), (short) each.int32()));
  }

  private static void writeAcl(RecordOutput out, AclBinding binding) {
    out.count(binding.pattern().resourceType().code());
    out.string(binding.pattern().name());
    out.count(binding.pattern().patternType().code());
    out.string(binding.entry().principal());
    out.string(binding.entry().host());
    out.count(binding.entry().operation().code());
    out.count(binding.entry().permissionType().code());
  }

  private static AclBinding readAcl(RecordInput in) {
    ResourcePattern pattern =
        new ResourcePattern(
            ResourceType.fromCode((byte) in.count()),
            in.string(),
            PatternType.fromCode((byte) in.count()));
    return new AclBinding(
        pattern,
        new AccessControlEntry(
            in.string(),
            in.string(),
            AclOperation.fromCode((byte) in.count()),
            AclPermissionType.fromCode((byte) in.count())));
  }

  private static void writeDelegationToken(RecordOutput out, DelegationTokenImage token) {
    out.string(token.owner());
    out.string(token.requester());
    out.list(token.renewers(), RecordOutput::string);
    out.int64(token.issuedMs());
    out.int64(token.expiryMs());
    out.int64(token.maxMs());
  }

  private static DelegationTokenImage readDelegationToken(RecordInput in) {
    return new DelegationTokenImage(
        in.string(), in.string(), in.list(RecordInput::string), in.int64(), in.int64(), in.int64());
  }

  private static void writeQuotaEntity(RecordOutput out, ClientQuotaEntity entity) {
    List<Map.Entry<String, String>> parts =
        new ArrayList<>(new TreeMap<>(entity.entries()).entrySet());
    out.list(
        parts,
        (each, part) -> {
          each.string(part.getKey());
          each.optionalString(Optional.ofNullable(part.getValue()));
        });
  }

  private static ClientQuotaEntity readQuotaEntity(RecordInput in) {
    // A name that is null stands for the default of its kind.
    Map<String, String> parts = new HashMap<>();
    int count = in.count();
    for (int i = 0; i < count; i++) {
      parts.put(in.string(), in.optionalString().orElse(null));
    }
    return new ClientQuotaEntity(parts);
  }

  private static void writeScramUser(RecordOutput out, ScramUser user) {
    out.string(user.name());
    out.count(user.mechanism().type());
  }

  private static ScramUser readScramUser(RecordInput in) {
    String name = in.string();
    ScramMechanism mechanism = ScramMechanism.fromType((byte) in.count());
    if (mechanism == ScramMechanism.UNKNOWN) {
      throw new IllegalArgumentException("An unknown SCRAM mechanism");
    }
    return new ScramUser(name, mechanism);
  }

  private static void writeScramCredential(RecordOutput out, StoredScramCredential credential) {
    out.blob(credential.salt());
    out.blob(credential.storedKey());
    out.blob(credential.serverKey());
    out.int32(credential.iterations());
  }

  private static StoredScramCredential readScramCredential(RecordInput in) {
    return new StoredScramCredential(in.blob(), in.blob(), in.blob(), in.int32());
  }
}
