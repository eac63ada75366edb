package io.barnabas.mirror.commands;

import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.Command;
import io.barnabas.metadata.Decision;
import io.barnabas.metadata.ErrorMessages;
import io.barnabas.metadata.MetadataRecord;
import io.barnabas.metadata.MirrorChange;
import io.barnabas.metadata.MirrorStatus;
import io.barnabas.metadata.MirrorStatus.Note;
import io.barnabas.metadata.MirrorTopic;
import io.barnabas.metadata.ReleaseLevels;
import io.barnabas.metadata.RemoteSegmentsTopic;
import io.barnabas.metadata.TopicImage;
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
 * The controller command that creates a mirror's topics, and updates their partitions, leader
 * epochs and settings to match the source's. Returns a note for each topic where that fails.
 *
 * @param tiersNewTopics whether a new topic is tiered if its settings allow it
 * @param newIds supplies IDs for topics that cannot have the source's ID
 */
public record FollowTopics(
    String mirror,
    List<SourceTopic> topics,
    TopicDefaults defaults,
    boolean tiersNewTopics,
    Supplier<Uuid> newIds)
    implements Command<List<Note>> {
  /**
   * The maximum number of source topic IDs that the metadata remembers as used. Beyond it, copies
   * get new IDs.
   */
  private static final int MAX_USED_IDS = 50_000;

  /**
   * The number of records after which further topics wait for the next command, so that the records
   * fit into one entry of the metadata log.
   */
  private static final int ENOUGH_RECORDS = 10_000;

  private static final String POLICY = "cleanup.policy";

  /**
   * A topic of the source cluster that is to be copied.
   *
   * @param leaderEpochs the highest known leader epoch of each partition
   * @param settings the settings to copy. If they are not known, a new topic keeps all its records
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
          updateCopy(image, here.get(), source, more);
        } else {
          create(image, source, more);
        }
      } catch (ApiException e) {
        String reason = String.valueOf(ErrorMessages.messageOf(e));
        boolean hasCopy =
            image
                .topicByName(source.name())
                .flatMap(here -> before.mirrors().topic(here.id()))
                .filter(each -> each.mirror().equals(mirror))
                .isPresent();
        notes.add(
            new Note(
                MirrorStatus.Kind.TOPIC,
                source.name(),
                hasCopy ? reason : MirrorStatus.NOT_COPIED + ". " + reason));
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
    Map<String, String> settings =
        source
            .settings()
            .map(copied -> tiersNewTopics ? tieredIfValid(image, source.name(), copied) : copied)
            .orElse(MirrorRules.KEEPS_ALL);
    records.addAll(
        preset(id, source)
            .create(image, defaults.replicationFactor(), settings, defaults.settings()));
    records.add(
        MirrorChange.of(id, MirrorTopic.copying(mirror, source.name(), source.id())).record());
    if (keepsId) {
      records.add(new MirrorChange.IdUsed(id).record());
    }
  }

  private Map<String, String> tieredIfValid(
      ClusterImage image, String topic, Map<String, String> copied) {
    Map<String, String> tiered = new TreeMap<>(copied);
    tiered.put(TieredTopicSettings.ENABLE, "true");
    return validationError(image, topic, Map.of(), tiered).isEmpty() ? tiered : copied;
  }

  /**
   * Adds the records that update an existing copy's epochs, partitions and settings. If a later
   * step throws, the records of the earlier steps stay in the list.
   */
  private void updateCopy(
      ClusterImage image, TopicImage here, SourceTopic source, List<MetadataRecord> records) {
    MirrorTopic topic =
        image
            .mirrors()
            .topic(here.id())
            .filter(each -> each.mirror().equals(mirror))
            .orElseThrow(() ->
                new TopicExistsException(
                    "This cluster has another topic of this name. Delete it to get a copy."));
    if (!topic.isCopyOf(source.id())) {
      throw new TopicExistsException("The source has another topic of this name now.");
    }
    if (topic.phase() == MirrorTopic.Phase.COPYING) {
      records.addAll(MirrorEpochs.raiseEpochsAboveSource(here, source.leaderEpochs()));
      if (source.leaderEpochs().size() > here.partitions().size()) {
        records.addAll(preset(here.id(), source).grow(image));
      }
    }
    source.settings().ifPresent(copied -> copySettings(image, here.name(), copied, records));
  }

  private static PresetTopic preset(Uuid id, SourceTopic source) {
    return new PresetTopic(
        source.name(),
        id,
        source.leaderEpochs().stream().map(MirrorEpochs::firstEpochOfNextEra).toList());
  }

  private void copySettings(
      ClusterImage image, String topic, Map<String, String> copied, List<MetadataRecord> records) {
    ConfigResource resource = new ConfigResource(ConfigResource.Type.TOPIC, topic);
    Map<String, String> before =
        RemoteSegmentsTopic.withoutHiddenSettings(image.configsOf(resource));
    Map<String, String> wanted = new TreeMap<>(before);
    wanted.keySet().removeIf(name -> !MirrorRules.isClusterSpecific(name));
    wanted.putAll(copied);
    ReleaseLevels.removeSettingsAboveLevel(image, wanted);
    if (wanted.equals(before)) {
      return;
    }
    Optional<ApiException> refusal = validationError(image, topic, before, wanted);
    Map<String, String> after =
        refusal.isEmpty() ? wanted : applyValidValues(image, topic, before, wanted);
    for (String name : differingNames(before, after)) {
      records.add(
          new MetadataRecord.ConfigChanged(resource, name, Optional.ofNullable(after.get(name))));
    }
    if (refusal.isPresent()) {
      throw refusal.get();
    }
  }

  /**
   * Returns the topic's settings with as many of the wanted values as possible. Each value is
   * applied only if it is valid together with those applied before it.
   */
  private Map<String, String> applyValidValues(
      ClusterImage image, String topic, Map<String, String> before, Map<String, String> wanted) {
    Map<String, String> goal = new TreeMap<>(wanted);
    if (validationError(image, topic, before, withValueFrom(before, POLICY, wanted)).isPresent()) {
      // The source's retention is meant for its cleanup policy, which may ignore it, and that
      // policy is refused in this cluster.
      goal.putAll(MirrorRules.KEEPS_ALL);
    }
    Map<String, String> taken = before;
    for (String name : differingNames(before, goal)) {
      Map<String, String> next = withValueFrom(taken, name, goal);
      if (validationError(image, topic, before, next).isEmpty()) {
        taken = next;
      }
    }
    return taken;
  }

  private static Map<String, String> withValueFrom(
      Map<String, String> settings, String name, Map<String, String> from) {
    Map<String, String> changed = new TreeMap<>(settings);
    changed.compute(name, (_, _) -> from.get(name));
    return changed;
  }

  private static List<String> differingNames(Map<String, String> one, Map<String, String> other) {
    return Stream.concat(one.keySet().stream(), other.keySet().stream())
        .distinct()
        .sorted()
        .filter(name -> !Objects.equals(one.get(name), other.get(name)))
        .toList();
  }

  private Optional<ApiException> validationError(
      ClusterImage image, String topic, Map<String, String> before, Map<String, String> after) {
    try {
      TopicSettings.validate(topic, after, defaults.settings());
      TieredTopicSettings.checkChange(image, topic, before, after, defaults.settings());
      return Optional.empty();
    } catch (ApiException e) {
      return Optional.of(e);
    }
  }
}
