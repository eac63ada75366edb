package io.barnabas.groups.offset;

import io.barnabas.coordinator.NamedTopic;
import io.barnabas.groups.consumer.ConsumerGroup;
import io.barnabas.groups.consumer.ConsumerMember;
import io.barnabas.groups.history.GroupTrigger;
import io.barnabas.groups.state.CommittedOffset;
import io.barnabas.groups.state.Group;
import io.barnabas.groups.state.GroupStep;
import io.barnabas.groups.state.GroupTimer;
import io.barnabas.groups.state.GroupsState;
import io.barnabas.groups.state.OffsetRecords;
import io.barnabas.groups.state.PendingOffsets.OffsetKey;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.Features;
import io.barnabas.reports.groups.GroupCause;
import io.barnabas.reports.groups.GroupEvent;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.pcollections.PMap;

/**
 * Deletes the committed offsets of deleted topics in bounded batches. A timer repeats this until
 * none is left, even if the log rejects a batch. Offsets of a recreated topic with the same name
 * are kept, because each offset has its topic's ID.
 */
public final class DeletedTopics {
  /**
   * The delay before retrying offsets that cannot be changed while a transaction on them is open.
   */
  private static final long TRANSACTION_WAIT_MS = 1_000;

  private DeletedTopics() {}

  /**
   * Compares the loaded offsets with the metadata image, and schedules the deletion of those whose
   * topics were deleted before this node became the coordinator. Also schedules adding topic IDs to
   * offsets that lack them.
   */
  public static void scheduleCleanupAfterLoad(GroupStep step, ClusterImage image) {
    Set<NamedTopic> known = new HashSet<>(step.state().offsets().topics());
    known.addAll(step.state().pending().topics());
    Set<NamedTopic> gone = new HashSet<>();
    for (NamedTopic topic : known) {
      Uuid now = image.topicIds().get(topic.name());
      if (now == null || isForDifferentTopicId(topic.id(), now)) {
        gone.add(topic);
      } else if (!topic.id().equals(now)) {
        step.setTimer(new GroupTimer.AddTopicIds(topic.name(), now, Features.release(image)), 0);
      }
    }
    scheduleOffsetDeletion(step, gone);
    keepNames(step, gone);
  }

  /**
   * Adds the topic ID to offsets that were stored without one, so that they cannot be mistaken for
   * offsets of a recreated topic with the same name. An offset with an open transaction is
   * rewritten only after the transaction ends, because the new record would supersede the
   * transaction's.
   */
  public static void addMissingTopicIds(GroupStep step, GroupTimer.AddTopicIds asked) {
    String name = asked.topic();
    NamedTopic withoutId = new NamedTopic(name, Uuid.ZERO_UUID);
    boolean isLeft = !step.state().pending().of(withoutId).isEmpty();
    for (String group : step.state().offsets().groupsOf(withoutId)) {
      for (Map.Entry<Integer, CommittedOffset> each :
          step.state().offsets().of(group, name).entrySet()) {
        CommittedOffset offset = each.getValue();
        TopicPartition partition = new TopicPartition(name, each.getKey());
        if (!offset.topicId().equals(Uuid.ZERO_UUID)
            || !OffsetRecords.canStoreTopicId(offset, asked.release())) {
          continue;
        }
        if (step.state().pending().has(group, partition)) {
          isLeft = true;
        } else if (step.isFull()) {
          step.setTimer(asked, 0);
          return;
        } else {
          step.store(group, partition, offset.withTopicId(asked.id()), asked.release());
        }
      }
    }
    if (isLeft) {
      step.setTimer(asked, TRANSACTION_WAIT_MS);
    }
  }

  /**
   * Returns whether an offset's topic ID differs from the given topic ID. Returns false for an
   * offset stored without a topic ID.
   */
  public static boolean isForDifferentTopicId(Uuid committedFor, Uuid topic) {
    return !committedFor.equals(Uuid.ZERO_UUID) && !committedFor.equals(topic);
  }

  /** Schedules the deletion of the committed offsets of topics that have just been deleted. */
  public static void onTopicsDeleted(GroupStep step, Set<NamedTopic> topics) {
    Set<NamedTopic> committed = new HashSet<>();
    Set<NamedTopic> pending = step.state().pending().topics();
    for (NamedTopic topic : topics) {
      NamedTopic withoutId = new NamedTopic(topic.name(), Uuid.ZERO_UUID);
      for (NamedTopic each : List.of(topic, withoutId)) {
        if (!step.state().offsets().groupsOf(each).isEmpty() || pending.contains(each)) {
          committed.add(each);
        }
      }
      // From now on, offsets without an id may belong to the next topic with this name.
      for (short release = 0; release <= Features.newestRelease(); release++) {
        step.cancelTimer(new GroupTimer.AddTopicIds(topic.name(), topic.id(), release));
      }
    }
    scheduleOffsetDeletion(step, committed);
    keepNames(step, topics);
  }

  /**
   * Remembers the names of deleted topics whose partitions consumers still hold. A consumer that
   * revokes such a partition commits by topic name, which a new topic may have by then.
   */
  private static void keepNames(GroupStep step, Set<NamedTopic> topics) {
    if (topics.isEmpty()) {
      return;
    }
    Set<Uuid> held = heldTopicIds(step.state());
    PMap<Uuid, String> names = step.state().heldNames();
    for (NamedTopic topic : topics) {
      if (held.contains(topic.id())) {
        names = names.plus(topic.id(), topic.name());
      }
    }
    step.keepHeldNames(names);
  }

  /** Drops the remembered names of deleted topics whose partitions no consumer holds any more. */
  public static void forgetNames(GroupStep step) {
    PMap<Uuid, String> names = step.state().heldNames();
    if (!names.isEmpty()) {
      Set<Uuid> given = new HashSet<>(names.keySet());
      given.removeAll(heldTopicIds(step.state()));
      step.keepHeldNames(names.minusAll(given));
    }
  }

  /**
   * Returns the IDs of all topics in which a consumer group member is assigned or is revoking a
   * partition.
   */
  private static Set<Uuid> heldTopicIds(GroupsState state) {
    Set<Uuid> held = new HashSet<>();
    for (Group group : state.groups().values()) {
      if (group instanceof ConsumerGroup consumers) {
        for (ConsumerMember member : consumers.members().values()) {
          member.current().assigned().keySet().forEach(each -> held.add(each.topic()));
          member.current().revoking().keySet().forEach(each -> held.add(each.topic()));
        }
      }
    }
    return held;
  }

  private static void scheduleOffsetDeletion(GroupStep step, Set<NamedTopic> topics) {
    if (!topics.isEmpty()) {
      step.setDeletedTopics(step.state().deleted().plusAll(topics));
      step.setTimer(new GroupTimer.DeleteStaleOffsets(), 0);
    }
  }

  /**
   * Deletes as many offsets of deleted topics as fit into one batch, and sets a timer to continue.
   */
  public static void deleteOffsetsOfDeletedTopics(GroupStep step) {
    for (NamedTopic topic : step.state().deleted()) {
      for (String group : step.state().offsets().groupsOf(topic)) {
        if (!deleteOffsetsOfDeletedTopics(step, group, topic)) {
          step.setTimer(new GroupTimer.DeleteStaleOffsets(), 0);
          return;
        }
      }
      if (!supersedePendingOffsets(step, topic)) {
        step.setTimer(new GroupTimer.DeleteStaleOffsets(), 0);
        return;
      }
      if (step.state().offsets().groupsOf(topic).isEmpty()
          && step.state().pending().of(topic).isEmpty()) {
        step.setDeletedTopics(step.state().deleted().minus(topic));
      } else {
        step.setTimerIfAbsent(new GroupTimer.DeleteStaleOffsets(), TRANSACTION_WAIT_MS);
      }
    }
  }

  /**
   * Supersedes a deleted topic's offsets in open transactions, so that they never take effect. It
   * writes a tombstone, or rewrites the offset of a recreated topic with the same name. Returns
   * false if the batch became full.
   */
  private static boolean supersedePendingOffsets(GroupStep step, NamedTopic topic) {
    for (OffsetKey place : step.state().pending().of(topic)) {
      if (hasPendingOffsetOfLiveTopic(step, place)) {
        continue;
      }
      if (step.isFull()) {
        return false;
      }
      step.state()
          .offsets()
          .find(place.group(), place.partition())
          .ifPresentOrElse(
              newer -> step.storeAgain(place.group(), place.partition(), newer),
              () -> step.delete(place.group(), place.partition()));
    }
    return true;
  }

  /**
   * Deletes one group's committed offsets for a deleted topic. Returns false if the batch became
   * full before all were deleted.
   */
  private static boolean deleteOffsetsOfDeletedTopics(
      GroupStep step, String group, NamedTopic topic) {
    List<GroupEvent.Offset> lost = new ArrayList<>();
    boolean isDone = true;
    for (Map.Entry<Integer, CommittedOffset> each :
        step.state().offsets().of(group, topic.name()).entrySet()) {
      OffsetKey place = new OffsetKey(group, new TopicPartition(topic.name(), each.getKey()));
      if (each.getValue().topicId().equals(topic.id())
          && !hasPendingOffsetOfLiveTopic(step, place)) {
        if (step.isFull()) {
          isDone = false;
          break;
        }
        lost.add(OffsetResets.deletionEntry(step.state(), group, place.partition()));
        step.delete(group, place.partition());
      }
    }
    step.history(group).offsetsChanged(GroupTrigger.of(GroupCause.TOPIC_DELETED), lost);
    return isDone;
  }

  /**
   * Returns whether an open transaction has an offset under this key for a recreated topic of the
   * same name. Any new record with the key would supersede that offset, so the deleted topic's
   * offset stays until the transaction ends.
   */
  private static boolean hasPendingOffsetOfLiveTopic(GroupStep step, OffsetKey place) {
    return step.state().pending().topics(place).stream()
        .anyMatch(topic -> !step.state().deleted().contains(topic));
  }
}
