package io.barnabas.tiering.backup;

import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.ImageCodec;
import io.barnabas.metadata.MetadataRecord;
import io.barnabas.metadata.MetadataRecord.ConfigChanged;
import io.barnabas.metadata.RemoteSegmentsTopic;
import io.barnabas.metadata.TopicImage;
import io.barnabas.metadata.settings.RestoredSchemas;
import io.barnabas.metadata.settings.TieredTopicSettings;
import io.barnabas.metadata.settings.TopicSettings;
import io.barnabas.tiering.state.SegmentSettings;
import io.barnabas.tiering.state.TieringNode;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.ToLongFunction;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.internals.Topic;

/** A cluster's topics, settings, ACLs and quotas, as a metadata image. It has no credentials. */
record MetadataBackup(ClusterImage image) {
  /**
   * The pseudo-topic under which the backup stores the topic defaults, which may come from a file.
   * No real topic has its empty name.
   */
  private static final ConfigResource DEFAULTS = topic("");

  /**
   * The topic defaults that are backed up, because with other values the restored cluster might
   * delete records.
   */
  private static final List<String> RETENTION =
      List.of("cleanup.policy", "retention.ms", "retention.bytes");

  /** Marks the backup of a cluster whose {@code _schemas} has a backup too. */
  private static final String HAS_SCHEMAS = "backup.has.schemas";

  /** The number of partitions of {@code __remote_segments}, each of which has a backup. */
  private static final String LIST_COUNT = "backup.list.count";

  /** The number of partitions of {@code __consumer_offsets}, each of which has a backup. */
  private static final String OFFSETS_COUNT = "backup.offsets.count";

  private static final long AS_TOTAL = -2;
  private static final Pattern LEFT_OUT =
      Pattern.compile("ssl\\.|sasl\\.|log\\.dirs|^remote\\.storage\\.");

  static byte[] encode(TieringNode node, ClusterImage image) {
    List<MetadataRecord> records = new ArrayList<>(new MetadataBackup(image).settingsAndRules());
    image
        .features()
        .forEach((name, level) -> records.add(new MetadataRecord.FeatureLevelSet(name, level)));
    records.add(new MetadataRecord.ProducerIdsAllocated(image.nextProducerId()));
    addSettings(DEFAULTS, retention(node.live().topicDefaults(image)), records);
    TopicImage lists = image.topicByName(RemoteSegmentsTopic.NAME).orElseThrow();
    int offsetsCount =
        image
            .topicByName(Topic.GROUP_METADATA_TOPIC_NAME)
            .map(offsets -> offsets.partitions().size())
            .orElse(0);
    addSettings(
        RemoteSegmentsTopic.RESOURCE,
        new TreeMap<>(
            Map.of(
                HAS_SCHEMAS,
                Boolean.toString(SchemasBackup.topicIn(image).isPresent()),
                LIST_COUNT,
                Integer.toString(lists.partitions().size()),
                OFFSETS_COUNT,
                Integer.toString(offsetsCount))),
        records);
    RestoredSchemas.of(image).ifPresent(restored -> records.addAll(restored.records()));
    for (TopicImage topic : usersTopics(node, image)) {
      records.add(new MetadataRecord.TopicCreated(topic.name(), topic.id()));
      new TreeMap<>(topic.partitions())
          .forEach((number, state) ->
              records.add(new MetadataRecord.PartitionAdded(topic.id(), number, state)));
      addSettings(topic(topic.name()), image.configsOf(topic(topic.name())), records);
    }
    return ImageCodec.encode(ClusterImage.empty(image.clusterId()).apply(records));
  }

  /**
   * Returns all topics except the internal ones that features create themselves, sorted by name.
   */
  static List<TopicImage> usersTopics(TieringNode node, ClusterImage image) {
    return image.topics().values().stream()
        .filter(topic -> node.internalTopics().apply(topic.name()).isEmpty())
        .sorted(Comparator.comparing(TopicImage::name))
        .toList();
  }

  /**
   * Returns the metadata records for the cluster-wide and group settings, the ACLs and the quotas.
   * Settings of topics, of single nodes, and of TLS, SASL and storage locations are left out.
   */
  List<MetadataRecord> settingsAndRules() {
    List<MetadataRecord> records = new ArrayList<>();
    Map<String, String> ofCluster = new TreeMap<>(image.configsOf(SegmentSettings.CLUSTER));
    ofCluster.keySet().removeIf(LEFT_OUT.asPredicate());
    addSettings(SegmentSettings.CLUSTER, ofCluster, records);
    image.configs().keySet().stream()
        .filter(resource -> resource.type() == ConfigResource.Type.GROUP)
        .sorted(Comparator.comparing(ConfigResource::name))
        .forEach(group -> addSettings(group, image.configsOf(group), records));
    image.security().acls().forEach((id, acl) -> records.add(new MetadataRecord.AclAdded(id, acl)));
    image
        .security()
        .quotas()
        .forEach((entity, quotas) ->
            quotas.forEach((key, value) ->
                records.add(new MetadataRecord.QuotaChanged(entity, key, Optional.of(value)))));
    return records;
  }

  /** Whether the cluster had {@code _schemas}. Empty if an earlier release wrote the backup. */
  Optional<Boolean> hasSchemas() {
    return Optional.ofNullable(image.configsOf(RemoteSegmentsTopic.RESOURCE).get(HAS_SCHEMAS))
        .map(Boolean::parseBoolean);
  }

  /**
   * Returns how many backups of segment lists the source should have. Empty if an earlier release
   * wrote this backup.
   */
  Optional<Integer> listCount() {
    return Optional.ofNullable(image.configsOf(RemoteSegmentsTopic.RESOURCE).get(LIST_COUNT))
        .map(Integer::parseInt);
  }

  /**
   * Returns how many backups of group offsets the source should have. Empty if an earlier release
   * wrote this backup.
   */
  Optional<Integer> offsetsCount() {
    return Optional.ofNullable(image.configsOf(RemoteSegmentsTopic.RESOURCE).get(OFFSETS_COUNT))
        .map(Integer::parseInt);
  }

  boolean isTiered(TopicImage topic) {
    return TieredTopicSettings.isTiered(image.configsOf(topic(topic.name())));
  }

  /**
   * Returns the settings with which to restore a topic in a cluster that has these defaults, so
   * that it keeps the retention that it had.
   */
  Map<String, String> settingsOf(TopicImage topic, Map<String, String> defaults) {
    Map<String, String> settings = new TreeMap<>(image.configsOf(DEFAULTS));
    settings.entrySet().removeAll(retention(defaults).entrySet());
    settings.putAll(image.configsOf(topic(topic.name())));
    settings.keySet().removeIf(MetadataBackup::namesBrokers);
    if (isTiered(topic)) {
      resolveConflicts(settings, defaults);
    }
    return settings;
  }

  /** Whether a topic's setting names brokers, which are those of the old cluster. */
  static boolean namesBrokers(String setting) {
    return setting.endsWith(".throttled.replicas");
  }

  /**
   * Adjusts a tiered topic's settings so that they pass the validation of a new topic. Later
   * changes of the source's defaults may have made them inconsistent.
   */
  private static void resolveConflicts(Map<String, String> settings, Map<String, String> defaults) {
    String policy = TopicSettings.valueOf("cleanup.policy", settings, defaults);
    if (policy.contains("compact")) {
      settings.put("cleanup.policy", policy.contains("delete") ? "delete" : "");
    }
    ToLongFunction<String> number =
        name -> Long.parseLong(TopicSettings.valueOf(name, settings, defaults));
    for (String unit : List.of("ms", "bytes")) {
      long total = number.applyAsLong("retention." + unit);
      long local = number.applyAsLong("local.retention." + unit);
      if ((total >= 0 && (local == -1 || local > total))
          || Boolean.parseBoolean(settings.get("remote.log.copy.disable"))) {
        local = AS_TOTAL;
        settings.put("local.retention." + unit, Long.toString(local));
      }
      long limit = local == AS_TOTAL ? total : local;
      if (limit >= 0 && number.applyAsLong("remote.copy.lag." + unit) > limit) {
        settings.put("remote.copy.lag." + unit, "-1");
      }
    }
  }

  private static Map<String, String> retention(Map<String, String> defaults) {
    return RETENTION.stream()
        .collect(
            Collectors.toMap(
                name -> name, name -> TopicSettings.valueOf(name, Map.of(), defaults)));
  }

  private static ConfigResource topic(String name) {
    return new ConfigResource(ConfigResource.Type.TOPIC, name);
  }

  private static void addSettings(
      ConfigResource resource, Map<String, String> settings, List<MetadataRecord> records) {
    settings.forEach(
        (name, value) -> records.add(new ConfigChanged(resource, name, Optional.of(value))));
  }
}
