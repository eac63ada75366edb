package io.barnabas.metadata.mirroring;

import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.Command;
import io.barnabas.metadata.Decision;
import io.barnabas.metadata.ErrorMessages;
import io.barnabas.metadata.MetadataRecord;
import io.barnabas.metadata.MirrorChange;
import io.barnabas.metadata.RemoteSegmentsTopic;
import io.barnabas.metadata.TopicImage;
import io.barnabas.metadata.mirror.MirrorStatus;
import io.barnabas.metadata.mirror.MirrorStatus.Note;
import io.barnabas.metadata.mirror.MirrorTopic;
import io.barnabas.metadata.settings.TieredTopicSettings;
import io.barnabas.metadata.settings.TopicSettings;
import io.barnabas.metadata.topic.PresetTopic;
import io.barnabas.metadata.topic.TopicDefaults;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.TopicExistsException;

/**
 * Creates a mirror's topics, and lets their partitions, epochs and settings follow the source's.
 * Answers with a note for each topic that cannot follow.
 *
 * @param newIds for topics that cannot have the source's id
 */
public record FollowTopics(
    String mirror, List<SourceTopic> topics, TopicDefaults defaults, Supplier<Uuid> newIds)
    implements Command<List<Note>> {
  /** Once so many of the sources' ids were used, copies get ids of their own. */
  private static final int MAX_USED_IDS = 50_000;

  /** Further topics wait for the next command, so that the records fit into one entry. */
  private static final int ENOUGH_RECORDS = 10_000;

  private static final Map<String, String> KEEPS_ALL =
      Map.of("cleanup.policy", "delete", "retention.ms", "-1", "retention.bytes", "-1");

  /**
   * A topic of the source.
   *
   * @param leaderEpochs the highest that is known of each partition
   * @param settings those to copy. If they are not known, a new topic keeps all its records
   */
  public record SourceTopic(
      String name, Uuid id, List<Integer> leaderEpochs, Optional<Map<String, String>> settings) {}

  public FollowTopics {
    topics = List.copyOf(topics);
  }

  @Override
  public Decision<List<Note>> decide(ClusterImage before, long nowMs) {
    List<MetadataRecord> records = new ArrayList<>();
    List<Note> notes = new ArrayList<>();
    ClusterImage image = before;
    for (SourceTopic source : topics) {
      if (records.size() >= ENOUGH_RECORDS) {
        break;
      }
      List<MetadataRecord> more = new ArrayList<>();
      try {
        Optional<TopicImage> here = image.topicByName(source.name());
        if (here.isPresent()) {
          follow(image, here.get(), source, more);
        } else {
          create(image, source, more);
        }
      } catch (ApiException e) {
        notes.add(
            new Note(
                MirrorStatus.Kind.TOPIC,
                source.name(),
                String.valueOf(ErrorMessages.messageOf(e))));
      }
      image = image.apply(more);
      records.addAll(more);
    }
    return new Decision<>(records, notes);
  }

  private void create(ClusterImage image, SourceTopic source, List<MetadataRecord> records) {
    Set<Uuid> used = image.mirrors().usedIds();
    boolean keepsId =
        used.size() < MAX_USED_IDS
            && !used.contains(source.id())
            && !Uuid.RESERVED.contains(source.id())
            && !image.topics().containsKey(source.id());
    Uuid id = keepsId ? source.id() : newIds.get();
    Map<String, String> settings = source.settings().orElse(KEEPS_ALL);
    records.addAll(
        preset(id, source)
            .create(image, defaults.replicationFactor(), settings, defaults.settings()));
    records.add(
        MirrorChange.of(id, MirrorTopic.copying(mirror, source.name(), source.id())).record());
    if (keepsId) {
      records.add(new MirrorChange.IdUsed(id).record());
    }
  }

  /** The records of the earlier steps stay if a later one is refused. */
  private void follow(
      ClusterImage image, TopicImage here, SourceTopic source, List<MetadataRecord> records) {
    MirrorTopic topic =
        image
            .mirrors()
            .topic(here.id())
            .filter(each -> each.mirror().equals(mirror))
            .orElseThrow(
                () ->
                    new TopicExistsException(
                        "This cluster has another topic of this name. Delete it to get a copy."));
    if (!topic.isCopyOf(source.id())) {
      throw new TopicExistsException("The source has another topic of this name now.");
    }
    if (topic.phase() == MirrorTopic.Phase.COPYING) {
      records.addAll(MirrorEpochs.keepAbove(here, source.leaderEpochs()));
      if (source.leaderEpochs().size() > here.partitions().size()) {
        records.addAll(preset(here.id(), source).grow(image));
      }
    }
    source.settings().ifPresent(copied -> records.addAll(configure(image, here.name(), copied)));
  }

  private static PresetTopic preset(Uuid id, SourceTopic source) {
    return new PresetTopic(
        source.name(), id, source.leaderEpochs().stream().map(MirrorEpochs::above).toList());
  }

  private List<MetadataRecord> configure(
      ClusterImage image, String topic, Map<String, String> copied) {
    ConfigResource resource = new ConfigResource(ConfigResource.Type.TOPIC, topic);
    Map<String, String> before = RemoteSegmentsTopic.visible(image.configsOf(resource));
    Map<String, String> after = new TreeMap<>(before);
    after.keySet().removeIf(name -> !MirrorRules.isLocal(name));
    after.putAll(copied);
    if (after.equals(before)) {
      return List.of();
    }
    TopicSettings.validate(topic, after, defaults.settings());
    TieredTopicSettings.checkChange(image, topic, before, after, defaults.settings());
    return Stream.concat(before.keySet().stream(), after.keySet().stream())
        .distinct()
        .sorted()
        .filter(name -> !Objects.equals(before.get(name), after.get(name)))
        .<MetadataRecord>map(
            name ->
                new MetadataRecord.ConfigChanged(
                    resource, name, Optional.ofNullable(after.get(name))))
        .toList();
  }
}
