package io.barnabas.cluster.configs.alteration;

import io.barnabas.cluster.configs.alteration.IncrementalAlterConfigs.Change;
import io.barnabas.cluster.configs.alteration.IncrementalAlterConfigs.Op;
import io.barnabas.cluster.configs.alteration.IncrementalAlterConfigs.ResourceResult;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.Decision;
import io.barnabas.metadata.ErrorMessages;
import io.barnabas.metadata.MetadataRecord;
import io.barnabas.metadata.ReleaseLevels;
import io.barnabas.metadata.RemoteSegmentsTopic;
import io.barnabas.metadata.partition.Elections;
import io.barnabas.metadata.settings.SchemaValidation;
import io.barnabas.metadata.settings.SchemasProtection;
import io.barnabas.metadata.settings.ShareGroupSettings;
import io.barnabas.metadata.settings.TieredTopicSettings;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.AlterConfigOp.OpType;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.InvalidConfigurationException;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.utils.Utils;
import org.jspecify.annotations.Nullable;

/**
 * Validates one {@link IncrementalAlterConfigs} or {@link AlterConfigs} command, and computes its
 * metadata records and results. An instance is used once.
 */
final class ConfigAlteration {
  private final ClusterImage image;
  private final List<Change> wanted;
  private final boolean validateOnly;

  /** True for AlterConfigs, which deletes every setting that the request does not set. */
  private final boolean replacesAll;

  private final ConfigTargets targets;
  private final List<MetadataRecord> records = new ArrayList<>();

  ConfigAlteration(
      List<Change> wanted, boolean validateOnly, boolean replacesAll, ConfigTargets targets) {
    image = targets.image();
    this.wanted = wanted;
    this.validateOnly = validateOnly;
    this.replacesAll = replacesAll;
    this.targets = targets;
  }

  Decision<List<ResourceResult>> decide() {
    Map<ConfigResource, Long> mentions =
        wanted.stream().collect(Collectors.groupingBy(Change::resource, Collectors.counting()));
    Map<ConfigResource, ResourceResult> results = new LinkedHashMap<>();
    for (Change change : wanted) {
      if (!results.containsKey(change.resource())) {
        results.put(
            change.resource(), result(change, mentions.getOrDefault(change.resource(), 0L)));
      }
    }
    if (!validateOnly) {
      records.addAll(Elections.afterSettings(image, records));
      records.addAll(TieredTopicSettings.afterSettings(image, records));
    }
    return new Decision<>(validateOnly ? List.of() : records, List.copyOf(results.values()));
  }

  private ResourceResult result(Change change, long mentions) {
    try {
      if (mentions > 1) {
        throw new InvalidRequestException("Each resource must appear at most once.");
      }
      records.addAll(alter(change));
      return new ResourceResult(change.resource(), Errors.NONE, Optional.empty());
    } catch (ApiException e) {
      return new ResourceResult(
          change.resource(),
          Errors.forException(e),
          Optional.ofNullable(ErrorMessages.messageOf(e)));
    }
  }

  private List<MetadataRecord> alter(Change change) {
    checkOps(change.ops());
    ConfigTarget target = targets.find(change.resource());
    Map<String, String> before =
        RemoteSegmentsTopic.withoutHiddenSettings(image.configsOf(change.resource()));
    Map<String, String> after = new TreeMap<>(replacesAll ? Map.of() : before);
    for (Op op : change.ops()) {
      apply(op, target, after);
      checkLength(op.name(), after.getOrDefault(op.name(), ""));
    }
    target.validate(after, changedNames(before, after));
    ShareGroupSettings.checkLevel(image, after);
    ShareGroupSettings.checkChange(before, after);
    if (change.resource().type() == ConfigResource.Type.TOPIC) {
      TieredTopicSettings.checkChange(
          image, change.resource().name(), before, after, targets.topicDefaults());
      SchemaValidation.checkLevel(image, after);
      SchemasProtection.checkChange(image, change.resource().name(), before, after);
      ReleaseLevels.removeSettingsAboveLevel(image, after);
    }
    List<MetadataRecord> changes = new ArrayList<>();
    for (String name : changedNames(before, after)) {
      changes.add(
          new MetadataRecord.ConfigChanged(
              change.resource(), name, Optional.ofNullable(after.get(name))));
    }
    return changes;
  }

  /** Refuses a value that APPEND has made too long for a DescribeConfigs response. */
  private static void checkLength(String name, String value) {
    if (Utils.utf8Length(value) > Short.MAX_VALUE) {
      throw new InvalidConfigurationException(
          "The value of %s may have at most %s bytes.".formatted(name, Short.MAX_VALUE));
    }
  }

  private static Set<String> changedNames(Map<String, String> before, Map<String, String> after) {
    Set<String> names = new TreeSet<>(before.keySet());
    names.addAll(after.keySet());
    names.removeIf(
        name -> Optional.ofNullable(before.get(name)).equals(Optional.ofNullable(after.get(name))));
    return names;
  }

  private static void checkOps(List<Op> ops) {
    Set<String> seen = new HashSet<>();
    Set<String> repeated = new TreeSet<>();
    Set<String> nulls = new TreeSet<>();
    for (Op op : ops) {
      if (!seen.add(op.name())) {
        repeated.add(op.name());
      }
      if (typeOf(op) != OpType.DELETE && op.value().isEmpty()) {
        nulls.add(op.name());
      }
    }
    if (!repeated.isEmpty()) {
      throw new InvalidRequestException(
          "Error due to duplicate config keys: " + String.join(", ", repeated));
    }
    if (!nulls.isEmpty()) {
      throw new InvalidRequestException(
          "Null value not supported for : " + String.join(", ", nulls));
    }
  }

  private static OpType typeOf(Op op) {
    @Nullable OpType type = OpType.forId(op.type());
    if (type == null) {
      throw new InvalidRequestException("Unknown operation type " + op.type());
    }
    return type;
  }

  private void apply(Op op, ConfigTarget target, Map<String, String> values) {
    String name = op.name();
    String value = op.value().orElse("");
    switch (typeOf(op)) {
      case DELETE -> values.remove(name);
      case SET -> values.put(name, target.canonicalValue(name, value));
      case APPEND -> {
        Set<String> elements = currentListElements(op, target, values);
        elements.addAll(split(value));
        values.put(name, String.join(",", elements));
      }
      case SUBTRACT -> {
        Set<String> elements = currentListElements(op, target, values);
        elements.removeAll(split(value));
        values.put(name, String.join(",", elements));
      }
    }
  }

  private static Set<String> currentListElements(
      Op op, ConfigTarget target, Map<String, String> values) {
    if (!target.isList(op.name())) {
      throw new InvalidConfigurationException(
          "Can't %s to key %s because its type is not LIST.".formatted(typeOf(op), op.name()));
    }
    return new LinkedHashSet<>(split(target.valueOf(op.name(), values)));
  }

  private static List<String> split(String list) {
    return Arrays.stream(list.split(",", -1))
        .map(String::trim)
        .filter(element -> !element.isEmpty())
        .toList();
  }
}
