package io.barnabas.mirror.control;

import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.MirrorStatus;
import io.barnabas.metadata.MirrorStatus.Kind;
import io.barnabas.metadata.MirrorStatus.Note;
import io.barnabas.metadata.MirrorStop;
import io.barnabas.metadata.MirrorTopic;
import io.barnabas.metadata.settings.TopicSettings;
import io.barnabas.metadata.topic.TopicDefaults;
import io.barnabas.mirror.commands.FollowTopics;
import io.barnabas.mirror.commands.FollowTopics.SourceTopic;
import io.barnabas.mirror.commands.MirrorRules;
import io.barnabas.mirror.commands.StopPartitions;
import io.barnabas.mirror.commands.StopPartitions.Found;
import io.barnabas.mirror.source.MirrorSettings;
import io.barnabas.mirror.source.SourceMetadata;
import io.barnabas.reports.mirror.MirrorPartition;
import io.barnabas.settings.NewTopicSettings;
import io.barnabas.settings.NodeSettings;
import io.barnabas.world.Printable;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Gatherers;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.DescribeConfigsResponseData.DescribeConfigsResult;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.DescribeConfigsResponse.ConfigSource;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Copies the source's topics, partition counts and settings, and stores which partitions have
 * stopped copying. Not thread-safe.
 */
final class TopicFollower {
  private static final Logger LOG = LoggerFactory.getLogger(TopicFollower.class);
  private static final int TOPICS_AT_ONCE = 50;
  private static final int MAX_LEFT_OUT = 200;
  private static final int MAX_CHARACTERS = 300;

  private final TargetCluster target;
  private final SourceCluster source;

  /**
   * The reason why each topic setting was not copied, by the setting's name, since these were last
   * reported.
   */
  private final Map<String, String> leftOut = new TreeMap<>();

  /**
   * The notes of the last round that copied settings. The rounds in between repeat them, because
   * they do not read all settings.
   */
  private List<Note> ofSettings = List.of();

  private Optional<RetentionCheck> retention = Optional.empty();

  TopicFollower(TargetCluster target, SourceCluster source) {
    this.target = target;
    this.source = source;
  }

  /**
   * Runs one round: creates and updates the mirror's topics to match the source, and stores stopped
   * partitions.
   *
   * @param withSettings whether to copy the settings of existing topics too
   */
  void copyTopics(
      SourceMetadata metadata, LeaderReports leaders, boolean withSettings, Consumer<Note> notes)
      throws IOException {
    if (!leaders.refusing().isEmpty()) {
      notes.accept(
          new Note(
              Kind.TOPIC,
              "",
              "Brokers here refuse the active controller. Add all nodes to super.users."));
    }
    storeStoppedPartitions(metadata, leaders);
    List<Note> found = new ArrayList<>();
    RetentionCheck check = new RetentionCheck();
    for (List<String> some :
        topicsToCopy(metadata, notes).stream()
            .gather(Gatherers.windowFixed(TOPICS_AT_ONCE))
            .toList()) {
      ClusterImage image = target.image();
      Map<String, DescribeConfigsResult> described =
          describe(
              some.stream()
                  .filter(name -> withSettings || !image.topicIds().containsKey(name))
                  .toList());
      described.values().removeIf(it -> it.errorCode() == Errors.UNKNOWN_TOPIC_OR_PARTITION.code());
      NodeSettings node = target.node().live().asOf(image);
      TopicDefaults defaults =
          new TopicDefaults(
              1,
              NewTopicSettings.replicas(node, NewTopicSettings.REPLICATION_FACTOR, image),
              node.topicDefaults());
      List<SourceTopic> topics = new ArrayList<>();
      for (String name : some) {
        DescribeConfigsResult result = described.get(name);
        if (result != null || (!withSettings && image.topicIds().containsKey(name))) {
          SourceMetadata.Topic there = Objects.requireNonNull(metadata.topics().get(name));
          topics.add(
              new SourceTopic(
                  name,
                  there.id(),
                  epochs(name, there, leaders),
                  result == null ? Optional.empty() : settings(result, defaults, found)));
        }
      }
      boolean tiers = node.get(MirrorSettings.TIERS_NEW_TOPICS);
      found.addAll(
          target.submitAndWait(
              new FollowTopics(target.mirror().name(), topics, defaults, tiers, target::newId)));
      described.values().stream()
          .filter(result -> isCopy(metadata, result.resourceName()))
          .forEach(result -> check.compare(result, target.image(), defaults.settings()));
    }
    if (withSettings) {
      // Notes on topics without a copy are not kept: each round finds them again, and the operator
      // may have freed a name.
      ofSettings =
          found.stream()
              .filter(note -> !note.sentence().startsWith(MirrorStatus.NOT_COPIED))
              .limit(MAX_LEFT_OUT)
              .toList();
      retention = Optional.of(check);
    }
    found.forEach(notes);
    ofSettings.forEach(notes);
  }

  private boolean isCopy(SourceMetadata metadata, String name) {
    return target
        .readOnlyTopic(name)
        .flatMap(topic -> SourceCluster.sourceTopicOf(metadata, topic))
        .isPresent();
  }

  /** Why a topic's settings forbid a planned promotion, as of the last round with settings. */
  Optional<String> obstacle(String topic) {
    return retention.orElseGet(RetentionCheck::new).obstacle(topic);
  }

  /** The copies whose retention differs from the source's, as far as that is known. */
  List<Note> retentionDifferenceNotes() {
    return retention.map(RetentionCheck::notes).orElseGet(target::storedNotes).stream()
        .filter(note -> note.kind() == Kind.TOPIC)
        .filter(note -> note.sentence().startsWith(MirrorStatus.KEEPS_OTHER_RECORDS))
        .filter(note -> target.image().topicIds().containsKey(note.subject()))
        .toList();
  }

  /**
   * Returns the names of the source's topics to copy. An existing copy continues even if the
   * pattern no longer selects it.
   */
  private Set<String> topicsToCopy(SourceMetadata metadata, Consumer<Note> notes) {
    Set<String> names = new TreeSet<>();
    metadata
        .topics()
        .forEach((name, topic) -> {
          if (!topic.internal() && topic.error() == Errors.NONE && source.selects(name)) {
            names.add(name);
          }
        });
    for (MirrorTopic topic : target.topics().values()) {
      if (!topic.isReadOnly()) {
        names.remove(topic.name());
      } else if (metadata.topics().containsKey(topic.name())) {
        names.add(topic.name());
      } else {
        notes.accept(
            new Note(
                Kind.TOPIC,
                topic.name(),
                "The source no longer lists it. Delete it here, or promote it with --force."));
      }
    }
    return names;
  }

  private static List<Integer> epochs(
      String name, SourceMetadata.Topic there, LeaderReports leaders) {
    List<Integer> epochs = new ArrayList<>();
    for (TopicPartition id : LeaderReports.partitionsOf(name, there.partitions().size())) {
      int fetched =
          leaders
              .reportOf(id)
              .flatMap(MirrorPartition::copy)
              .map(MirrorPartition.Copy::sourceEpoch)
              .orElse(-1);
      epochs.add(Math.max(fetched, there.partitions().get(id.partition()).epoch()));
    }
    return epochs;
  }

  private Map<String, DescribeConfigsResult> describe(List<String> topics) throws IOException {
    Map<String, DescribeConfigsResult> results = new HashMap<>();
    source
        .describeSettings(ConfigResource.Type.TOPIC, topics)
        .forEach(result -> results.put(result.resourceName(), result));
    return results;
  }

  private Optional<Map<String, String>> settings(
      DescribeConfigsResult result, TopicDefaults defaults, List<Note> notes) throws IOException {
    if (!SourceCluster.isGranted(result.errorCode(), "the settings of a topic")) {
      notes.add(
          new Note(
              Kind.TOPIC,
              result.resourceName(),
              "Its settings need DescribeConfigs at the source. A copy begins without them, and"
                  + " keeps all records: set its retention and cleanup.policy after its"
                  + " promotion."));
      return Optional.empty();
    }
    Map<String, String> copied = new TreeMap<>();
    for (var each : result.configs()) {
      String name = each.name();
      String value = Objects.requireNonNullElse(each.value(), "");
      if (each.configSource() == ConfigSource.TOPIC_CONFIG.id()
          || (MirrorRules.isCopiedEvenIfDefault(name)
              && !value.equals(TopicSettings.valueOf(name, Map.of(), defaults.settings())))) {
        MirrorRules.whyLeftOut(name, value)
            .ifPresentOrElse(
                why ->
                    leaveOut(name, why + " The first such topic is " + result.resourceName() + "."),
                () -> copied.put(name, TopicSettings.canonicalValue(name, value)));
      }
    }
    return Optional.of(copied);
  }

  private void leaveOut(String setting, String why) {
    if (leftOut.size() < MAX_LEFT_OUT) {
      leftOut.putIfAbsent(
          Printable.line(setting, MAX_CHARACTERS), Printable.line(why, MAX_CHARACTERS));
    }
  }

  void reportLeftOutSettings(Consumer<Note> notes) {
    leftOut.forEach((setting, why) -> notes.accept(new Note(Kind.SETTING, setting, why)));
    leftOut.clear();
  }

  private void storeStoppedPartitions(SourceMetadata metadata, LeaderReports leaders)
      throws IOException {
    Set<Uuid> recreated = topicsRecreatedAtSource(metadata);
    if (!recreated.isEmpty()) {
      // A second broker must confirm this, because a stop is permanent.
      recreated.retainAll(topicsRecreatedAtSource(source.metadata()));
    }
    List<Found> found = new ArrayList<>();
    for (MirrorPartition each : leaders.partitions().values()) {
      TopicIdPartition id = new TopicIdPartition(each.topicId(), each.partition(), each.topic());
      Optional<MirrorStop> stop =
          recreated.contains(each.topicId())
              ? Optional.of(new MirrorStop(MirrorStop.Reason.RECREATED, each.logEndOffset(), -1))
              : each.copy().flatMap(MirrorPartition.Copy::stop).map(TopicFollower::toMirrorStop);
      stop.ifPresent(cause -> found.add(new Found(id, each.leaderEpoch(), cause)));
    }
    for (Found each : target.submitAndWait(new StopPartitions(found))) {
      LOG.warn(
          "Mirror {} has stopped {}. {}",
          target.mirror().name(),
          each.id().topicPartition(),
          each.stop().inWords());
    }
  }

  private static MirrorStop toMirrorStop(MirrorPartition.Stop stop) {
    return new MirrorStop(
        MirrorStop.Reason.valueOf(stop.reason()), stop.offset(), stop.sourceOffset());
  }

  /**
   * Returns the IDs of the mirror topics whose originals the source has deleted and created again.
   * A source ID that an earlier copy had does not count: it is an old topic's, from a broker with
   * outdated metadata.
   */
  private Set<Uuid> topicsRecreatedAtSource(SourceMetadata metadata) {
    Set<Uuid> used = target.image().mirrors().usedIds();
    Set<Uuid> ids = new HashSet<>();
    target
        .topics()
        .forEach((id, topic) -> {
          SourceMetadata.Topic there = metadata.topics().get(topic.name());
          if (there != null
              && topic.isReadOnly()
              && !topic.isCopyOf(there.id())
              && !used.contains(there.id())) {
            ids.add(id);
          }
        });
    return ids;
  }
}
