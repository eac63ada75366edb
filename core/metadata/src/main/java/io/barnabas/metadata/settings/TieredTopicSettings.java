package io.barnabas.metadata.settings;

import static org.apache.kafka.common.config.ConfigDef.Importance.LOW;
import static org.apache.kafka.common.config.ConfigDef.Importance.MEDIUM;
import static org.apache.kafka.common.config.ConfigDef.Range.atLeast;
import static org.apache.kafka.common.config.ConfigDef.Type.BOOLEAN;
import static org.apache.kafka.common.config.ConfigDef.Type.LONG;

import io.barnabas.metadata.Cause;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.Features;
import io.barnabas.metadata.MetadataRecord;
import io.barnabas.metadata.ReleaseLevels;
import io.barnabas.metadata.RemoteSegmentsTopic;
import io.barnabas.metadata.TopicImage;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.InvalidConfigurationException;

/** A topic's settings for tiered storage, and the rules between them. */
public final class TieredTopicSettings {
  public static final String ENABLE = "remote.storage.enable";

  /**
   * The name of the node setting that enables tiered storage. It is not a topic setting, but
   * appears as "true" among a topic's inherited values on a node that has an object store.
   */
  public static final String SYSTEM_ENABLE = "remote.log.storage.system.enable";

  private static final String COPY_DISABLE = "remote.log.copy.disable";
  private static final String DELETE_ON_DISABLE = "remote.log.delete.on.disable";
  private static final long AS_TOTAL = -2;

  private TieredTopicSettings() {}

  public static boolean isTiered(Map<String, String> own) {
    return isOn(ENABLE, own);
  }

  /** Returns whether a topic setting with this name concerns tiered storage. */
  public static boolean isTieringSetting(String name) {
    return name.startsWith("remote.") || name.startsWith("local.retention.");
  }

  /**
   * Checks a change of a topic's settings against the rules of tiered storage. Each setting must
   * already be valid by itself.
   *
   * @param before the previous settings; empty for a new topic
   * @throws InvalidConfigurationException with a message for the client
   */
  public static void checkChange(
      ClusterImage image,
      String topic,
      Map<String, String> before,
      Map<String, String> after,
      Map<String, String> inherited) {
    checkLevel(image, after);
    if (!isTiered(after)) {
      require(
          !isTiered(before) || isOn(DELETE_ON_DISABLE, after),
          "To disable remote storage and delete its records, also set %s=true. To keep them"
              + " readable, set %s=true instead.",
          DELETE_ON_DISABLE,
          COPY_DISABLE);
      return;
    }
    require(
        isTiered(before) || isOn(SYSTEM_ENABLE, inherited),
        "Tiered storage is disabled: start all nodes with %s=true.",
        SYSTEM_ENABLE);
    require(!TopicImage.isInternal(topic), "An internal topic cannot be tiered.");
    require(
        !TopicSettings.valueOf("cleanup.policy", after, inherited).contains("compact"),
        "A compacted topic cannot be tiered.");
    checkRetention("ms", after, inherited);
    checkRetention("bytes", after, inherited);
  }

  /**
   * Returns the records that must follow setting changes which turn tiering off: each affected
   * topic gets a new tiering generation and new leader epochs.
   */
  public static List<MetadataRecord> afterSettings(
      ClusterImage image, List<MetadataRecord> decided) {
    List<MetadataRecord> records = new ArrayList<>();
    List<Uuid> disabled = new ArrayList<>();
    for (MetadataRecord each : decided) {
      if (each instanceof MetadataRecord.ConfigChanged(ConfigResource topic, String name, _)
          && name.equals(ENABLE)
          && isTiered(image.configsOf(topic))) {
        Uuid id = image.topicByName(topic.name()).orElseThrow().id();
        String next = Integer.toString(RemoteSegmentsTopic.generation(image, id).orElseThrow() + 1);
        records.add(
            new MetadataRecord.ConfigChanged(
                topic, RemoteSegmentsTopic.GENERATION, Optional.of(next)));
        disabled.add(id);
      }
    }
    ClusterImage after = disabled.isEmpty() ? image : image.apply(decided);
    for (Uuid id : disabled) {
      TopicImage topic = after.topicById(id).orElseThrow();
      records.addAll(
          topic.recordsToRaiseLeaderEpochs(Cause.Type.TIERING_DISABLED, (_, epoch) -> epoch + 1));
    }
    return records;
  }

  /**
   * Refuses non-default tiering settings if the cluster's feature level is too low for them.
   * Controllers of earlier releases refuse every change of a topic that has such a value.
   */
  private static void checkLevel(ClusterImage image, Map<String, String> own) {
    if (Features.release(image) < ReleaseLevels.TIERED_STORAGE) {
      for (String name : own.keySet()) {
        require(
            !isTieringSetting(name)
                || TopicSettings.valueOf(name, own, Map.of())
                    .equals(TopicSettings.valueOf(name, Map.of(), Map.of())),
            "The setting %s needs level %s of %s.",
            name,
            ReleaseLevels.TIERED_STORAGE,
            Features.RELEASE);
      }
    }
  }

  private static void checkRetention(
      String unit, Map<String, String> own, Map<String, String> inherited) {
    String name = "retention." + unit;
    long total = TopicSettings.number(name, own, inherited);
    long given = TopicSettings.number("local." + name, own, inherited);
    long local = given == AS_TOTAL ? total : given;
    long lag = TopicSettings.number("remote.copy.lag." + unit, own, inherited);
    require(
        total < 0 || (local >= 0 && local <= total),
        "local.%s (%s) must not exceed %s (%s).",
        name,
        local,
        name,
        total);
    require(
        local == total || !isOn(COPY_DISABLE, own),
        "With %s=true, local.%s must be -2 or equal to %s.",
        COPY_DISABLE,
        name,
        name);
    require(
        local < 0 || lag <= local,
        "remote.copy.lag.%s (%s) must not exceed the local retention (%s).",
        unit,
        lag,
        local);
  }

  private static boolean isOn(String name, Map<String, String> settings) {
    return Boolean.parseBoolean(settings.getOrDefault(name, "").trim());
  }

  @SuppressWarnings(
      "AnnotateFormatMethod") // Error Prone's annotations are not a dependency of this module.
  private static void require(boolean holds, String sentence, Object... values) {
    if (!holds) {
      throw new InvalidConfigurationException(sentence.formatted(values));
    }
  }

  static void define(ConfigDef d) {
    d.define(
        ENABLE,
        BOOLEAN,
        false,
        MEDIUM,
        "Whether closed segments are uploaded to tiered storage. Not for compacted topics.");
    d.define(
        COPY_DISABLE,
        BOOLEAN,
        false,
        LOW,
        "Stops a tiered topic's uploads. Its remote segments stay readable.");
    d.define(
        DELETE_ON_DISABLE,
        BOOLEAN,
        false,
        LOW,
        "Must be true to turn remote.storage.enable off, which deletes the remote segments.");
    d.define(
        "remote.copy.lag.ms",
        LONG,
        0L,
        atLeast(-1),
        LOW,
        "The age at which a closed segment is uploaded; -1 means local.retention.ms.");
    d.define(
        "remote.copy.lag.bytes",
        LONG,
        -1L,
        atLeast(-1),
        LOW,
        "A closed segment is also uploaded once this many newer bytes follow it; -1 means"
            + " local.retention.bytes.");
    d.define(
        "local.retention.ms",
        LONG,
        AS_TOTAL,
        atLeast(AS_TOTAL),
        MEDIUM,
        "How long a tiered topic keeps uploaded records on disk; -2 means retention.ms.");
    d.define(
        "local.retention.bytes",
        LONG,
        AS_TOTAL,
        atLeast(AS_TOTAL),
        MEDIUM,
        "How much of each partition a tiered topic keeps on disk; -2 means retention.bytes.");
  }
}
