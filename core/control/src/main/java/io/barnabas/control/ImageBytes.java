package io.barnabas.control;

import static io.barnabas.control.ControlDeclarations.CONFIGS;
import static io.barnabas.control.ControlDeclarations.DELEGATION_TOKENS;
import static io.barnabas.control.ControlDeclarations.PARTITIONS;

import io.barnabas.metadata.BalancerImage;
import io.barnabas.metadata.BalancerImage.PartitionId;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.DelegationTokenImage;
import io.barnabas.metadata.ManagedMove;
import io.barnabas.metadata.MetadataRecord;
import io.barnabas.metadata.PartitionImage;
import io.barnabas.metadata.SecurityImage;
import io.barnabas.metadata.SecurityImage.StoredScramCredential;
import io.barnabas.metadata.TopicImage;
import io.barnabas.world.heap.HeapShare;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.ToLongBiFunction;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.quota.ClientQuotaEntity;

/** Estimates of the heap that the metadata image takes on a node. */
final class ImageBytes {
  /**
   * The estimated heap size of one partition, setting or similar item of the image, including its
   * map entries but not its strings.
   */
  private static final int ENTRY_BYTES = 400;

  /** The measured heap size of an open replica with one segment. */
  private static final int REPLICA_BYTES = 4_500;

  /**
   * How many copies of the topic's name an open replica keeps on the heap, in the paths of its
   * files.
   */
  private static final int COPIES_OF_NAME = 8;

  private static final int PIN_BYTES = 150;

  private static final int SHORT_VALUE = 32;

  private ImageBytes() {}

  /**
   * Returns the estimated bytes that the image takes of one heap share on the active controller's
   * node.
   */
  static long of(HeapShare share, ClusterImage image) {
    return of(share, image, image.activeController().id());
  }

  static long of(HeapShare share, ClusterImage image, int node) {
    SecurityImage security = image.security();
    if (share.equals(PARTITIONS)) {
      return sum(image.topics(), (_, topic) -> ofTopic(topic, node))
          + (long) PIN_BYTES * image.balancer().pinned().size()
          + ofMoves(image);
    }
    if (share.equals(DELEGATION_TOKENS)) {
      return sum(security.delegationTokens(), (_, token) -> ofToken(token));
    }
    if (share.equals(CONFIGS)) {
      return sum(image.configs(), ImageBytes::ofConfigs)
          + sum(security.acls(), (_, acl) -> ofAcl(acl))
          + sum(security.quotas(), (entity, values) -> values.size() * ofQuota(entity))
          + sum(security.scramCredentials(), ImageBytes::ofCredential);
    }
    throw new IllegalArgumentException("The image has no " + share);
  }

  /** Returns the estimated heap bytes of the queued and the running replica moves. */
  static long ofMoves(ClusterImage image) {
    BalancerImage balancer = image.balancer();
    return (long) ManagedMove.HEAP_BYTES * (balancer.queued().size() + balancer.running().size());
  }

  /**
   * Returns the estimated bytes that the records add to each heap share. Some deletions are not
   * subtracted.
   */
  static Map<HeapShare, Long> growth(
      ClusterImage before, List<MetadataRecord> records, ClusterImage after) {
    Map<HeapShare, Long> growth = new HashMap<>();
    for (MetadataRecord record : records) {
      HeapShare share =
          switch (record) {
            case MetadataRecord.TopicCreated _, MetadataRecord.PartitionAdded _ -> PARTITIONS;
            case MetadataRecord.DelegationTokenChanged _ -> DELEGATION_TOKENS;
            default -> CONFIGS;
          };
      growth.merge(share, ofChangedItem(record, after) - ofChangedItem(record, before), Long::sum);
    }
    return growth;
  }

  /**
   * Returns the estimated heap bytes that the image uses for the one item (topic, setting, ACL and
   * so on) that the record changes.
   */
  private static long ofChangedItem(MetadataRecord record, ClusterImage image) {
    SecurityImage security = image.security();
    return switch (record) {
      case MetadataRecord.TopicCreated topic ->
          ofEntry(image.topics(), topic.id(), (_, known) -> ofName(known));
      case MetadataRecord.PartitionAdded added ->
          image
              .topicById(added.topicId())
              .map(topic ->
                  ofEntry(
                      topic.partitions(),
                      added.partition(),
                      (number, partition) ->
                          ofPartition(topic, partition, image.activeController().id())
                              + ofEntry(
                                  image.balancer().pinned(),
                                  new PartitionId(topic.id(), number),
                                  (_, _) -> PIN_BYTES)))
              .orElse(0L);
      case MetadataRecord.ConfigChanged config ->
          ofEntry(
              image.configsOf(config.resource()),
              config.name(),
              (name, value) -> ofConfig(config.resource(), name, value));
      case MetadataRecord.AclAdded acl ->
          ofEntry(security.acls(), acl.id(), (_, known) -> ofAcl(known));
      case MetadataRecord.AclRemoved acl ->
          ofEntry(security.acls(), acl.id(), (_, known) -> ofAcl(known));
      case MetadataRecord.QuotaChanged quota ->
          ofEntry(
              security.quotas(),
              quota.entity(),
              (entity, values) -> values.containsKey(quota.key()) ? ofQuota(entity) : 0);
      case MetadataRecord.ScramCredentialChanged changed ->
          ofEntry(security.scramCredentials(), changed.user(), ImageBytes::ofCredential);
      case MetadataRecord.DelegationTokenChanged token ->
          ofEntry(security.delegationTokens(), token.id(), (_, known) -> ofToken(known));
      default -> 0;
    };
  }

  private static long ofTopic(TopicImage topic, int node) {
    return ofName(topic) + sum(topic.partitions(), (_, each) -> ofPartition(topic, each, node));
  }

  private static long ofName(TopicImage topic) {
    return ENTRY_BYTES + ofText(topic.name());
  }

  private static long ofPartition(TopicImage topic, PartitionImage partition, int node) {
    boolean isHere = partition.replicas().contains(node);
    return ENTRY_BYTES
        + (isHere ? REPLICA_BYTES + (long) COPIES_OF_NAME * topic.name().length() : 0);
  }

  private static long ofConfigs(ConfigResource resource, Map<String, String> configs) {
    return sum(configs, (name, value) -> ofConfig(resource, name, value));
  }

  private static long ofConfig(ConfigResource resource, String name, String value) {
    return ENTRY_BYTES / 2 + ofText(resource.name()) + ofText(name) + ofValue(value.length());
  }

  private static long ofAcl(AclBinding acl) {
    return ENTRY_BYTES
        + ofText(acl.pattern().name())
        + ofText(acl.entry().principal())
        + ofText(acl.entry().host());
  }

  private static long ofQuota(ClientQuotaEntity entity) {
    return ENTRY_BYTES
        + entity.entries().values().stream()
            .filter(Objects::nonNull)
            .mapToLong(ImageBytes::ofText)
            .sum();
  }

  private static long ofCredential(
      MetadataRecord.ScramUser user, StoredScramCredential credential) {
    return ENTRY_BYTES + ofText(user.name()) + ofValue(credential.salt().length);
  }

  private static long ofToken(DelegationTokenImage token) {
    return ENTRY_BYTES
        + ofText(token.owner())
        + ofText(token.requester())
        + token.renewers().stream().mapToLong(ImageBytes::ofText).sum();
  }

  /**
   * Returns the estimated heap bytes of a value of this length. All short values count the same, so
   * that a setting or a password can be changed even if the heap share is full.
   */
  private static long ofValue(int length) {
    return 4L * Math.max(length, SHORT_VALUE);
  }

  /**
   * Returns the estimated heap bytes of a string, including the copies that exist while a snapshot
   * of the image is written or read.
   */
  private static long ofText(String text) {
    return HeapShare.bytesOf(text) + 2L * text.length();
  }

  private static <K, V> long ofEntry(Map<K, V> map, K key, ToLongBiFunction<K, V> bytes) {
    V value = map.get(key);
    return value == null ? 0 : bytes.applyAsLong(key, value);
  }

  private static <K, V> long sum(Map<K, V> map, ToLongBiFunction<K, V> bytes) {
    return map.entrySet().stream()
        .mapToLong(each -> bytes.applyAsLong(each.getKey(), each.getValue()))
        .sum();
  }
}
