package io.barnabas.admin.apply;

import io.barnabas.admin.AdminException;
import io.barnabas.admin.Blocking;
import io.barnabas.admin.apply.Change.Action;
import io.barnabas.admin.balance.MoveExecutor;
import io.barnabas.admin.balance.ReplicationChange;
import io.barnabas.admin.changes.SettingWarnings;
import io.barnabas.admin.changes.SettingsChange;
import io.barnabas.admin.changes.TopicDeletion;
import io.barnabas.admin.config.ResourceSettings;
import io.barnabas.admin.declared.Declaration.Section;
import io.barnabas.admin.declared.Declaration.Topic;
import io.barnabas.admin.declared.Names;
import io.barnabas.admin.declared.Value;
import io.barnabas.admin.security.AllowedOperations;
import io.barnabas.admin.topics.Topics;
import io.barnabas.admin.units.Amounts;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.CreatePartitionsOptions;
import org.apache.kafka.clients.admin.CreateTopicsOptions;
import org.apache.kafka.clients.admin.CreateTopicsResult;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.acl.AclOperation;
import org.jspecify.annotations.Nullable;

/** Plans the changes of topics: their existence, partitions, replicas and settings. */
final class TopicPlanner {
  private final Draft draft;
  private final Admin admin;
  private final MoveExecutor mover;

  /** The new topics by their names with _ for each dot, under which the cluster has only one. */
  private final Map<String, String> created = new HashMap<>();

  TopicPlanner(Draft draft, Plan.Options options) {
    this.draft = draft;
    admin = draft.admin();
    mover =
        new MoveExecutor(
            admin,
            draft.reports(),
            options.throttleBytesPerSecond(),
            MoveExecutor.AT_ONCE,
            options.progress());
  }

  void plan() {
    if (!draft.declaration().owned().containsKey(Section.TOPICS)) {
      return;
    }
    List<Topic> topics = draft.declaration().topics();
    List<String> names = topics.stream().map(Topic::name).toList();
    LiveTopics live = new LiveTopics(admin, names);
    for (Topic topic : topics) {
      draft.check(message -> placeOf(topic, message), () -> plan(topic, live));
    }
    draft.reportUndeclared(
        Section.TOPICS,
        Topics.names(admin, false).stream().filter(it -> !Names.isInternalTopic(it)).toList(),
        Set.copyOf(names));
  }

  /** Finds the key that a refusal of the cluster is about, or else returns the topic's place. */
  private static Value placeOf(Topic topic, String message) {
    return topic.settings().keySet().stream()
        .filter(message::contains)
        .max(Comparator.comparingInt(String::length))
        .map(topic.place().childOrSelf("config")::childOrSelf)
        .orElseGet(() ->
            message.contains("INVALID_REPLICATION_FACTOR")
                ? topic.place().childOrSelf("replicas")
                : topic.place());
  }

  private void plan(Topic topic, LiveTopics live) {
    Optional<TopicDescription> found = live.find(topic.name());
    if (topic.isAbsent()) {
      found.ifPresent(_ -> planDeletion(topic.name()));
    } else if (found.isEmpty()) {
      planCreation(topic);
    } else {
      Value place = topic.place();
      draft.check(place.childOrSelf("partitions"), () -> planPartitions(topic, found.get()));
      draft.check(place.childOrSelf("replicas"), () -> planReplicas(topic, found.get(), live));
      planSettings(topic, live.ownSettings(topic.name()));
    }
  }

  private void planCreation(Topic topic) {
    String name = topic.name();
    String similar = created.putIfAbsent(name.replace('.', '_'), name);
    if (similar != null) {
      throw new AdminException(
          "This name collides with %s, because . and _ count as the same.".formatted(similar));
    }
    Optional<Short> factor = topic.replicas().map(Integer::shortValue);
    Map<String, String> settings = ResourceSettings.convertUnits(topic.settings());
    CreateTopicsResult trial =
        admin.createTopics(
            List.of(new NewTopic(name, topic.partitions(), factor).configs(settings)),
            new CreateTopicsOptions().validateOnly(true));
    int replicas = Blocking.await(trial.replicationFactor(name));
    List<String> details = new ArrayList<>();
    details.add("partitions: " + Blocking.await(trial.numPartitions(name)));
    details.add("replicas: " + replicas);
    settings.forEach((key, value) -> details.add(key + ": " + value));
    List<String> warnings = SettingWarnings.of(topic.settings(), replicas);
    draft.add(
        new Change(Action.CREATE_TOPIC, name, details, warnings, List.of()),
        () ->
            Topics.create(admin, List.of(name), topic.partitions(), factor, settings).await(name));
  }

  private void planPartitions(Topic topic, TopicDescription live) {
    String name = topic.name();
    int before = live.partitions().size();
    int after = topic.partitions().orElse(before);
    if (after < before) {
      throw new AdminException(
          "The topic has %s partitions, and cannot get fewer. Write %s, or use a new topic."
              .formatted(before, before));
    } else if (after == before) {
      return;
    }
    Blocking.await(
        admin
            .createPartitions(
                Map.of(name, NewPartitions.increaseTo(after)),
                new CreatePartitionsOptions().validateOnly(true))
            .all());
    draft.add(
        new Change(
            Action.ADD_PARTITIONS,
            name,
            List.of(Change.difference("partitions", before, after)),
            List.of("Records with keys may then go to other partitions than before."),
            List.of()),
        live.topicId(),
        () -> {
          Topics.requireSame(Topics.describe(admin, name), live.topicId());
          Topics.addPartitions(admin, name, after);
        });
  }

  private void planReplicas(Topic topic, TopicDescription described, LiveTopics live) {
    SortedSet<Integer> before = live.replicaCounts(described);
    if (topic.replicas().isEmpty() || before.equals(Set.of(topic.replicas().get()))) {
      return;
    }
    String name = topic.name();
    int after = topic.replicas().get();
    ReplicationChange.validator(mover).accept(Map.of(name, after));
    String minIsr = "min.insync.replicas";
    // A changed minimum gets its warning with the settings.
    boolean keepsMinIsr =
        isSameValue(topic.settings().get(minIsr), live.ownSettings(name).get(minIsr));
    String counts = before.stream().map(String::valueOf).collect(Collectors.joining(" or "));
    draft.add(
        new Change(
            Action.CHANGE_REPLICAS,
            name,
            List.of(Change.difference("replicas", counts, after)),
            ReplicationChange.minIsrWarning(admin, name, after).filter(_ -> keepsMinIsr).stream()
                .toList(),
            List.of()),
        described.topicId(),
        () -> {
          Topics.requireSame(Topics.describe(admin, name), described.topicId());
          ReplicationChange.run(mover, name, after);
        });
  }

  private void planSettings(Topic topic, Map<String, String> own) {
    Map<String, String> set = new TreeMap<>(topic.settings());
    Map<String, String> converted = ResourceSettings.convertUnits(topic.settings());
    set.keySet().removeIf(key -> isSameValue(converted.get(key), own.get(key)));
    List<String> unset = own.keySet().stream().filter(key -> !converted.containsKey(key)).toList();
    if (set.isEmpty() && unset.isEmpty()) {
      return;
    }
    SettingsChange change = SettingsChange.plan(admin, draft.reports(), topic.name(), set, unset);
    List<String> details =
        change.changes().stream()
            .map(each ->
                Change.difference(
                    each.setting(),
                    each.before() + (own.containsKey(each.setting()) ? "" : " (default)"),
                    each.after() + (each.isUnset() ? " (default)" : "")))
            .toList();
    draft.add(
        new Change(
            Action.CHANGE_SETTINGS, topic.name(), details, change.warnings(), change.losses()),
        change.id(),
        () -> SettingsChange.confirm(admin, topic.name(), change.id(), change.changes()));
  }

  /** Whether two texts are spellings of one value, as 0.50 and 0.5 are. Null stands for unset. */
  private static boolean isSameValue(@Nullable String one, @Nullable String other) {
    return Optional.ofNullable(one)
        .map(TopicPlanner::normalized)
        .equals(Optional.ofNullable(other).map(TopicPlanner::normalized));
  }

  private static String normalized(String value) {
    String text = value.strip();
    if (text.matches("(?i)true|false")) {
      return text.toLowerCase(Locale.ROOT);
    }
    return text.matches("[+-]?([0-9]{1,30}\\.?|[0-9]{0,30}\\.[0-9]{1,30})([eE][+-]?[0-9]{1,3})?")
        ? new BigDecimal(text).stripTrailingZeros().toString()
        : text.replaceAll(" ?, ?", ",");
  }

  private void planDeletion(String name) {
    if (!AllowedOperations.onTopic(admin, name).operations().contains(AclOperation.DELETE)) {
      throw new AdminException("To delete this topic, you need the operation delete on it.");
    }
    TopicDeletion deletion = TopicDeletion.plan(admin, draft.reports(), name);
    String loss =
        deletion.unknownPartitions() > 0
            ? "All records are deleted. Partitions without a leader have an unknown number."
            : "All records are deleted: now up to %s.".formatted(Amounts.count(deletion.offsets()));
    List<String> warnings =
        deletion.groups().isEmpty()
            ? List.of()
            : List.of(
                "It is read by %s: %s."
                    .formatted(
                        Amounts.count(deletion.groupCount(), "group"),
                        Amounts.abbreviatedList(deletion.groups())));
    draft.add(
        new Change(Action.DELETE_TOPIC, name, List.of(), warnings, List.of(loss)),
        deletion.id(),
        () -> TopicDeletion.confirm(admin, name, deletion.id()));
  }
}
