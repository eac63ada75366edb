package io.barnabas.metadata.history;

import io.barnabas.metadata.Cause;
import io.barnabas.reports.events.EventKind;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.function.Function;

/** When a node counts as failing again and again. Findings and metrics share the rule. */
public final class Flapping {
  public static final long WINDOW_MS = Duration.ofMinutes(10).toMillis();

  /** So many failures within the window. */
  public static final int FAILURES = 3;

  /** A broker that stops while no controller is active is fenced only by its next start. */
  private static final Set<String> PLANNED =
      Set.of(Cause.Type.CONTROLLED_SHUTDOWN.name(), Cause.Type.RESTART.name());

  private Flapping() {}

  /**
   * A node's unplanned fencings, or its crashes if those are no fewer. A standalone node is never
   * fenced, and neither is a broker that is back at once.
   *
   * @param events of one node within the window
   * @param kind gives the name of an event's kind
   * @param cause gives the name of its cause
   */
  public static <E> List<E> failures(
      List<E> events, Function<E, String> kind, Function<E, String> cause) {
    List<E> fencings =
        events.stream()
            .filter(it -> kind.apply(it).equals(EventKind.BROKER_FENCED.name()))
            .filter(it -> !PLANNED.contains(cause.apply(it)))
            .toList();
    List<E> crashes =
        events.stream()
            .filter(it -> kind.apply(it).equals(EventKind.BROKER_REGISTERED.name()))
            .filter(it -> cause.apply(it).equals(Cause.Type.CRASH.name()))
            .toList();
    return crashes.size() >= fencings.size() ? crashes : fencings;
  }
}
