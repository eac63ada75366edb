package io.barnabas.diagnostics.history;

import io.barnabas.metadata.Features;
import io.barnabas.metadata.ReleaseLevels;
import io.barnabas.metadata.history.ClusterEvent;
import io.barnabas.metadata.history.ClusterHistory;
import io.barnabas.metadata.history.StoredEvent;
import io.barnabas.metadata.history.Transition;
import io.barnabas.net.Access;
import io.barnabas.reports.Query;
import io.barnabas.reports.events.Event;
import io.barnabas.reports.events.EventsQuery;
import io.barnabas.reports.events.EventsReport;
import io.barnabas.reports.json.Json;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.resource.Resource;
import org.apache.kafka.common.resource.ResourceType;

/** The events that one query selects from a history, and that its caller may see. */
record EventSelection(ClusterHistory history, EventsQuery query, Access access) {
  /**
   * The maximum JSON size of a report's list of events, which leaves space for the report's other
   * fields.
   */
  static final int MAX_EVENTS_BYTES = Query.MAX_REPORT_BYTES - 1_024;

  private static final String UNAVAILABLE =
      ("The cluster keeps no history of partitions and nodes until it is at %1$s %2$s. Until then"
              + " the active controller logs each change with its cause. When no node needs to be"
              + " rolled back, run: barnabas cluster features upgrade %1$s=%2$s")
          .formatted(Features.RELEASE, ReleaseLevels.HISTORY);

  EventsReport report() {
    if (query.limit() < 1 || query.limit() > EventsQuery.MAX_LIMIT) {
      throw new InvalidRequestException(
          "The limit must be from 1 to %s events.".formatted(EventsQuery.MAX_LIMIT));
    }
    boolean follows = query.after().isPresent();
    boolean hasNews = history.lastSequence() > after();
    List<StoredEvent> found = hasNews ? firstMatchingEvents(follows) : List.of();
    List<Event> events =
        Json.prefixThatFits(
            found.stream().limit(query.limit()).map(ReportedEvents::of).toList(), MAX_EVENTS_BYTES);
    boolean more = events.size() < found.size();
    return new EventsReport(
        follows ? events : events.reversed(),
        follows && more ? events.getLast().sequence() : Math.max(after(), history.lastSequence()),
        more,
        follows && hasNews && isAnyDropped(),
        history.beganMs(),
        history.beganMs().isPresent() ? Optional.empty() : Optional.of(UNAVAILABLE));
  }

  private long after() {
    return Math.max(0, query.after().orElse(0));
  }

  /**
   * Returns the oldest matching events in ascending order, or the newest in descending order. The
   * list has up to one event more than the query's limit, which shows whether there are more.
   */
  private List<StoredEvent> firstMatchingEvents(boolean oldest) {
    Comparator<StoredEvent> bySequence = Comparator.comparingLong(StoredEvent::sequence);
    Comparator<StoredEvent> order = oldest ? bySequence : bySequence.reversed();
    TreeSet<StoredEvent> nearest = new TreeSet<>(order);
    visibleEvents()
        .forEach(each -> {
          boolean isFull = nearest.size() > query.limit();
          if ((!isFull || order.compare(each, nearest.last()) < 0) && matches(each)) {
            nearest.add(each);
            if (isFull) {
              nearest.removeLast();
            }
          }
        });
    return List.copyOf(nearest);
  }

  private Stream<StoredEvent> visibleEvents() {
    boolean withNodes =
        query.topic().isEmpty()
            && query.partition().isEmpty()
            && access.allowsInListing(
                AclOperation.DESCRIBE, ResourceType.CLUSTER, Resource.CLUSTER_NAME);
    return Stream.concat(
        withNodes ? history.nodeEvents() : Stream.empty(),
        history.partitionEvents(
            topic ->
                query.topic().orElse(topic).equals(topic)
                    && access.allowsInListing(AclOperation.DESCRIBE, ResourceType.TOPIC, topic),
            query.partition()));
  }

  private boolean matches(StoredEvent stored) {
    boolean needsBody =
        query.node().isPresent() || query.sinceMs().isPresent() || query.untilMs().isPresent();
    return stored.sequence() > after()
        && (stored.isCurrent() || !query.currentOnly())
        && (query.kinds().isEmpty() || query.kinds().contains(stored.kind()))
        && (!needsBody || matches(stored.event()));
  }

  private boolean matches(ClusterEvent event) {
    return event.timeMs() >= query.sinceMs().orElse(Long.MIN_VALUE)
        && event.timeMs() < query.untilMs().orElse(Long.MAX_VALUE)
        && query.node().stream().allMatch(node -> concerns(event, node));
  }

  private static boolean concerns(ClusterEvent event, int node) {
    if (event.node() == node || event.cause().node() == node) {
      return node >= 0;
    }
    if (!(event instanceof ClusterEvent.OfPartition each)) {
      return false;
    }
    Transition.State before = each.transition().before();
    Transition.State after = each.transition().after();
    return switch (event.kind()) {
      case LEADER_CHANGED -> node >= 0 && before.leader() == node;
      case REPLICAS_CHANGED -> before.replicas().contains(node) != after.replicas().contains(node);
      default -> false;
    };
  }

  /**
   * Returns whether the history has dropped any event after the query's starting sequence number.
   * Sequence numbers are consecutive, so a gap means a dropped event.
   */
  private boolean isAnyDropped() {
    long kept =
        Stream.concat(history.nodeEvents(), history.partitionEvents(_ -> true, OptionalInt.empty()))
            .filter(each -> each.sequence() > after())
            .count();
    return kept < history.lastSequence() - after();
  }
}
