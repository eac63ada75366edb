package io.barnabas.metadata;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.pcollections.PSortedMap;
import org.pcollections.PSortedSet;
import org.pcollections.TreePMap;
import org.pcollections.TreePSet;

/**
 * The balancer's part of the cluster metadata. It has everything that a new active controller needs
 * to continue the balancer's work, and that leaders need to throttle the copying.
 *
 * @param queued the moves that have not begun
 * @param running the moves that have begun; a partition has at most one move, queued or running
 * @param pinned the partitions that an operator has placed. The balancer moves them only to replace
 *     a lost replica, and back. The value is the operator's replicas if such a replacement has
 *     changed them, and otherwise an empty list
 * @param silentVoters the voters that do not respond, by node ID
 * @param stall why the balancer is not doing its remaining work; empty if nothing blocks it
 */
public record BalancerImage(
    PSortedSet<Mark> marks,
    PSortedMap<PartitionId, ManagedMove> queued,
    PSortedMap<PartitionId, ManagedMove> running,
    PSortedMap<PartitionId, List<Integer>> pinned,
    PSortedMap<Integer, Silence> silentVoters,
    Optional<Cause> stall) {
  static final BalancerImage EMPTY =
      new BalancerImage(
          TreePSet.empty(),
          TreePMap.empty(),
          TreePMap.empty(),
          TreePMap.empty(),
          TreePMap.empty(),
          Optional.empty());

  /**
   * Identifies a partition by its topic's ID, so that a recreated topic of the same name has
   * different partitions.
   */
  public record PartitionId(Uuid topicId, int partition) implements Comparable<PartitionId> {
    @Override
    public int compareTo(PartitionId other) {
      int byTopic = topicId.compareTo(other.topicId);
      return byTopic != 0 ? byTopic : Integer.compare(partition, other.partition);
    }
  }

  /**
   * The period since which a voter has not responded. It has ended if the voter is registered with
   * another incarnation ID.
   *
   * @param sinceMs in milliseconds since 1970-01-01 UTC
   */
  public record Silence(Uuid incarnation, long sinceMs) {}

  /**
   * A flag of the balancer on the cluster or on one node, such as "paused" or "in maintenance".
   *
   * @param node the node's ID, or {@link Cause#NO_NODE} for the whole cluster
   */
  public record Mark(Kind kind, int node) implements Comparable<Mark> {
    /**
     * Marks a cluster that was bootstrapped by a release without a balancer. By default the
     * balancer then only proposes moves.
     */
    public static final Mark UPGRADED = new Mark(Kind.UPGRADED, Cause.NO_NODE);

    public static final Mark PAUSED = new Mark(Kind.PAUSED, Cause.NO_NODE);

    private static final Comparator<Mark> ORDER =
        Comparator.comparing(Mark::kind).thenComparingInt(Mark::node);

    /**
     * The kinds of balancer marks. The ordinals are stored, so new kinds must be added at the end.
     */
    public enum Kind {
      UPGRADED,
      /** The balancer is paused, so no move begins. */
      PAUSED,
      /**
       * The node is in maintenance: it leads a partition only if no other replica can, and keeps
       * its replicas and its place among the voters however long it is down.
       */
      MAINTENANCE,
      /**
       * The broker is new, or its replicas were replaced, and the balancer is to move its share of
       * replicas onto it.
       */
      FILLING,
      /**
       * The voter is considered lost. It is being removed from the quorum and replaced by another
       * controller.
       */
      VOTER_LOST,
      /** The controller has been chosen to replace a lost voter. */
      VOTER_CHOSEN,
      /** The controller is to become a voter, in place of an interim voter. */
      VOTER_DUE,
      /**
       * The voter is a temporary one, which is removed once a controller that is due to become a
       * voter has joined.
       */
      VOTER_INTERIM
    }

    @Override
    public int compareTo(Mark other) {
      return ORDER.compare(this, other);
    }
  }

  public boolean has(Mark.Kind kind, int node) {
    return !marks.isEmpty() && marks.contains(new Mark(kind, node));
  }

  /** Returns the IDs of the nodes that have a mark of this kind, in ascending order. */
  public List<Integer> nodesMarked(Mark.Kind kind) {
    return marks.stream().filter(mark -> mark.kind() == kind).map(Mark::node).toList();
  }

  public boolean isPaused() {
    return marks.contains(Mark.PAUSED);
  }

  public boolean hasMoves() {
    return !queued.isEmpty() || !running.isEmpty();
  }

  /** Returns a partition's running or queued move; empty if it has none. */
  public Optional<ManagedMove> move(PartitionId id) {
    return Optional.ofNullable(running.get(id)).or(() -> Optional.ofNullable(queued.get(id)));
  }

  /**
   * Returns the metadata record that sets or clears a mark, or no record if the mark is already in
   * that state.
   */
  public Stream<MetadataRecord> recordsToSetMark(Mark mark, boolean isSet) {
    return marks.contains(mark) == isSet
        ? Stream.empty()
        : Stream.of(new BalancerChange.Marked(mark, isSet).record());
  }

  /**
   * Returns the metadata record that pins a partition to its current replicas or unpins it, or no
   * record if nothing would change.
   */
  public Stream<MetadataRecord> recordsToSetPin(PartitionId id, boolean isPinned) {
    return (isPinned ? List.of().equals(pinned.get(id)) : !pinned.containsKey(id))
        ? Stream.empty()
        : Stream.of(new BalancerChange.Pinned(id, isPinned).record());
  }

  BalancerImage with(BalancerChange change) {
    return switch (change) {
      case BalancerChange.Marked(Mark mark, boolean isSet) ->
          new BalancerImage(
              isSet ? marks.plus(mark) : marks.minus(mark),
              queued,
              running,
              pinned,
              silentVoters,
              stall);
      case BalancerChange.Pinned(PartitionId id, boolean isPinned) ->
          withPins(isPinned ? pinned.plus(id, List.of()) : pinned.minus(id));
      case BalancerChange.Displaced(PartitionId id, List<Integer> replicas) ->
          withPins(pinned.plus(id, replicas));
      case BalancerChange.VoterSilent(int node, Optional<Silence> silence) ->
          new BalancerImage(
              marks, queued, running, pinned, put(silentVoters, node, silence), stall);
      case BalancerChange.Stalled(Optional<Cause> cause) ->
          new BalancerImage(marks, queued, running, pinned, silentVoters, cause);
      case BalancerChange.MoveChanged(PartitionId id, Optional<ManagedMove> move) ->
          new BalancerImage(
              marks,
              put(queued, id, move.filter(each -> !each.isRunning())),
              put(running, id, move.filter(ManagedMove::isRunning)),
              pinned,
              silentVoters,
              stall);
    };
  }

  private BalancerImage withPins(PSortedMap<PartitionId, List<Integer>> pins) {
    return new BalancerImage(marks, queued, running, pins, silentVoters, stall);
  }

  private static <K, V> PSortedMap<K, V> put(PSortedMap<K, V> map, K key, Optional<V> value) {
    return value.isPresent() ? map.plus(key, value.get()) : map.minus(key);
  }

  private Optional<BalancerChange> pin(PartitionId id) {
    return Optional.ofNullable(pinned.get(id))
        .map(replicas ->
            replicas.isEmpty()
                ? new BalancerChange.Pinned(id, true)
                : new BalancerChange.Displaced(id, replicas));
  }

  private Optional<BalancerChange> silence(int node) {
    return Optional.ofNullable(silentVoters.get(node))
        .map(silence -> new BalancerChange.VoterSilent(node, Optional.of(silence)));
  }

  /**
   * Returns the change that a snapshot would contain for the mark, pin, move or other item that the
   * given change affects; empty if the item does not exist.
   */
  Optional<BalancerChange> currentStateOf(BalancerChange about) {
    return switch (about) {
      case BalancerChange.Marked(Mark mark, _) ->
          Optional.of(mark).filter(marks::contains).map(_ -> new BalancerChange.Marked(mark, true));
      case BalancerChange.Pinned(PartitionId id, _) -> pin(id);
      case BalancerChange.Displaced(PartitionId id, _) -> pin(id);
      case BalancerChange.VoterSilent(int node, _) -> silence(node);
      case BalancerChange.Stalled _ -> stall.map(_ -> new BalancerChange.Stalled(stall));
      case BalancerChange.MoveChanged(PartitionId id, _) ->
          move(id).map(move -> new BalancerChange.MoveChanged(id, Optional.of(move)));
    };
  }

  /** Returns the changes that remove all pins and moves of a topic. */
  List<BalancerChange> changesToRemoveTopic(Uuid topicId) {
    PartitionId first = new PartitionId(topicId, 0);
    PartitionId last = new PartitionId(topicId, Integer.MAX_VALUE);
    List<BalancerChange> changes = new ArrayList<>();
    pinned
        .subMap(first, last)
        .keySet()
        .forEach(id -> changes.add(new BalancerChange.Pinned(id, false)));
    for (var moves : List.of(queued, running)) {
      moves.subMap(first, last).keySet().forEach(id -> changes.add(BalancerChange.moveRemoved(id)));
    }
    return changes;
  }

  /** Returns the changes that rebuild this image from an empty one, always in the same order. */
  List<BalancerChange> changes() {
    List<BalancerChange> changes = new ArrayList<>();
    marks.forEach(mark -> changes.add(new BalancerChange.Marked(mark, true)));
    pinned.keySet().forEach(id -> pin(id).ifPresent(changes::add));
    silentVoters.keySet().forEach(node -> silence(node).ifPresent(changes::add));
    for (var moves : List.of(queued, running)) {
      moves.forEach(
          (id, move) -> changes.add(new BalancerChange.MoveChanged(id, Optional.of(move))));
    }
    stall.ifPresent(_ -> changes.add(new BalancerChange.Stalled(stall)));
    return changes;
  }
}
