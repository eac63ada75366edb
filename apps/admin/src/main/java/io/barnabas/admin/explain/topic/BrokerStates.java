package io.barnabas.admin.explain.topic;

import io.barnabas.admin.client.MissingNode;
import io.barnabas.admin.client.Reports;
import io.barnabas.admin.cluster.ClusterAdvice;
import io.barnabas.admin.events.ClusterHistory;
import io.barnabas.admin.explain.Finding;
import io.barnabas.admin.explain.ShellCommand;
import io.barnabas.admin.explain.Step;
import io.barnabas.admin.explain.TopicCause;
import io.barnabas.admin.explain.Unknown;
import io.barnabas.metadata.Cause;
import io.barnabas.reports.events.Event;
import io.barnabas.reports.events.EventKind;
import io.barnabas.reports.events.EventsQuery;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.Node;

/**
 * The registered brokers, and the events that explain their states.
 *
 * @param events oldest first
 */
public record BrokerStates(List<Node> brokers, List<Event> events) {
  private static final Set<EventKind> LIFECYCLE =
      Set.of(EventKind.BROKER_REGISTERED, EventKind.BROKER_UNFENCED, EventKind.BROKER_FENCED);

  /** The causes of a fencing after which the process is probably not running. */
  private static final Set<String> DOWN =
      Stream.of(
              Cause.Type.CONNECTION_LOST,
              Cause.Type.CONNECTION_REFUSED,
              Cause.Type.SESSION_TIMEOUT,
              Cause.Type.CONTROLLED_SHUTDOWN)
          .map(Cause.Type::name)
          .collect(Collectors.toUnmodifiableSet());

  public static BrokerStates read(Reports reports) {
    Set<EventKind> kinds = EnumSet.of(EventKind.DISK_IMPAIRED, EventKind.DISK_RECOVERED);
    kinds.addAll(LIFECYCLE);
    ClusterHistory history =
        ClusterHistory.read(
            reports, EventsQuery.latest(EventsQuery.MAX_LIMIT).ofKinds(kinds).current());
    return new BrokerStates(reports.brokers(), history.events());
  }

  /**
   * Converts missing reports into entries of missing information, except for silent brokers that
   * are fenced, which are not expected to respond.
   */
  public List<Unknown> gaps(List<MissingNode> missing) {
    return Unknown.of(
        missing.stream().filter(it -> !it.isSilent() || !isFenced(it.node())).toList());
  }

  boolean isRegistered(int node) {
    return brokers.stream().anyMatch(broker -> broker.id() == node);
  }

  boolean isFenced(int node) {
    return brokers.stream().anyMatch(broker -> broker.id() == node && broker.isFenced());
  }

  /**
   * Returns the event, a fencing or a registration, since which a broker has been fenced; empty if
   * the history has none.
   */
  private Optional<Event> fencing(int node) {
    return latest(node, LIFECYCLE).filter(event -> event.kind() != EventKind.BROKER_UNFENCED);
  }

  /** A sentence on a fenced broker, with the cause if the history has it. */
  String whyFenced(int node) {
    return fencing(node)
        .map(event ->
            event.kind() == EventKind.BROKER_FENCED
                ? (DOWN.contains(event.cause())
                        ? "Node %s is down or unreachable. It is fenced, because %s."
                        : "Node %s is fenced, because %s.")
                    .formatted(node, event.reason().replaceFirst("^broker " + node + " ", "it "))
                : "Node %s is fenced: it has started, but has not become ready since."
                    .formatted(node))
        .orElse("Node %s is fenced.".formatted(node));
  }

  /**
   * The finding about a fenced broker itself.
   *
   * @param isRemovable whether other brokers could take its replicas
   */
  public Finding fencedBrokerFinding(int node, boolean isRemovable) {
    Step ifLost =
        isRemovable
            ? Step.of(
                "If it has lost its disk, start it with an empty directory. If it will not return,"
                    + " remove it. "
                    + ClusterAdvice.REMOVAL_NEEDS,
                ShellCommand.of("cluster remove-broker", node))
            : Step.of(ClusterAdvice.REPLACEMENT);
    Finding finding =
        Finding.of(TopicCause.BROKER_FENCED, whyFenced(node))
            .step(ClusterAdvice.restartAdvice(List.of(node)))
            .steps(List.of(ifLost));
    return fencing(node).map(event -> finding.since(event.timeMs())).orElse(finding);
  }

  /** The event that reported a problem with a disk of this broker, unless it has recovered. */
  public Optional<Event> diskProblem(int node) {
    return latest(node, Set.of(EventKind.DISK_IMPAIRED, EventKind.DISK_RECOVERED))
        .filter(event -> event.kind() == EventKind.DISK_IMPAIRED);
  }

  private Optional<Event> latest(int node, Set<EventKind> kinds) {
    return events.reversed().stream()
        .filter(event -> kinds.contains(event.kind()) && event.node().equals(OptionalInt.of(node)))
        .findFirst();
  }
}
