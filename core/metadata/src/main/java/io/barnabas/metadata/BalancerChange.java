package io.barnabas.metadata;

import io.barnabas.metadata.BalancerImage.Mark;
import io.barnabas.metadata.BalancerImage.PartitionId;
import io.barnabas.metadata.BalancerImage.Silence;
import java.util.List;
import java.util.Optional;

/**
 * A change of the balancer's part of the cluster metadata, the {@link BalancerImage}. Written from
 * feature level {@link ReleaseLevels#BALANCER} on.
 */
public sealed interface BalancerChange {
  /** Sets or clears a balancer mark, such as "paused" or "in maintenance". */
  record Marked(Mark mark, boolean isSet) implements BalancerChange {}

  /**
   * Pins a partition to the replicas that it has or is getting, so that the balancer leaves it
   * there, or unpins it.
   */
  record Pinned(PartitionId id, boolean isPinned) implements BalancerChange {}

  /**
   * Records the replicas to which a pinned partition must return after the balancer has moved it to
   * replace a lost replica.
   */
  record Displaced(PartitionId id, List<Integer> replicas) implements BalancerChange {
    public Displaced {
      replicas = List.copyOf(replicas);
    }
  }

  /**
   * Records since when a voter has not responded. An empty value records that it responds again.
   */
  record VoterSilent(int node, Optional<Silence> silence) implements BalancerChange {}

  /** Sets a partition's queued or running move. An empty value removes the move. */
  record MoveChanged(PartitionId id, Optional<ManagedMove> move) implements BalancerChange {}

  /**
   * Records the cause that keeps the balancer from starting moves. An empty value ends the stall.
   */
  record Stalled(Optional<Cause> cause) implements BalancerChange {}

  /**
   * Returns the change that removes a partition's move, because the move has ended or will not
   * begin.
   */
  static BalancerChange moveRemoved(PartitionId id) {
    return new MoveChanged(id, Optional.empty());
  }

  default MetadataRecord record() {
    return new MetadataRecord.BalancerChanged(this);
  }

  /**
   * Returns whether this change may be written only from feature level {@link
   * ReleaseLevels#BALANCER_MEMORY} on, because older nodes cannot read it.
   */
  default boolean needsBalancerMemoryLevel() {
    return switch (this) {
      case Displaced _, VoterSilent _ -> true;
      case Marked(Mark mark, _) ->
          mark.kind() == Mark.Kind.VOTER_DUE || mark.kind() == Mark.Kind.VOTER_INTERIM;
      case MoveChanged(_, Optional<ManagedMove> move) ->
          move.filter(ManagedMove::isReturnToPin).isPresent();
      case Pinned _, Stalled _ -> false;
    };
  }

  /**
   * Serializes this change as a type number followed by its fields. Type numbers are never reused.
   */
  @SuppressWarnings("EnumOrdinal") // A test pins the ordinals.
  default void write(RecordOutput out) {
    switch (this) {
      case Marked(Mark mark, boolean isSet) -> {
        out.count(0);
        out.count(mark.kind().ordinal());
        out.int32(mark.node());
        out.bool(isSet);
      }
      case Pinned(PartitionId id, boolean isPinned) -> {
        out.count(1);
        out.uuid(id.topicId());
        out.count(id.partition());
        out.bool(isPinned);
      }
      case MoveChanged(PartitionId id, Optional<ManagedMove> move) -> {
        out.count(2);
        out.uuid(id.topicId());
        out.count(id.partition());
        out.optional(move, (each, there) -> there.write(each));
      }
      case Stalled(Optional<Cause> cause) -> {
        out.count(3);
        out.optional(cause, (each, there) -> there.write(each));
      }
      case Displaced(PartitionId id, List<Integer> replicas) -> {
        out.count(4);
        out.uuid(id.topicId());
        out.count(id.partition());
        out.list(replicas, RecordOutput::count);
      }
      case VoterSilent(int node, Optional<Silence> silence) -> {
        out.count(5);
        out.count(node);
        out.optional(
            silence,
            (each, there) -> {
              each.uuid(there.incarnation());
              each.int64(there.sinceMs());
            });
      }
    }
  }

  /**
   * Deserializes a balancer change that {@link #write} wrote.
   *
   * @throws IllegalArgumentException if this release does not know its type
   */
  static BalancerChange read(RecordInput in) {
    int type = in.count();
    return switch (type) {
      case 0 ->
          new Marked(new Mark(in.constant(List.of(Mark.Kind.values())), in.int32()), in.bool());
      case 1 -> new Pinned(new PartitionId(in.uuid(), in.count()), in.bool());
      case 2 ->
          new MoveChanged(new PartitionId(in.uuid(), in.count()), in.optional(ManagedMove::read));
      case 3 -> new Stalled(in.optional(Cause::read));
      case 4 -> new Displaced(new PartitionId(in.uuid(), in.count()), in.list(RecordInput::count));
      case 5 -> new VoterSilent(in.count(), in.optional(it -> new Silence(it.uuid(), it.int64())));
      default -> throw new IllegalArgumentException("A change of the balancer of type " + type);
    };
  }
}
