package io.barnabas.balancer.moves;

import io.barnabas.metadata.ManagedMove;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Counts the moves that copy, and says whether another may begin. For use by one thread. */
final class MoveSlots {
  /**
   * The size below which a copy counts as small, because it takes less time than the controller's
   * decisions about it.
   */
  private static final long SMALL_BYTES = 8 << 20;

  /** The number of small copies that together use the slot of one large copy. */
  private static final int SMALL_PER_LARGE = 10;

  /**
   * The upper limit on running moves requested by operators, whatever they ask for, so that one
   * decision can undo them all.
   */
  private static final int MAX_REQUESTED = 5_000;

  private final long capacity;
  private final Map<Integer, Integer> taken = new HashMap<>();
  private int requested;

  /**
   * Creates a counter with all slots free.
   *
   * @param perBroker how many of the balancer's own large copies a broker sends or receives at once
   */
  MoveSlots(int perBroker) {
    capacity = (long) perBroker * SMALL_PER_LARGE;
  }

  boolean fits(ManagedMove move, int leader) {
    if (move.isRequested()) {
      return requested < Math.min(move.pace().atOnce(), MAX_REQUESTED);
    }
    return involvedBrokers(move, leader).stream()
        .allMatch(broker -> taken.getOrDefault(broker, 0) + weight(move) <= capacity);
  }

  void occupy(ManagedMove move, int leader) {
    requested += move.isRequested() ? 1 : 0;
    involvedBrokers(move, leader)
        .forEach(broker -> taken.merge(broker, weight(move), Integer::sum));
  }

  private static int weight(ManagedMove move) {
    return move.bytes() < SMALL_BYTES ? 1 : SMALL_PER_LARGE;
  }

  private static List<Integer> involvedBrokers(ManagedMove move, int leader) {
    List<Integer> brokers = new ArrayList<>(move.added());
    if (!brokers.isEmpty()) {
      brokers.add(leader);
    }
    return brokers;
  }
}
