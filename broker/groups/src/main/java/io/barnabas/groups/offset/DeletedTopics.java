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
import io.barnabas.groups.state.PendingOffsets.Place;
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
 * Forgets the offsets of deleted topics, a bounded number at a time. A timer continues until none
 * is left, even if the log refuses a batch. Offsets of a newer topic with the same name stay: each
 * offset has the id of its topic.
 */
public final class DeletedTopics {
  /**
   * The pause before another look at offsets that must stay as they are for an open transaction.
   */
  private static final long TRANSACTION_WAIT_MS = 1_000;

  private DeletedTopics() {}

  /** Finds the topics that were deleted before this node coordinated the groups. */
  public static void look(GroupStep step, ClusterImage image) {
    Set<NamedTopic> known = new HashSet<>(step.state().offsets().topics());
    known.addAll(step.state().pending().topics());
    Set<NamedTopic> gone = new HashSet<>();
    for (NamedTopic topic : known) {
      Uuid now = image.topicIds().get(topic.name());
      if (now == null || isOther(topic.id(), now)) {
        gone.add(topic);
      } else if (!topic.id().equals(now)) {
        step.timer(new GroupTimer.Adopt(topic.name(), now, Features.release(image)), 0);
      }
    }
    forgetLater(step, gone);
    keepNames(step, gone);
  }

  /**
   * Gives the topic's id to offsets that old clients committed without one. Without it they would
   * look like offsets of a later topic with the same name, if the topic is deleted while no node
   * coordinates the group. The new record of an offset would replace that of an open transaction,
   * so such an offset gets its id after the end of the transaction.
   */
  public static void adopt(GroupStep step, GroupTimer.Adopt asked) {
    String name = asked.topic();
    NamedTopic withoutId = new NamedTopic(name, Uuid.ZERO_UUID);
    boolean isLeft = !step.state().pending().of(withoutId).isEmpty();
    for (String group : step.state().offsets().groupsOf(withoutId)) {
      for (Map.Entry<Integer, CommittedOffset> each :
          step.state().offsets().of(group, name).entrySet()) {
        CommittedOffset offset = each.getValue();
        TopicPartition partition = new TopicPartition(name, each.getKey());
        if (!offset.topicId().equals(Uuid.ZERO_UUID)
            || !OffsetRecords.hasTopicId(offset, asked.release())) {
          continue;
        }
        if (step.state().pending().has(group, partition)) {
          isLeft = true;
        } else if (step.isFull()) {
          step.timer(asked, 0);
          return;
        } else {
          step.store(group, partition, offset.of(asked.id()), asked.release());
        }
      }
    }
    if (isLeft) {
      step.timer(asked, TRANSACTION_WAIT_MS);
    }
  }

  /**
   * Whether an offset belongs to another topic than this one. False for an offset without an id.
   */
  public static boolean isOther(Uuid committedFor, Uuid topic) {
    return !committedFor.equals(Uuid.ZERO_UUID) && !committedFor.equals(topic);
  }

  /** Takes notice of topics that were deleted just now. */
  public static void deleted(GroupStep step, Set<NamedTopic> topics) {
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
        step.cancel(new GroupTimer.Adopt(topic.name(), topic.id(), release));
      }
    }
    forgetLater(step, committed);
    keepNames(step, topics);
  }

  /** A consumer that gives up a deleted topic commits by its name, which a new topic may have. */
  private static void keepNames(GroupStep step, Set<NamedTopic> topics) {
    if (topics.isEmpty()) {
      return;
    }
    Set<Uuid> held = held(step.state());
    PMap<Uuid, String> names = step.state().heldNames();
    for (NamedTopic topic : topics) {
      if (held.contains(topic.id())) {
        names = names.plus(topic.id(), topic.name());
      }
    }
    step.keepHeldNames(names);
  }

  /** Forgets the names of topics that no consumer has any more. */
  public static void forgetNames(GroupStep step) {
    PMap<Uuid, String> names = step.state().heldNames();
    if (!names.isEmpty()) {
      Set<Uuid> given = new HashSet<>(names.keySet());
      given.removeAll(held(step.state()));
      step.keepHeldNames(names.minusAll(given));
    }
  }

  /** The ids of all topics that consumers have. */
  private static Set<Uuid> held(GroupsState state) {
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

  private static void forgetLater(GroupStep step, Set<NamedTopic> topics) {
    if (!topics.isEmpty()) {
      step.keepDeleted(step.state().deleted().plusAll(topics));
      step.timer(new GroupTimer.Forget(), 0);
    }
  }

  /** Forgets as much as goes into one batch, and goes on with a timer. */
  public static void forget(GroupStep step) {
    for (NamedTopic topic : step.state().deleted()) {
      for (String group : step.state().offsets().groupsOf(topic)) {
        if (!forget(step, group, topic)) {
          step.timer(new GroupTimer.Forget(), 0);
          return;
        }
      }
      if (!forgetPending(step, topic)) {
        step.timer(new GroupTimer.Forget(), 0);
        return;
      }
      if (step.state().offsets().groupsOf(topic).isEmpty()
          && step.state().pending().of(topic).isEmpty()) {
        step.keepDeleted(step.state().deleted().minus(topic));
      } else {
        step.timerIfNone(new GroupTimer.Forget(), TRANSACTION_WAIT_MS);
      }
    }
  }

  /**
   * Keeps the offsets of open transactions from ever counting. An offset for a newer topic of the
   * same name is written again for that. Returns false if the batch is full.
   */
  private static boolean forgetPending(GroupStep step, NamedTopic topic) {
    for (Place place : step.state().pending().of(topic)) {
      if (isNeeded(step, place)) {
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
              () -> step.forget(place.group(), place.partition()));
    }
    return true;
  }

  /** Returns false if the batch is full. */
  private static boolean forget(GroupStep step, String group, NamedTopic topic) {
    List<GroupEvent.Offset> lost = new ArrayList<>();
    boolean isDone = true;
    for (Map.Entry<Integer, CommittedOffset> each :
        step.state().offsets().of(group, topic.name()).entrySet()) {
      Place place = new Place(group, new TopicPartition(topic.name(), each.getKey()));
      if (each.getValue().topicId().equals(topic.id()) && !isNeeded(step, place)) {
        if (step.isFull()) {
          isDone = false;
          break;
        }
        lost.add(OffsetResets.loss(step.state(), group, place.partition()));
        step.forget(group, place.partition());
      }
    }
    step.history(group).offsetsChanged(GroupTrigger.of(GroupCause.TOPIC_DELETED), lost);
    return isDone;
  }

  /**
   * Whether an open transaction has an offset there for a newer topic of the same name. Any record
   * there would replace that offset, so the offsets of deleted topics stay until the transaction
   * ends.
   */
  private static boolean isNeeded(GroupStep step, Place place) {
    return step.state().pending().topics(place).stream()
        .anyMatch(topic -> !step.state().deleted().contains(topic));
  }
}
