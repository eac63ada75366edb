package io.barnabas.mirror.control;

import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.MirrorStatus;
import io.barnabas.metadata.MirrorStatus.Kind;
import io.barnabas.metadata.MirrorStatus.Note;
import io.barnabas.metadata.settings.TopicSettings;
import io.barnabas.mirror.commands.MirrorRules;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.DescribeConfigsResponseData.DescribeConfigsResult;

/**
 * Compares the effective retention and compaction settings of mirror topics with the source's. One
 * round of the loop that reads settings fills it. Not thread-safe.
 */
final class RetentionCheck {
  private static final String NOT_READ = "The source has not reported its settings.";
  private static final String NOT_GRANTED =
      "Its retention cannot be compared with the source's. Grant the mirror's user DescribeConfigs"
          + " on the topic there, or set cleanup.policy=delete, retention.ms=-1 and"
          + " retention.bytes=-1 here.";

  /** For each topic that was compared, why it must not be promoted. */
  private final Map<String, Optional<String>> obstacles = new TreeMap<>();

  void compare(DescribeConfigsResult source, ClusterImage image, Map<String, String> inherited) {
    String topic = source.resourceName();
    Map<String, String> own = image.configsOf(new ConfigResource(ConfigResource.Type.TOPIC, topic));
    if (source.errorCode() != 0) {
      boolean keepsAll =
          MirrorRules.KEEPS_ALL.entrySet().stream()
              .allMatch(
                  it -> TopicSettings.valueOf(it.getKey(), own, inherited).equals(it.getValue()));
      obstacles.put(topic, Optional.of(NOT_GRANTED).filter(_ -> !keepsAll));
      return;
    }
    obstacles.put(
        topic,
        source.configs().stream()
            .filter(it -> MirrorRules.OF_RETENTION.contains(it.name()))
            .flatMap(it ->
                difference(
                    it.name(),
                    Objects.requireNonNullElse(it.value(), ""),
                    TopicSettings.valueOf(it.name(), own, inherited))
                    .stream())
            .min(Comparator.naturalOrder()));
  }

  private static Optional<String> difference(String name, String there, String here) {
    return TopicSettings.refusal(name, there).isEmpty()
            && TopicSettings.canonicalValue(name, there)
                .equals(TopicSettings.canonicalValue(name, here))
        ? Optional.empty()
        : Optional.of(
            "%s: %s is %s there, and %s here. Change the setting that conflicts with it."
                .formatted(MirrorStatus.KEEPS_OTHER_RECORDS, name, there, here));
  }

  Optional<String> obstacle(String topic) {
    return obstacles.getOrDefault(topic, Optional.of(NOT_READ));
  }

  /** Returns a note for each topic whose retention is known to differ from the source's. */
  List<Note> notes() {
    return obstacles.entrySet().stream()
        .flatMap(each ->
            each.getValue().stream()
                .filter(why -> why.startsWith(MirrorStatus.KEEPS_OTHER_RECORDS))
                .map(why -> new Note(Kind.TOPIC, each.getKey(), why)))
        .toList();
  }
}
