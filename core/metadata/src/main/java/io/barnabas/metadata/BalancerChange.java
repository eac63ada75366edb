package io.barnabas.metadata;

import io.barnabas.metadata.BalancerImage.Mark;
import io.barnabas.metadata.BalancerImage.PartitionId;
import io.barnabas.metadata.BalancerImage.Silence;
import java.util.List;
import java.util.Optional;

/** A change of the {@link BalancerImage}. Written from {@link ReleaseLevels#BALANCER} on. */
public sealed interface BalancerChange {
  /** A mark is set or cleared. */
  record Marked(Mark mark, boolean isSet) implements BalancerChange {}

  /** A partition is pinned to the replicas that it has or is getting, or it is released. */
  record Pinned(PartitionId id, boolean isPinned) implements BalancerChange {}

  /** Healing takes a pinned partition away from these replicas, to which it is to return. */
  record Displaced(PartitionId id, List<Integer> replicas) implements BalancerChange {
    public Displaced {
      replicas = List.copyOf(replicas);
    }
  }

  /** A voter has fallen silent, or is silent no longer if empty. */
  record VoterSilent(int node, Optional<Silence> silence) implements BalancerChange {}

  /** A partition has this move from now on, or none if empty. */
  record MoveChanged(PartitionId id, Optional<ManagedMove> move) implements BalancerChange {}

  /** The balancer holds still for this cause, or no longer does if empty. */
  record Stalled(Optional<Cause> cause) implements BalancerChange {}

  /** A partition's move has ended, or will not begin. */
  static BalancerChange dropped(PartitionId id) {
    return new MoveChanged(id, Optional.empty());
  }

  default MetadataRecord record() {
    return new MetadataRecord.BalancerChanged(this);
  }

  /** Whether only nodes of {@link ReleaseLevels#BALANCER_MEMORY} can read it. */
  default boolean needsMemory() {
    return switch (this) {
      case Displaced _, VoterSilent _ -> true;
      case Marked(Mark mark, _) ->
          mark.kind() == Mark.Kind.VOTER_DUE || mark.kind() == Mark.Kind.VOTER_INTERIM;
      case MoveChanged(_, Optional<ManagedMove> move) ->
          move.filter(ManagedMove::isReturn).isPresent();
      case Pinned _, Stalled _ -> false;
    };
  }

  /** Writes the fields, after a number for the type. These numbers are never reused. */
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
   * Reads what {@link #write} wrote.
   *
   * @throws IllegalArgumentException if this release does not know the type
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
