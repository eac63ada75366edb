package io.barnabas.metadata.history;

import io.barnabas.metadata.Cause;
import io.barnabas.metadata.Causes;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.MetadataRecord;
import io.barnabas.metadata.PartitionImage;
import io.barnabas.metadata.history.Transition.State;
import io.barnabas.reports.events.EventKind;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Consumer;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.Uuid;

/**
 * Derives the events of partitions from the records of one metadata log entry. For a single use by
 * one thread.
 */
final class PartitionEvents {
  private final ClusterImage image;
  private final long timeMs;
  private final Consumer<ClusterEvent> events;
  private final Map<Uuid, String> createdTopics = new HashMap<>();

  /** The newest state of each partition that earlier records of the same entry have changed. */
  private final Map<TopicIdPartition, PartitionImage> changed = new HashMap<>();

  PartitionEvents(ClusterImage image, long timeMs, Consumer<ClusterEvent> events) {
    this.image = image;
    this.timeMs = timeMs;
    this.events = events;
  }

  void emitEventsFor(MetadataRecord.TopicCreated record) {
    createdTopics.put(record.id(), record.name());
  }

  void emitEventsFor(MetadataRecord.PartitionAdded record) {
    TopicIdPartition id = id(record.topicId(), record.partition());
    PartitionImage state = record.state();
    changed.put(id, state);
    Emitter emitter =
        new Emitter(id, state, new Transition(State.NOT_CREATED, State.of(state), false));
    Cause created = Cause.of(Cause.Type.CREATED);
    emitter.emit(EventKind.PARTITION_CREATED, state.leader(), created);
    emitter.emitAddedReplicas(created);
  }

  void emitEventsFor(MetadataRecord.PartitionChanged record) {
    TopicIdPartition id = id(record.topicId(), record.partition());
    change(id, currentState(id), record.state(), record.causes());
  }

  void emitEventsFor(MetadataRecord.LeadersChanged record) {
    for (MetadataRecord.LeaderAndIsr each : record.partitions()) {
      TopicIdPartition id = id(record.topicId(), each.partition());
      PartitionImage before = currentState(id);
      change(id, before, before.withLeaderAndIsr(each), record.causes());
    }
  }

  private TopicIdPartition id(Uuid topicId, int partition) {
    String created = createdTopics.get(topicId);
    return new TopicIdPartition(
        topicId,
        partition,
        created != null ? created : image.topicById(topicId).orElseThrow().name());
  }

  private PartitionImage currentState(TopicIdPartition id) {
    PartitionImage found = changed.get(id);
    return found != null ? found : image.partition(id.topicId(), id.partition()).orElseThrow();
  }

  private void change(
      TopicIdPartition id, PartitionImage before, PartitionImage after, Causes causes) {
    changed.put(id, after);
    Emitter emitter =
        new Emitter(
            id,
            after,
            new Transition(State.of(before), State.of(after), isUnclean(before, after, causes)));
    if (!before.replicas().equals(after.replicas())
        || before.isReassigning() != after.isReassigning()) {
      emitter.emit(EventKind.REPLICAS_CHANGED, Cause.NO_NODE, causes.general());
      emitter.emitAddedReplicas(causes.general());
    }
    for (int replica : after.isr()) {
      if (!before.isr().contains(replica)) {
        emitter.emit(EventKind.ISR_EXPANDED, replica, causes.causeForReplica(replica));
      }
    }
    if (before.leader() != after.leader()) {
      emitter.emit(
          EventKind.LEADER_CHANGED, after.leader(), causes.causeForReplica(before.leader()));
    }
    for (int replica : before.isr()) {
      if (!after.isr().contains(replica)) {
        emitter.emit(EventKind.ISR_SHRANK, replica, causes.causeForReplica(replica));
      }
    }
  }

  private static boolean isUnclean(PartitionImage before, PartitionImage after, Causes causes) {
    int leader = after.leader();
    if (after.acceptsLossOf(before)) {
      return true;
    } else if (leader == PartitionImage.NO_LEADER || leader == before.leader()) {
      return false;
    } else if (before.isInIsrOrElr(leader)) {
      return before.trust().mayHaveOlderFiles();
    }
    // A follower may become the leader in the same change that adds it to the ISR. Only the cause
    // distinguishes that from an unclean election.
    return switch (causes.causeForReplica(leader).type()) {
      case FOLLOWER_CAUGHT_UP, LOGS_COMPARED -> false;
      case UNRECORDED -> before.leader() == PartitionImage.NO_LEADER;
      default -> true;
    };
  }

  /** Emits the events of one partition's change. */
  private final class Emitter {
    private final TopicIdPartition id;
    private final int leaderEpoch;
    private final Transition transition;

    Emitter(TopicIdPartition id, PartitionImage after, Transition transition) {
      this.id = id;
      this.leaderEpoch = after.leaderEpoch();
      this.transition = transition;
    }

    void emit(EventKind kind, int node, Cause cause) {
      events.accept(
          new ClusterEvent.OfPartition(timeMs, kind, node, cause, id, leaderEpoch, transition));
    }

    void emitAddedReplicas(Cause cause) {
      for (int replica : transition.after().replicas()) {
        if (!transition.before().replicas().contains(replica)
            && !transition.after().isr().contains(replica)) {
          emit(EventKind.REPLICA_ADDED, replica, cause);
        }
      }
    }
  }
}
