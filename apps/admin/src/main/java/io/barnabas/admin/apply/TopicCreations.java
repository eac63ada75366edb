package io.barnabas.admin.apply;

import io.barnabas.admin.AdminException;
import io.barnabas.admin.Blocking;
import io.barnabas.admin.apply.Change.Action;
import io.barnabas.admin.apply.Step.Planned;
import io.barnabas.admin.changes.SettingWarnings;
import io.barnabas.admin.config.ResourceSettings;
import io.barnabas.admin.declared.Declaration.Topic;
import io.barnabas.admin.units.SettingUnits;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.ToIntFunction;
import org.apache.kafka.clients.admin.CreateTopicsOptions;
import org.apache.kafka.clients.admin.CreateTopicsResult;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.RetriableException;

/** Plans the creation of topics. */
final class TopicCreations {
  private final Draft draft;
  private final List<Planned<Topic>> planned = new ArrayList<>();

  /** The new topics by their names with _ for each dot, under which the cluster has only one. */
  private final Map<String, String> names = new HashMap<>();

  TopicCreations(Draft draft) {
    this.draft = draft;
  }

  void plan(List<Topic> topics) {
    // A request is limited in its partitions, so the size of a batch depends on their default.
    int defaultPartitions =
        topics.stream()
            .filter(topic -> topic.partitions().isEmpty())
            .findFirst()
            .filter(_ -> topics.size() > 1)
            .flatMap(topic -> ifShown(send(List.of(topic), true).numPartitions(topic.name())))
            .orElse(1);
    ToIntFunction<Topic> weight = topic -> topic.partitions().orElse(defaultPartitions);
    draft.batches().forEach("Validating new topics", topics, weight, this::validate);
    draft.addAll(
        planned,
        weight,
        batch -> {
          CreateTopicsResult created = send(batch, false);
          return topic -> Blocking.await(created.values(), topic.name());
        });
  }

  private CreateTopicsResult send(List<Topic> topics, boolean isTrial) {
    return draft
        .admin()
        .createTopics(
            topics.stream()
                .map(it ->
                    new NewTopic(it.name(), it.partitions(), it.replicas().map(Integer::shortValue))
                        .configs(ResourceSettings.convertUnits(it.settings())))
                .toList(),
            new CreateTopicsOptions().validateOnly(isTrial));
  }

  private void validate(List<Topic> batch) {
    CreateTopicsResult trial = send(batch, true);
    for (Topic topic : batch) {
      draft.check(message -> TopicPlanner.placeOf(topic, message), () -> plan(topic, trial));
    }
  }

  private void plan(Topic topic, CreateTopicsResult trial) {
    String name = topic.name();
    String similar = names.putIfAbsent(name.replace('.', '_'), name);
    if (similar != null) {
      throw new AdminException(
          "This name collides with %s, because . and _ count as the same.".formatted(similar));
    }
    List<String> unvalidated =
        TopicSettingChanges.validate(
            draft, topic, AclOperation.CREATE, () -> Blocking.await(trial.values(), name));
    Optional<Integer> partitions = topic.partitions().or(() -> ifShown(trial.numPartitions(name)));
    Optional<Integer> replicas = topic.replicas().or(() -> ifShown(trial.replicationFactor(name)));
    Map<String, String> settings = ResourceSettings.convertUnits(topic.settings());
    List<String> details = new ArrayList<>();
    details.add("partitions: " + partitions.map(String::valueOf).orElse("the cluster's default"));
    details.add("replicas: " + replicas.map(String::valueOf).orElse("the cluster's default"));
    settings.forEach((key, value) -> details.add(key + ": " + SettingUnits.describe(key, value)));
    // An unknown number of replicas is no reason to warn of min.insync.replicas.
    List<String> warnings =
        SettingWarnings.of(topic.settings(), replicas.orElse(Integer.MAX_VALUE));
    planned.add(
        new Planned<>(
            new Change(Action.CREATE_TOPIC, name, details, warnings, List.of(), unvalidated),
            "%s %s %s".formatted(topic.partitions(), topic.replicas(), settings),
            topic));
  }

  /** A trial has no numbers if it was refused, or if the caller may not describe the settings. */
  private static Optional<Integer> ifShown(KafkaFuture<Integer> number) {
    try {
      return Optional.of(Blocking.await(number));
    } catch (RetriableException e) {
      throw e;
    } catch (ApiException _) {
      return Optional.empty();
    }
  }
}
