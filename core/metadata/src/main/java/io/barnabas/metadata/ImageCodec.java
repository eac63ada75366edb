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
 * Serializes a whole metadata image for snapshots: its version, the cluster ID, and the records
 * that rebuild it from an empty image. Later releases can therefore read snapshots just as they
 * read records. The same image always yields the same bytes.
 */
public final class ImageCodec {
  private static final int FORMAT = 1;

  private ImageCodec() {}

  /** Serializes an image in a format that all nodes of the cluster's feature level can read. */
  public static byte[] encode(ClusterImage image) {
    RecordOutput out = new RecordOutput();
    out.count(FORMAT);
    out.int64(image.version());
    out.string(image.clusterId());
    out.blob(RecordCodec.encode(records(image), Features.release(image)));
    return out.toByteArray();
  }

  /**
   * Deserializes the image in a snapshot.
   *
   * @throws UnreadableMetadataException if the bytes are not an image, or contain a record that
   *     this release does not know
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
    List<MetadataRecord> records = RecordCodec.decode(in.blob());
    try {
      return empty.apply(records).atVersion(version);
    } catch (IllegalStateException e) {
      throw new UnreadableMetadataException("A metadata snapshot is inconsistent", e);
    }
  }

  /**
   * Returns the metadata records that rebuild the given image from an empty one, with one record
   * for each of its objects.
   */
  static List<MetadataRecord> records(ClusterImage image) {
    List<MetadataRecord> records = new ArrayList<>();
    new TreeMap<>(image.features())
        .forEach(
            (feature, level) -> records.add(new MetadataRecord.FeatureLevelSet(feature, level)));
    new TreeMap<>(image.controllers())
        .values()
        .forEach(controller -> records.add(new MetadataRecord.ControllerRegistered(controller)));
    ClusterImage.ActiveController active = image.activeController();
    if (active.epoch() > 0) {
      records.add(new MetadataRecord.ControllerActivated(active.id(), active.epoch()));
    }
    new TreeMap<>(image.brokers())
        .values()
        .forEach(broker -> records.add(new MetadataRecord.BrokerRegistered(broker)));
    if (image.lastBrokerEpoch() > 0) {
      records.add(new MetadataRecord.BrokerEpochsUsed(image.lastBrokerEpoch()));
    }
    for (Map.Entry<String, Uuid> topic : new TreeMap<>(image.topicIds()).entrySet()) {
      records.add(new MetadataRecord.TopicCreated(topic.getKey(), topic.getValue()));
      PMap<Integer, PartitionImage> partitions =
          image.topicById(topic.getValue()).orElseThrow().partitions();
      new TreeMap<>(partitions)
          .forEach((number, state) ->
              records.add(new MetadataRecord.PartitionAdded(topic.getValue(), number, state)));
    }
    image.deletedTopics().forEach(id -> records.add(new MetadataRecord.DeletedTopicRemembered(id)));
    addConfigs(image, records);
    addSecurity(image.security(), records);
    image.balancer().changes().forEach(change -> records.add(change.record()));
    image.mirrors().changes().forEach(change -> records.add(change.record()));
    records.add(new MetadataRecord.ProducerIdsAllocated(image.nextProducerId()));
    return records;
  }

  private static void addConfigs(ClusterImage image, List<MetadataRecord> records) {
    TreeMap<String, ConfigResource> sorted = new TreeMap<>();
    for (ConfigResource resource : image.configs().keySet()) {
      sorted.put(resource.type().id() + "/" + resource.name(), resource);
    }
    for (ConfigResource resource : sorted.values()) {
      new TreeMap<>(image.configsOf(resource))
          .forEach((name, value) ->
              records.add(new MetadataRecord.ConfigChanged(resource, name, Optional.of(value))));
    }
  }

  private static void addSecurity(SecurityImage security, List<MetadataRecord> records) {
    new TreeMap<>(security.acls())
        .forEach((id, binding) -> records.add(new MetadataRecord.AclAdded(id, binding)));
    security.quotas().entrySet().stream()
        .sorted(
            Comparator.comparing(
                entry -> new TreeMap<>(sortableEntityNames(entry.getKey())).toString()))
        .forEach(entry ->
            new TreeMap<>(entry.getValue())
                .forEach((key, value) ->
                    records.add(
                        new MetadataRecord.QuotaChanged(entry.getKey(), key, Optional.of(value)))));
    security.scramCredentials().entrySet().stream()
        .sorted(
            Comparator.comparing(
                    (Map.Entry<MetadataRecord.ScramUser, ?> entry) -> entry.getKey().name())
                .thenComparing(entry -> entry.getKey().mechanism()))
        .forEach(entry ->
            records.add(
                new MetadataRecord.ScramCredentialChanged(
                    entry.getKey(), Optional.of(entry.getValue()))));
    if (security.hadDelegationTokens()) {
      records.add(new MetadataRecord.DelegationTokensUsed());
      new TreeMap<>(security.delegationTokens())
          .forEach((id, token) ->
              records.add(new MetadataRecord.DelegationTokenChanged(id, Optional.of(token))));
    }
  }

  /**
   * Returns a quota entity's names in a form that can be sorted. The default entity's name is null,
   * so it is replaced by a marker with which no real name begins.
   */
  private static Map<String, String> sortableEntityNames(ClientQuotaEntity entity) {
    Map<String, String> named = new HashMap<>();
    entity.entries().forEach((type, name) -> named.put(type, name == null ? "\0" : "=" + name));
    return named;
  }
}
