package io.barnabas.admin.apply;

import java.util.List;
import java.util.function.IntConsumer;
import java.util.function.Supplier;

/**
 * Changes of one kind that one request makes.
 *
 * @param request sends the request. Its result waits for the change at an index, and throws that
 *     change's failure
 */
record Step(List<? extends Planned<?>> planned, Supplier<IntConsumer> request) {
  /**
   * A change and its part of a request.
   *
   * @param identity stands for the change in the plan's ID. It must not depend on the permissions
   *     of the caller, because a reader previews what a writer applies
   */
  record Planned<T>(Change change, String identity, T item) {
    /** A change that its details identify, together with a basis such as the ID of its topic. */
    static <T> Planned<T> of(Change change, Object basis, T item) {
      return new Planned<>(change, String.join("\0", change.details()) + "\0" + basis, item);
    }
  }

  List<Change> changes() {
    return planned.stream().map(Planned::change).toList();
  }

  Change.Action action() {
    return planned.getFirst().change().action();
  }

  /** Deleted subjects and versions can refer to each other, so they keep their planned order. */
  Change.Action rank() {
    return action() == Change.Action.DELETE_VERSIONS ? Change.Action.DELETE_SUBJECT : action();
  }
}
