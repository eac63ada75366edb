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
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;

/** The larger values within records, as bytes. */
final class RecordFields {
  private RecordFields() {}

  static void writePartition(RecordOutput out, Uuid topicId, int partition, PartitionImage state) {
    out.uuid(topicId);
    out.int32(partition);
    writeBrokers(out, state.replicas());
    out.list(state.directories(), RecordOutput::uuid);
    writeBrokers(out, state.isr());
    writeBrokers(out, state.elr());
    writeBrokers(out, state.lastKnownElr());
    writeBrokers(out, state.addingReplicas());
    writeBrokers(out, state.removingReplicas());
    out.count(state.leader() + 1);
    out.int32(state.leaderEpoch());
    out.int32(state.partitionEpoch());
    out.bool(state.doubted());
  }

  static PartitionImage readPartition(RecordInput in) {
    return new PartitionImage(
        readBrokers(in),
        in.list(RecordInput::uuid),
        readBrokers(in),
        readBrokers(in),
        readBrokers(in),
        readBrokers(in),
        readBrokers(in),
        in.count() - 1,
        in.int32(),
        in.int32(),
        in.bool());
  }

  static void writeLeaderAndIsr(RecordOutput out, MetadataRecord.LeaderAndIsr state) {
    out.count(state.partition());
    out.count(state.leader() + 1);
    writeBrokers(out, state.isr());
    writeBrokers(out, state.elr());
    out.count(state.leaderEpoch());
    out.count(state.partitionEpoch());
    out.bool(state.doubted());
  }

  static MetadataRecord.LeaderAndIsr readLeaderAndIsr(RecordInput in) {
    return new MetadataRecord.LeaderAndIsr(
        in.count(),
        in.count() - 1,
        readBrokers(in),
        readBrokers(in),
        in.count(),
        in.count(),
        in.bool());
  }

  private static void writeBrokers(RecordOutput out, List<Integer> ids) {
    out.list(ids, RecordOutput::count);
  }

  private static List<Integer> readBrokers(RecordInput in) {
    return in.list(RecordInput::count);
  }

  static void writeBroker(RecordOutput out, BrokerImage broker, int layout) {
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

  static BrokerImage readBroker(RecordInput in, int layout) {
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

  static void writeController(RecordOutput out, ControllerImage controller) {
    out.int32(controller.id());
    out.uuid(controller.incarnation());
    writeEndpoints(out, controller.endpoints());
    writeFeatures(out, controller.features());
  }

  static ControllerImage readController(RecordInput in) {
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

  static void writeAcl(RecordOutput out, AclBinding binding) {
    out.count(binding.pattern().resourceType().code());
    out.string(binding.pattern().name());
    out.count(binding.pattern().patternType().code());
    out.string(binding.entry().principal());
    out.string(binding.entry().host());
    out.count(binding.entry().operation().code());
    out.count(binding.entry().permissionType().code());
  }

  static AclBinding readAcl(RecordInput in) {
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

  static void writeDelegationToken(RecordOutput out, DelegationTokenImage token) {
    out.string(token.owner());
    out.string(token.requester());
    out.list(token.renewers(), RecordOutput::string);
    out.int64(token.issuedMs());
    out.int64(token.expiryMs());
    out.int64(token.maxMs());
  }

  static DelegationTokenImage readDelegationToken(RecordInput in) {
    return new DelegationTokenImage(
        in.string(), in.string(), in.list(RecordInput::string), in.int64(), in.int64(), in.int64());
  }

  static void writeQuotaEntity(RecordOutput out, ClientQuotaEntity entity) {
    List<Map.Entry<String, String>> parts =
        new ArrayList<>(new TreeMap<>(entity.entries()).entrySet());
    out.list(
        parts,
        (each, part) -> {
          each.string(part.getKey());
          each.optionalString(Optional.ofNullable(part.getValue()));
        });
  }

  static ClientQuotaEntity readQuotaEntity(RecordInput in) {
    // A name that is null stands for the default of its kind.
    Map<String, String> parts = new HashMap<>();
    int count = in.count();
    for (int i = 0; i < count; i++) {
      parts.put(in.string(), in.optionalString().orElse(null));
    }
    return new ClientQuotaEntity(parts);
  }

  static void writeScramUser(RecordOutput out, ScramUser user) {
    out.string(user.name());
    out.count(user.mechanism().type());
  }

  static ScramUser readScramUser(RecordInput in) {
    String name = in.string();
    ScramMechanism mechanism = ScramMechanism.fromType((byte) in.count());
    if (mechanism == ScramMechanism.UNKNOWN) {
      throw new IllegalArgumentException("An unknown SCRAM mechanism");
    }
    return new ScramUser(name, mechanism);
  }

  static void writeScramCredential(RecordOutput out, StoredScramCredential credential) {
    out.blob(credential.salt());
    out.blob(credential.storedKey());
    out.blob(credential.serverKey());
    out.int32(credential.iterations());
  }

  static StoredScramCredential readScramCredential(RecordInput in) {
    return new StoredScramCredential(in.blob(), in.blob(), in.blob(), in.int32());
  }
}
