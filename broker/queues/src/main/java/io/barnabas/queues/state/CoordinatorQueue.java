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
 * The queue of calls for the share coordinator on one broker. A call is sent at once unless many
 * requests are in flight. Queued calls with the same API and group then share a request, and the
 * groups take turns. Not thread-safe.
 */
final class CoordinatorQueue {
  /**
   * The limit for requests in flight to one broker, which stops reading from a connection that has
   * this many pending responses.
   */
  static final int MAX_IN_FLIGHT = 32;

  /**
   * The limit for calls in one request, so that the response fits a connection's size limit even if
   * each call reads the largest possible state.
   */
  private static final int MAX_CALLS_PER_REQUEST = 100;

  /** No further call is added to a request once it has this many state ranges. */
  private static final int MAX_RANGES_PER_REQUEST = 2_000;

  /** The calls that were sent to a broker in one request. */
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

  /**
   * Removes the calls for the next request from the queue and counts the request as in flight.
   * Returns empty if no call waits or too many requests are in flight.
   */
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

  void onRequestCompleted(Batch batch) {
    inFlight.remove(batch);
  }

  /**
   * Drops queued calls that have finished or moved to another broker, and stops counting requests
   * sent before the given time as in flight. Those may never complete if the local coordinator's
   * disk hangs.
   */
  void dropStale(long sentBeforeNanos) {
    inFlight.removeIf(batch -> batch.sentNanos() - sentBeforeNanos < 0);
    OptionalInt own = OptionalInt.of(broker);
    waiting.values().forEach(calls -> calls.removeIf(call -> !call.isRoutedTo(own)));
    waiting.values().removeIf(Deque::isEmpty);
  }
}
