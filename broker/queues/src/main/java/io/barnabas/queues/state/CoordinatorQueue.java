package io.barnabas.queues.state;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.SequencedMap;
import org.apache.kafka.common.protocol.ApiKeys;

/**
 * The calls for one broker. A call leaves at once, unless many requests are in flight. Then calls
 * with the same API and group share a request, and the groups take turns. Not thread-safe.
 */
final class CoordinatorQueue {
  /** A broker reads no further requests from a connection with so many pending responses. */
  static final int MAX_IN_FLIGHT = 32;

  /** Even if they all read the largest state, the response is within a connection's limit. */
  private static final int MAX_CALLS_PER_REQUEST = 100;

  /** The last call of a request may exceed this. */
  private static final int MAX_RANGES_PER_REQUEST = 2_000;

  /** The calls of one request. */
  record Batch(int broker, List<StateCall> calls, long sentNanos) {}

  private record Kind(ApiKeys api, String group) {}

  private final int broker;
  private final SequencedMap<Kind, Deque<StateCall>> waiting = new LinkedHashMap<>();
  private final Deque<Batch> inFlight = new ArrayDeque<>();

  CoordinatorQueue(int broker) {
    this.broker = broker;
  }

  void add(StateCall call) {
    waiting
        .computeIfAbsent(new Kind(call.api(), call.key.group()), _ -> new ArrayDeque<>())
        .add(call);
  }

  /** The next request to send. It is in flight from now on. */
  Optional<Batch> next(long nowNanos) {
    if (waiting.isEmpty() || inFlight.size() >= MAX_IN_FLIGHT) {
      return Optional.empty();
    }
    var first = waiting.pollFirstEntry();
    Deque<StateCall> left = first.getValue();
    List<StateCall> calls = new ArrayList<>();
    int ranges = 0;
    while (!left.isEmpty()
        && calls.size() < MAX_CALLS_PER_REQUEST
        && ranges < MAX_RANGES_PER_REQUEST) {
      calls.add(left.remove());
      ranges += calls.getLast().ranges();
    }
    if (!left.isEmpty()) {
      waiting.put(first.getKey(), left);
    }
    inFlight.add(new Batch(broker, calls, nowNanos));
    return Optional.of(inFlight.getLast());
  }

  void ended(Batch batch) {
    inFlight.remove(batch);
  }

  /**
   * Drops the calls that have ended or gone to another broker, and stops counting old requests:
   * this node's own coordinator does not respond while its disk hangs.
   */
  void dropStale(long sentBeforeNanos) {
    inFlight.removeIf(batch -> batch.sentNanos() - sentBeforeNanos < 0);
    OptionalInt own = OptionalInt.of(broker);
    waiting.values().forEach(calls -> calls.removeIf(call -> !call.isRoutedTo(own)));
    waiting.values().removeIf(Deque::isEmpty);
  }
}
