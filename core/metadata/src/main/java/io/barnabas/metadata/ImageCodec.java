package io.barnabas.metadata;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.pcollections.PMap;

/**
 * A whole image as bytes, for snapshots: its version, the cluster's id, and the facts that lead to
 * it from an empty image. So later releases can read snapshots just as they read facts. The same
 * image always gives the same bytes.
 */
public final class ImageCodec {
  private static final int FORMAT = 1;

  private ImageCodec() {}

  /** The bytes of an image, which nodes of the level that the cluster has can read. */
  public static byte[] encode(ClusterImage image) {
    RecordOutput out = new RecordOutput();
    out.count(FORMAT);
    out.int64(image.version());
    out.string(image.clusterId());
    out.blob(RecordCodec.encode(facts(image), Features.release(image)));
    return out.toByteArray();
  }

  /**
   * The image in a snapshot.
   *
   * @throws UnreadableMetadataException if the bytes are no image, or hold a fact that this release
   *     does not know
   */
  public static ClusterImage decode(byte[] bytes) {
    return RecordInput.readAll(bytes, "A metadata snapshot", ImageCodec::read);
  }

  private static ClusterImage read(RecordInput in) {
    int format = in.count();
    if (format != FORMAT) {
      throw new UnreadableMetadataException(
          "A metadata snapshot in format %s; this release reads format %s"
              .formatted(format, FORMAT));
    }
    long version = in.int64();
    ClusterImage empty = ClusterImage.empty(in.string());
    List<MetadataRecord> facts = RecordCodec.decode(in.blob());
    try {
      return empty.apply(facts).atVersion(version);
    } catch (IllegalStateException e) {
      throw new UnreadableMetadataException("A metadata snapshot contradicts itself", e);
    }
  }

  /** The facts that lead from an empty image to this one, one for each of its objects. */
  static List<MetadataRecord> facts(ClusterImage image) {
    List<MetadataRecord> facts = new ArrayList<>();
    new TreeMap<>(image.features())
        .forEach((feature, level) -> facts.add(new MetadataRecord.FeatureLevelSet(feature, level)));
    new TreeMap<>(image.controllers())
        .values()
        .forEach(controller -> facts.add(new MetadataRecord.ControllerRegistered(controller)));
    ClusterImage.ActiveController active = image.activeController();
    if (active.epoch() > 0) {
      facts.add(new MetadataRecord.ControllerActivated(active.id(), active.epoch()));
    }
    new TreeMap<>(image.brokers())
        .values()
        .forEach(broker -> facts.add(new MetadataRecord.BrokerRegistered(broker)));
    if (image.lastBrokerEpoch() > 0) {
      facts.add(new MetadataRecord.BrokerEpochsUsed(image.lastBrokerEpoch()));
    }
    for (Map.Entry<String, Uuid> topic : new TreeMap<>(image.topicIds()).entrySet()) {
      facts.add(new MetadataRecord.TopicCreated(topic.getKey(), topic.getValue()));
      PMap<Integer, PartitionImage> partitions =
          image.topicById(topic.getValue()).orElseThrow().partitions();
      new TreeMap<>(partitions)
          .forEach(
              (number, state) ->
                  facts.add(new MetadataRecord.PartitionAdded(topic.getValue(), number, state)));
    }
    addConfigs(image, facts);
    addSecurity(image.security(), facts);
    facts.add(new MetadataRecord.ProducerIdsAllocated(image.nextProducerId()));
    return facts;
  }

  private static void addConfigs(ClusterImage image, List<MetadataRecord> facts) {
    TreeMap<String, ConfigResource> sorted = new TreeMap<>();
    for (ConfigResource resource : image.configs().keySet()) {
      sorted.put(resource.type().id() + "/" + resource.name(), resource);
    }
    for (ConfigResource resource : sorted.values()) {
      new TreeMap<>(image.configsOf(resource))
          .forEach(
              (name, value) ->
                  facts.add(new MetadataRecord.ConfigChanged(resource, name, Optional.of(value))));
    }
  }

  private static void addSecurity(SecurityImage security, List<MetadataRecord> facts) {
    new TreeMap<>(security.acls())
        .forEach((id, binding) -> facts.add(new MetadataRecord.AclAdded(id, binding)));
    security.quotas().entrySet().stream()
        .sorted(Comparator.comparing(entry -> new TreeMap<>(named(entry.getKey())).toString()))
        .forEach(
            entry ->
                new TreeMap<>(entry.getValue())
                    .forEach(
                        (key, value) ->
                            facts.add(
                                new MetadataRecord.QuotaChanged(
                                    entry.getKey(), key, Optional.of(value)))));
    security.scramCredentials().entrySet().stream()
        .sorted(
            Comparator.comparing(
                    (Map.Entry<MetadataRecord.ScramUser, ?> entry) -> entry.getKey().name())
                .thenComparing(entry -> entry.getKey().mechanism()))
        .forEach(
            entry ->
                facts.add(
                    new MetadataRecord.ScramCredentialChanged(
                        entry.getKey(), Optional.of(entry.getValue()))));
    if (security.hadDelegationTokens()) {
      facts.add(new MetadataRecord.DelegationTokensUsed());
      new TreeMap<>(security.delegationTokens())
          .forEach(
              (id, token) ->
                  facts.add(new MetadataRecord.DelegationTokenChanged(id, Optional.of(token))));
    }
  }

  /** The default entity's name is null. It gets a marker with which no real name begins. */
  private static Map<String, String> named(ClientQuotaEntity entity) {
    Map<String, String> named = new HashMap<>();
    entity.entries().forEach((type, name) -> named.put(type, name == null ? "\0" : "=" + name));
    return named;
  }
}
