package io.barnabas.control;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The requests that wait for the controller's decision, in one bounded queue for cluster nodes and
 * one for clients. Requests of nodes come first. So that clients do not starve, a batch without
 * clients is followed by one that begins with a client's request. Not thread-safe.
 */
final class RequestQueues {
  /**
   * The maximum number of pending requests of each kind (node or client). Further requests are
   * refused.
   */
  static final int MAX_PENDING = 1_000;

  /**
   * The maximum number of client requests in one batch, which bounds how long a node's request
   * waits behind clients.
   */
  static final int MAX_CLIENT_REQUESTS_PER_BATCH = 100;

  private final Map<ControllerRequest.Kind, Deque<ControllerRequest<?>>> lanes =
      new EnumMap<>(ControllerRequest.Kind.class);
  private boolean clientFirst;

  RequestQueues() {
    for (ControllerRequest.Kind kind : ControllerRequest.Kind.values()) {
      lanes.put(kind, new ArrayDeque<>());
    }
  }

  private Deque<ControllerRequest<?>> queueFor(ControllerRequest.Kind kind) {
    return lanes.getOrDefault(kind, new ArrayDeque<>());
  }

  boolean isEmpty() {
    return lanes.values().stream().allMatch(Deque::isEmpty);
  }

  int count(ControllerRequest.Kind kind) {
    return queueFor(kind).size();
  }

  void add(ControllerRequest<?> request) {
    queueFor(request.kind()).add(request);
  }

  /**
   * Returns the requests for the next batch, in order. They stay in the queues until {@link
   * #remove} is called.
   */
  List<ControllerRequest<?>> peekNextBatch() {
    Deque<ControllerRequest<?>> members = queueFor(ControllerRequest.Kind.MEMBER);
    Deque<ControllerRequest<?>> clients = queueFor(ControllerRequest.Kind.CLIENT);
    int first = clientFirst ? Math.min(1, clients.size()) : 0;
    List<ControllerRequest<?>> next = new ArrayList<>();
    clients.stream().limit(first).forEach(next::add);
    next.addAll(members);
    clients.stream().limit(MAX_CLIENT_REQUESTS_PER_BATCH).skip(first).forEach(next::add);
    return next;
  }

  /**
   * Removes decided requests from the queues. They must be a prefix of the list that {@link
   * #peekNextBatch} returned.
   */
  void remove(List<ControllerRequest<?>> decided) {
    decided.forEach(request -> queueFor(request.kind()).remove());
    boolean passedOver =
        decided.stream().allMatch(each -> each.kind() == ControllerRequest.Kind.MEMBER);
    clientFirst = passedOver && count(ControllerRequest.Kind.CLIENT) > 0;
  }

  /** Puts requests back at the front of their queues, in the given order. */
  void putBack(List<ControllerRequest<?>> requests) {
    requests.reversed().forEach(request -> queueFor(request.kind()).addFirst(request));
  }

  /** Removes and returns the matching requests. */
  List<ControllerRequest<?>> removeMatching(Predicate<ControllerRequest<?>> which) {
    List<ControllerRequest<?>> taken = new ArrayList<>();
    lanes.values().forEach(lane -> lane.stream().filter(which).forEach(taken::add));
    lanes.values().forEach(lane -> lane.removeIf(which));
    return taken;
  }

  Stream<ControllerRequest<?>> all() {
    return lanes.values().stream().flatMap(Deque::stream);
  }
}
