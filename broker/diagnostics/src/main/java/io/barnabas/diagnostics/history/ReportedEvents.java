package io.barnabas.diagnostics.history;

import io.barnabas.metadata.Cause;
import io.barnabas.metadata.history.ClusterEvent;
import io.barnabas.metadata.history.EventText;
import io.barnabas.metadata.history.StoredEvent;
import io.barnabas.metadata.history.Transition;
import io.barnabas.reports.events.Event;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.TreeMap;

/** Translates the history's events to those of reports. */
final class ReportedEvents {
  private ReportedEvents() {}

  static Event of(StoredEvent stored) {
    ClusterEvent event = stored.event();
    Optional<ClusterEvent.OfPartition> ofPartition =
        event instanceof ClusterEvent.OfPartition each ? Optional.of(each) : Optional.empty();
    return new Event(
        stored.sequence(),
        event.timeMs(),
        event.kind(),
        event.cause().type().name(),
        event.cause().inWords(),
        EventText.of(event),
        number(event.node()),
        number(event.cause().node()),
        ofPartition.map(each -> each.partition().topic()),
        number(ofPartition.map(each -> each.partition().partition()).orElse(-1)),
        Optional.empty(),
        ofPartition.map(ReportedEvents::change),
        details(event.cause()));
  }

  private static OptionalInt number(int value) {
    return value < 0 ? OptionalInt.empty() : OptionalInt.of(value);
  }

  private static Event.Change change(ClusterEvent.OfPartition event) {
    Transition transition = event.transition();
    return new Event.Change(
        transition.before().leader(),
        transition.after().leader(),
        event.leaderEpoch(),
        transition.before().isr(),
        transition.after().isr(),
        transition.before().replicas(),
        transition.after().replicas(),
        transition.eligible(),
        transition.after().elr(),
        transition.unclean());
  }

  private static Map<String, String> details(Cause cause) {
    Map<String, String> details = new TreeMap<>();
    if (cause.durationMs() > 0) {
      details.put("durationMs", Integer.toString(cause.durationMs()));
    }
    if (cause.lagOffsets() > 0) {
      details.put("lagOffsets", Integer.toString(cause.lagOffsets()));
    }
    return details;
  }
}
