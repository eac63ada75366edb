package io.barnabas.metadata.history;

import io.barnabas.metadata.Cause;
import io.barnabas.reports.events.EventKind;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.function.Function;

/**
 * The rule for when a node counts as flapping, which means failing repeatedly. Findings and metrics
 * share the rule.
 */
public final class Flapping {
  public static final long WINDOW_MS = Duration.ofMinutes(10).toMillis();

  /** A node counts as flapping if it has this many failures within the time window. */
  public static final int FAILURES = 3;

  /**
   * The causes of a fencing that is planned, and so is not a failure. RESTART is one, because a
   * broker that stops while no controller is active is fenced only when it starts again.
   */
  private static final Set<String> PLANNED =
      Set.of(Cause.Type.CONTROLLED_SHUTDOWN.name(), Cause.Type.RESTART.name());

  private Flapping() {}

  /**
   * Returns the events that count as a node's failures: its unplanned fencings, or its crashes if
   * there are at least as many. Crashes matter because a standalone node is never fenced, and
   * neither is a broker that restarts at once.
   *
   * @param events the events of one node within the time window
   * @param kind gives the name of an event's kind
   * @param cause gives the name of an event's cause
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
