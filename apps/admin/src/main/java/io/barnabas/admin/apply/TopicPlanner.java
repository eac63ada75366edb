package io.barnabas.admin.apply;

import io.barnabas.admin.AdminException;
import io.barnabas.admin.Blocking;
import io.barnabas.admin.apply.Change.Action;
import io.barnabas.admin.apply.Step.Planned;
import io.barnabas.admin.balance.MoveExecutor;
import io.barnabas.admin.balance.ReplicationChange;
import io.barnabas.admin.declared.Declaration.Section;
import io.barnabas.admin.declared.Declaration.Topic;
import io.barnabas.admin.declared.Names;
import io.barnabas.admin.declared.Value;
import io.barnabas.admin.topics.Topics;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.CreatePartitionsOptions;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.acl.AclOperation;

/** Compares the topics with the cluster, and plans the changes of their partitions and replicas. */
final class TopicPlanner {
  /** An existing topic that gets another number of partitions or replicas. */
  private record Resized(Topic topic, TopicDescription live, int count) {
    int addedPartitions() {
      return count - live.partitions().size();
    }
  }

  private final Draft draft;
  private final Admin admin;
  private final TopicSettingChanges settings;
  private final List<Topic> created = new ArrayList<>();
  private final List<Topic> deleted = new ArrayList<>();
  private final List<Resized> grown = new ArrayList<>();
  private final List<Resized> moved = new ArrayList<>();

  TopicPlanner(Draft draft) {
    this.draft = draft;
    admin = draft.admin();
    settings = new TopicSettingChanges(draft);
  }

  void plan() {
    if (!draft.declaration().has(Section.TOPICS)) {
      return;
    }
    List<Topic> topics = draft.declaration().topics();
    List<String> names = topics.stream().map(Topic::name).toList();
    LiveTopics live = new LiveTopics(admin, names, draft.batches());
    topics.forEach(topic -> draft.check(topic.place(), () -> compare(topic, live)));
    List<String> existing =
        Topics.names(admin, false).stream().filter(it -> !Names.isInternalTopic(it)).toList();
    List<String> undeclared =
        draft.findUndeclared(
            Section.TOPICS, existing, Set.copyOf(names), () -> AuditTopics.find(draft));
    for (String name : undeclared) {
      if (draft.prunes(
          Drift.Kind.TOPIC, name, "The topic %s is not in the file.".formatted(name))) {
        Value place = draft.placeOfPruned(name);
        deleted.add(new Topic(place, name, true, Optional.empty(), Optional.empty(), Map.of()));
      }
    }
    new TopicCreations(draft).plan(created);
    planPartitions();
    settings.plan();
    new TopicDeletions(draft).plan(deleted);
    if (!moved.isEmpty()) {
      draft.check(placeOfReplicas(moved.getFirst()), () -> planReplicas(live));
    }
  }

  /** Finds the key that a refusal of the cluster is about, or else returns the topic's place. */
  static Value placeOf(Topic topic, String message) {
    return topic.settings().keySet().stream()
        .filter(message::contains)
        .max(Comparator.comparingInt(String::length))
        .map(topic.place().childOrSelf("config")::childOrSelf)
        .orElseGet(() ->
            message.contains("INVALID_REPLICATION_FACTOR")
                ? topic.place().childOrSelf("replicas")
                : topic.place());
  }

  private static Value placeOfReplicas(Resized resized) {
    return resized.topic().place().childOrSelf("replicas");
  }

  private void compare(Topic topic, LiveTopics live) {
    Optional<TopicDescription> found = live.find(topic.name());
    if (topic.isAbsent()) {
      found.ifPresent(_ -> deleted.add(topic));
    } else if (found.isEmpty()) {
      created.add(topic);
    } else {
      TopicDescription described = found.get();
      settings.compare(topic, described, live.ownSettings(topic.name()));
      topic
          .replicas()
          .filter(count -> !live.replicaCounts(described).equals(Set.of(count)))
          .ifPresent(count -> moved.add(new Resized(topic, described, count)));
      int before = described.partitions().size();
      int after = topic.partitions().orElse(before);
      if (after > before) {
        grown.add(new Resized(topic, described, after));
      } else if (after < before) {
        draft.refuse(
            topic.place().childOrSelf("partitions"),
            "The topic has %s partitions, and cannot get fewer. Write %s, or use a new topic."
                .formatted(before, before));
      }
    }
  }

  private void planPartitions() {
    List<Planned<Resized>> planned = new ArrayList<>();
    Consumer<List<Resized>> validation =
        batch -> {
          var trials = addPartitions(batch, true);
          for (Resized each : batch) {
            Value place = each.topic().place().childOrSelf("partitions");
            draft.check(place, () -> planned.add(planGrowth(each, trials)));
          }
        };
    draft.batches().forEach("Validating partitions", grown, Resized::addedPartitions, validation);
    draft.addAll(
        planned,
        Resized::addedPartitions,
        batch -> {
          LiveTopics.requireSame(admin, batch.stream().map(Resized::live).toList());
          var results = addPartitions(batch, false);
          return each -> Blocking.await(results, each.topic().name());
        });
  }

  private Planned<Resized> planGrowth(Resized growth, Map<String, KafkaFuture<Void>> trials) {
    String name = growth.topic().name();
    Change change =
        new Change(
            Action.ADD_PARTITIONS,
            name,
            List.of(
                Change.difference("partitions", growth.live().partitions().size(), growth.count())),
            List.of("Records with keys may then go to other partitions than before."),
            List.of(),
            draft.validate(AclOperation.ALTER, () -> Blocking.await(trials, name)));
    return Planned.of(change, growth.live().topicId(), growth);
  }

  private Map<String, KafkaFuture<Void>> addPartitions(List<Resized> batch, boolean isTrial) {
    Map<String, NewPartitions> totals = new LinkedHashMap<>();
    batch.forEach(each -> totals.put(each.topic().name(), NewPartitions.increaseTo(each.count())));
    return admin
        .createPartitions(totals, new CreatePartitionsOptions().validateOnly(isTrial))
        .values();
  }

  /** All topics move in one step, because each plan of moves reads the whole cluster. */
  private void planReplicas(LiveTopics live) {
    Plan.Options options = draft.options();
    MoveExecutor mover =
        new MoveExecutor(
            admin,
            draft.reports(),
            options.throttleBytesPerSecond(),
            MoveExecutor.AT_ONCE,
            options.moveProgress());
    draft.requireOnCluster(AclOperation.DESCRIBE);
    List<String> unvalidated = draft.validateOnCluster(AclOperation.ALTER);
    validateMoves(ReplicationChange.validator(mover), moved);
    draft.addAsOne(
        moved.stream().map(each -> planMove(each, live, unvalidated)).toList(),
        all -> {
          LiveTopics.requireSame(admin, all.stream().map(Resized::live).toList());
          ReplicationChange.runAll(mover, countsOf(all));
          return _ -> {};
        });
  }

  /** Halves a refused list until it has found the topics that cause the refusal. */
  private void validateMoves(Consumer<Map<String, Integer>> validator, List<Resized> some) {
    try {
      validator.accept(countsOf(some));
    } catch (AdminException e) {
      if (some.size() == 1) {
        draft.refuse(placeOfReplicas(some.getFirst()), String.valueOf(e.getMessage()));
      } else {
        validateMoves(validator, some.subList(0, some.size() / 2));
        validateMoves(validator, some.subList(some.size() / 2, some.size()));
      }
    }
  }

  private static Map<String, Integer> countsOf(List<Resized> some) {
    return some.stream().collect(Collectors.toMap(it -> it.topic().name(), Resized::count));
  }

  private Planned<Resized> planMove(Resized move, LiveTopics live, List<String> unvalidated) {
    String name = move.topic().name();
    SortedSet<Integer> before = live.replicaCounts(move.live());
    String counts = before.stream().map(String::valueOf).collect(Collectors.joining(" or "));
    String minIsr = "min.insync.replicas";
    // A changed minimum gets its warning with the settings.
    boolean keepsMinIsr =
        TopicSettingChanges.isSameValue(
            move.topic().settings().get(minIsr), live.ownSettings(name).get(minIsr));
    Change change =
        new Change(
            Action.CHANGE_REPLICAS,
            name,
            List.of(Change.difference("replicas", counts, move.count())),
            keepsMinIsr
                ? ReplicationChange.minIsrWarning(admin, name, move.count()).stream().toList()
                : List.of(),
            List.of(),
            unvalidated);
    return Planned.of(change, move.live().topicId(), move);
  }
}
