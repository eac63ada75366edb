package io.barnabas.admin.apply;

import io.barnabas.admin.Blocking;
import io.barnabas.admin.apply.Change.Action;
import io.barnabas.admin.apply.Step.Planned;
import io.barnabas.admin.changes.TopicReaders;
import io.barnabas.admin.declared.Declaration.Topic;
import io.barnabas.admin.topics.LedPartitions;
import io.barnabas.admin.units.Amounts;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.DescribeTopicsOptions;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicCollection;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionInfo;
import org.apache.kafka.common.acl.AclOperation;

/** Plans the deletion of topics. Each is deleted by its ID, so that a newer namesake is safe. */
final class TopicDeletions {
  private final Draft draft;
  private final List<Planned<TopicDescription>> planned = new ArrayList<>();

  TopicDeletions(Draft draft) {
    this.draft = draft;
  }

  void plan(List<Topic> topics) {
    if (topics.isEmpty()) {
      return;
    }
    Set<String> names = topics.stream().map(Topic::name).collect(Collectors.toSet());
    TopicReaders readers = TopicReaders.read(draft.admin(), names);
    draft.batches().forEach("Counting records to delete", topics, it -> preview(it, readers));
    draft.addAll(
        planned,
        topic -> topic.partitions().size(),
        batch -> {
          var ids = TopicCollection.ofTopicIds(batch.stream().map(it -> it.topicId()).toList());
          var results = draft.admin().deleteTopics(ids).topicIdValues();
          return topic -> Blocking.await(results, topic.topicId());
        });
  }

  private void preview(List<Topic> batch, TopicReaders readers) {
    var described =
        draft
            .admin()
            .describeTopics(
                batch.stream().map(Topic::name).toList(),
                new DescribeTopicsOptions().includeAuthorizedOperations(true))
            .topicNameValues();
    LedPartitions.Bounds bounds =
        LedPartitions.of(draft.admin(), LedPartitions.awaitExistingTopics(described.values()))
            .bounds(IsolationLevel.READ_UNCOMMITTED);
    for (Topic topic : batch) {
      draft.check(
          topic.place(), () -> plan(Blocking.await(described, topic.name()), bounds, readers));
    }
  }

  private void plan(TopicDescription topic, LedPartitions.Bounds bounds, TopicReaders readers) {
    List<String> unvalidated =
        topic.authorizedOperations().contains(AclOperation.DELETE)
            ? List.of()
            : draft.lacking(AclOperation.DELETE, Draft.THIS_TOPIC);
    List<String> groups = List.copyOf(readers.of(topic.name()));
    List<String> warnings = new ArrayList<>();
    if (!groups.isEmpty()) {
      warnings.add(
          "It is read by %s: %s."
              .formatted(Amounts.count(groups.size(), "group"), Amounts.abbreviatedList(groups)));
    }
    if (!readers.isComplete()) {
      warnings.add("A coordinator did not respond, so more groups may read it.");
    }
    List<String> losses = List.of(describeLoss(topic, bounds));
    Change change =
        new Change(Action.DELETE_TOPIC, topic.name(), List.of(), warnings, losses, unvalidated);
    planned.add(Planned.of(change, topic.topicId(), topic));
  }

  private static String describeLoss(TopicDescription topic, LedPartitions.Bounds bounds) {
    long offsets = 0;
    for (TopicPartitionInfo partition : topic.partitions()) {
      TopicPartition id = new TopicPartition(topic.name(), partition.partition());
      Long start = bounds.starts().get(id);
      Long end = bounds.ends().get(id);
      if (start == null || end == null) {
        return "All records are deleted. Partitions without a leader have an unknown number.";
      }
      offsets += Math.max(0, end - start);
    }
    return "All records are deleted: now up to %s.".formatted(Amounts.count(offsets));
  }
}
