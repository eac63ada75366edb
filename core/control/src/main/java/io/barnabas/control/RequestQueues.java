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
 * The requests that wait for a decision, with a bounded queue for each kind. Members of the cluster
 * come before clients. After a batch of members alone, the next batch begins with one client. Not
 * thread-safe.
 */
final class RequestQueues {
  /** Further requests of a kind are refused while this many are pending. */
  static final int MOST = 1_000;

  /** The most clients' requests in one batch, so that no member waits for more than these. */
  static final int MOST_CLIENTS_AT_ONCE = 100;

  private final Map<ControllerRequest.Kind, Deque<ControllerRequest<?>>> lanes =
      new EnumMap<>(ControllerRequest.Kind.class);
  private boolean clientFirst;

  RequestQueues() {
    for (ControllerRequest.Kind kind : ControllerRequest.Kind.values()) {
      lanes.put(kind, new ArrayDeque<>());
    }
  }

  private Deque<ControllerRequest<?>> lane(ControllerRequest.Kind kind) {
    return lanes.getOrDefault(kind, new ArrayDeque<>());
  }

  boolean isEmpty() {
    return lanes.values().stream().allMatch(Deque::isEmpty);
  }

  int count(ControllerRequest.Kind kind) {
    return lane(kind).size();
  }

  void add(ControllerRequest<?> request) {
    lane(request.kind()).add(request);
  }

  /** The requests for the next batch, in order. They stay in the queues until {@link #remove}. */
  List<ControllerRequest<?>> next() {
    Deque<ControllerRequest<?>> members = lane(ControllerRequest.Kind.MEMBER);
    Deque<ControllerRequest<?>> clients = lane(ControllerRequest.Kind.CLIENT);
    int first = clientFirst ? Math.min(1, clients.size()) : 0;
    List<ControllerRequest<?>> next = new ArrayList<>();
    clients.stream().limit(first).forEach(next::add);
    next.addAll(members);
    clients.stream().limit(MOST_CLIENTS_AT_ONCE).skip(first).forEach(next::add);
    return next;
  }

  /** Removes requests from the queues: the first ones of {@link #next}. */
  void remove(List<ControllerRequest<?>> decided) {
    decided.forEach(request -> lane(request.kind()).remove());
    boolean passedOver =
        decided.stream().allMatch(each -> each.kind() == ControllerRequest.Kind.MEMBER);
    clientFirst = passedOver && count(ControllerRequest.Kind.CLIENT) > 0;
  }

  /** Puts requests back before all others of their kind. */
  void putBack(List<ControllerRequest<?>> requests) {
    requests.reversed().forEach(request -> lane(request.kind()).addFirst(request));
  }

  /** Removes and returns the matching requests. */
  List<ControllerRequest<?>> take(Predicate<ControllerRequest<?>> which) {
    List<ControllerRequest<?>> taken = new ArrayList<>();
    lanes.values().forEach(lane -> lane.stream().filter(which).forEach(taken::add));
    lanes.values().forEach(lane -> lane.removeIf(which));
    return taken;
  }

  Stream<ControllerRequest<?>> all() {
    return lanes.values().stream().flatMap(Deque::stream);
  }
}
