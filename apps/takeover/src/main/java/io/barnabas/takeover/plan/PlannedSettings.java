package io.barnabas.takeover.plan;

import io.barnabas.metadata.Features;
import io.barnabas.metadata.MetadataRecord;
import io.barnabas.metadata.TopicImage;
import io.barnabas.metadata.partition.Elections;
import io.barnabas.metadata.settings.BrokerSettings;
import io.barnabas.metadata.settings.ClientMetricsSettings;
import io.barnabas.metadata.settings.GroupSettings;
import io.barnabas.metadata.settings.TieredTopicSettings;
import io.barnabas.metadata.settings.TopicSettings;
import io.barnabas.settings.NewTopicSettings;
import io.barnabas.takeover.findings.Findings;
import io.barnabas.takeover.source.KafkaMetadata;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.config.ConfigResource;

/**
 * Converts Kafka's dynamic settings of topics, brokers and groups to metadata records, and adds
 * Kafka's defaults where Barnabas's differ. A setting is left out only if that changes nothing for
 * clients.
 */
final class PlannedSettings {
  private static final ConfigResource CLUSTER = new ConfigResource(ConfigResource.Type.BROKER, "");
  private static final String TIME_DIFFERENCE = "message.timestamp.difference.max.ms";
  private static final List<String> TIME_BOUNDS =
      List.of("message.timestamp.before.max.ms", "message.timestamp.after.max.ms");
  private static final String SEGMENT_BYTES = "segment.bytes";
  private static final String DECOMPRESSED_BYTES = "max.decompressed.message.bytes";
  private static final int MIN_SEGMENT_BYTES = 1 << 20;

  /** The metadata.version of Kafka 4.0, which has first limited timestamps in the future. */
  private static final short KAFKA_4 = 22;

  /**
   * Topic settings (and, with the prefix "log.", broker settings) that are dropped, as Kafka 4 has
   * dropped them.
   */
  private static final Set<String> OBSOLETE =
      Set.of("message.format.version", "message.downconversion.enable");

  private final KafkaMetadata kafka;
  private final NodeFile file;
  private final Findings findings;

  PlannedSettings(KafkaMetadata kafka, NodeFile file, Findings findings) {
    this.kafka = kafka;
    this.file = file;
    this.findings = findings;
  }

  boolean takesMinIsrFromFile() {
    return !kafka
        .configs()
        .getOrDefault(CLUSTER, Map.of())
        .containsKey(Elections.MIN_INSYNC_REPLICAS);
  }

  List<MetadataRecord> records() {
    Map<ConfigResource, Map<String, String>> all = new HashMap<>(kafka.configs());
    all.putIfAbsent(CLUSTER, Map.of());
    List<MetadataRecord> records = new ArrayList<>();
    all.forEach((resource, kafkas) ->
        convertSettings(resource, new TreeMap<>(kafkas))
            .forEach((name, value) ->
                records.add(new MetadataRecord.ConfigChanged(resource, name, Optional.of(value)))));
    return records;
  }

  private Map<String, String> convertSettings(ConfigResource resource, Map<String, String> own) {
    try {
      switch (resource.type()) {
        case TOPIC -> convertTopicSettings(resource.name(), own);
        case BROKER -> convertBrokerSettings(resource, own);
        case GROUP -> convertGroupSettings(resource.name(), own);
        case CLIENT_METRICS -> ClientMetricsSettings.validate(own);
        default -> throw new ConfigException("Barnabas has no such settings");
      }
    } catch (KafkaException e) {
      findings.obstacle(
          "The settings of %s cannot be carried over: %s. Change them in Kafka."
              .formatted(
                  describe(resource), String.valueOf(e.getMessage()).replaceFirst("\\.$", "")));
    }
    return own;
  }

  private static String describe(ConfigResource resource) {
    return resource.equals(CLUSTER)
        ? "all brokers"
        : "the %s %s".formatted(resource.type().name().toLowerCase(Locale.ROOT), resource.name());
  }

  private void convertTopicSettings(String topic, Map<String, String> own) {
    replaceObsoleteSettings("", own);
    if (TieredTopicSettings.isTiered(own)) {
      findings.obstacle(
          "The topic %s is tiered, and its remote segments cannot be taken over. Use a mirror."
              .formatted(topic));
      return;
    }
    if (Long.parseLong(own.getOrDefault(SEGMENT_BYTES, "" + MIN_SEGMENT_BYTES).strip())
        < MIN_SEGMENT_BYTES) {
      findings.note(
          "The topic %s gets segment.bytes=%s, the minimum since Kafka 4."
              .formatted(topic, MIN_SEGMENT_BYTES));
      own.put(SEGMENT_BYTES, Integer.toString(MIN_SEGMENT_BYTES));
    }
    if (TopicImage.isInternal(topic)) {
      // Barnabas fsyncs every record of an internal topic anyway.
      own.remove("flush.messages");
    }
    TopicSettings.validate(topic, own, file.settings().topicDefaults());
    own.replaceAll(TopicSettings::canonicalValue);
  }

  private static void replaceObsoleteSettings(String prefix, Map<String, String> own) {
    OBSOLETE.forEach(name -> own.remove(prefix + name));
    String difference = own.remove(prefix + TIME_DIFFERENCE);
    if (difference != null) {
      TIME_BOUNDS.forEach(name -> own.putIfAbsent(prefix + name, difference));
    }
  }

  private void convertBrokerSettings(ConfigResource resource, Map<String, String> own) {
    replaceObsoleteSettings("log.", own);
    BrokerSettings known = file.settings().catalog().ofBrokers();
    Set<String> others = new TreeSet<>(own.keySet());
    others.removeAll(known.changeable().names());
    if (!resource.equals(CLUSTER)) {
      Stream.of(Elections.MIN_INSYNC_REPLICAS, Elections.UNCLEAN)
          .filter(own::containsKey)
          .forEach(others::add);
    }
    // ZooKeeper stores passwords encrypted, so they cannot be carried over.
    known.changeable().configKeys().values().stream()
        .filter(key -> key.type == ConfigDef.Type.PASSWORD && own.containsKey(key.name))
        .forEach(key -> others.add(key.name));
    if (!others.isEmpty()) {
      findings.obstacle(
          ("Barnabas cannot have %s as dynamic settings of %s. Put them into the brokers' files,"
                  + " and delete them with kafka-configs.sh.")
              .formatted(others, describe(resource)));
    }
    own.keySet().removeAll(others);
    own.replaceAll(known.nearest());
    var _ = known.changeable().parse(own);
    if (resource.equals(CLUSTER)) {
      addKafkaDefaults(own);
      noteDecompressionLimit(own);
    }
  }

  private void addKafkaDefaults(Map<String, String> cluster) {
    cluster.putIfAbsent(
        Elections.MIN_INSYNC_REPLICAS, file.text(Elections.MIN_INSYNC_REPLICAS).orElse("1"));
    if (kafka.brokers().size() > 1) {
      setUnlessConfigured(cluster, NewTopicSettings.REPLICATION_FACTOR.name(), "1");
    }
    if (kafka.features().getOrDefault(Features.METADATA_VERSION, (short) 0) < KAFKA_4) {
      Optional<String> difference = file.text("log." + TIME_DIFFERENCE);
      difference.ifPresent(ms -> setUnlessConfigured(cluster, "log." + TIME_BOUNDS.getFirst(), ms));
      setUnlessConfigured(
          cluster,
          "log." + TIME_BOUNDS.getLast(),
          difference.orElse(Long.toString(Long.MAX_VALUE)));
    }
  }

  /**
   * Warns that Barnabas limits the decompressed size of a batch, unless the limit is configured.
   * Kafka's default is not carried over, because it lets one small batch expand to 2 GiB.
   */
  private void noteDecompressionLimit(Map<String, String> cluster) {
    if (!cluster.containsKey(DECOMPRESSED_BYTES) && file.text(DECOMPRESSED_BYTES).isEmpty()) {
      findings.note(
          ("Unlike Kafka, Barnabas refuses a new batch of more than 100 MiB after decompression. If"
                  + " producers send such batches, raise %s.")
              .formatted(DECOMPRESSED_BYTES));
    }
  }

  private void setUnlessConfigured(Map<String, String> cluster, String name, String value) {
    if (file.text(name).isEmpty()) {
      cluster.putIfAbsent(name, value);
    }
  }

  /**
   * Drops the settings of a group that Barnabas lacks, and parses the rest. Their bounds are not
   * checked, because these depend on the brokers' files, against which Kafka has checked them.
   */
  private void convertGroupSettings(String group, Map<String, String> own) {
    ConfigDef known = GroupSettings.definitions();
    for (String name : List.copyOf(own.keySet())) {
      if (!known.names().contains(name)) {
        findings.note(
            "The group %s loses its setting %s, which Barnabas lacks.".formatted(group, name));
        own.remove(name);
      }
    }
    var _ = known.parse(own);
  }
}
