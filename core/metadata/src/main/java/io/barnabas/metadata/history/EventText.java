package io.barnabas.metadata.history;

import io.barnabas.metadata.Cause;
import io.barnabas.metadata.history.Transition.State;
import io.barnabas.reports.events.EventKind;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Formats cluster events as log lines, with the phrases that Kafka logs for the same changes. */
public final class EventText {
  /**
   * The kinds of events whose cause is omitted from the text, because it would only repeat the
   * event.
   */
  private static final Set<EventKind> SELF_EXPLAINING =
      Set.of(
          EventKind.PARTITION_CREATED,
          EventKind.BALANCER_STALL_ENDED,
          EventKind.BALANCER_RESUMED,
          EventKind.MAINTENANCE_BEGAN,
          EventKind.MAINTENANCE_ENDED,
          EventKind.VOTER_REPLACEMENT_ENDED);

  private EventText() {}

  /** Returns the whole event as one line, including its partition's name and its cause. */
  public static String of(ClusterEvent event) {
    return switch (event) {
      case ClusterEvent.OfNode _ -> whatAndWhy(event);
      case ClusterEvent.OfPartition each ->
          "Partition %s: %s%s"
              .formatted(
                  each.partition().topicPartition(),
                  whatAndWhy(event),
                  each.kind() == EventKind.LEADER_CHANGED
                      ? "; leader epoch " + each.leaderEpoch()
                      : "");
    };
  }

  /**
   * Returns the text of an event and its cause without the partition's name and epoch, so that many
   * partitions can share one line.
   */
  public static String whatAndWhy(ClusterEvent event) {
    Cause cause = event.cause();
    boolean isTold =
        cause.type() != Cause.Type.UNRECORDED && !SELF_EXPLAINING.contains(event.kind());
    String why = isTold ? ", because " + cause.inWords() : "";
    return switch (event) {
      case ClusterEvent.OfNode each -> what(each) + why;
      case ClusterEvent.OfPartition each -> what(each) + why + eligible(each);
    };
  }

  private static String what(ClusterEvent.OfNode event) {
    String broker = "Broker " + event.node();
    return switch (event.kind()) {
      case BROKER_REGISTERED -> broker + " is registered";
      case BROKER_UNFENCED -> broker + " is unfenced";
      case BROKER_FENCED -> broker + " is fenced";
      case BROKER_SHUTTING_DOWN -> broker + " hands over its leaderships";
      case BROKER_UNREGISTERED -> broker + " is unregistered";
      case DISK_IMPAIRED -> broker + " cannot use all its log directories";
      case DISK_RECOVERED -> broker + " can use a log directory again";
      case CONTROLLER_CHANGED -> "Node " + event.node() + " is the new active controller";
      case BALANCER_STALLED -> "The balancer holds still";
      case BALANCER_STALL_ENDED -> "Nothing holds the balancer up any more";
      case BALANCER_PAUSED -> "No move begins any more";
      case BALANCER_RESUMED -> "An operator resumed the balancer";
      case MAINTENANCE_BEGAN -> "An operator put broker " + event.node() + " into maintenance";
      case MAINTENANCE_ENDED -> broker + " is not in maintenance any more";
      case VOTER_REPLACEMENT_BEGAN -> "Node " + event.node() + " is to become a voter";
      case VOTER_REPLACEMENT_ENDED -> "The replacement of voter " + event.node() + " has ended";
      default -> throw new IllegalArgumentException("No event of a node: " + event);
    };
  }

  private static String what(ClusterEvent.OfPartition event) {
    State before = event.transition().before();
    State after = event.transition().after();
    return switch (event.kind()) {
      case PARTITION_CREATED ->
          "Created with replicas %s and leader %s".formatted(ids(after.replicas()), leader(after));
      case LEADER_CHANGED -> election(event.transition()) + " (was " + leader(before) + ")";
      case ISR_SHRANK -> "Shrinking ISR" + fromTo(unionOfIsrs(before, after), after.isr());
      case ISR_EXPANDED -> "Expanding ISR" + fromTo(before.isr(), unionOfIsrs(before, after));
      case REPLICAS_CHANGED -> "Reassigning replicas" + fromTo(before.replicas(), after.replicas());
      case REPLICA_ADDED -> "Adding a replica on broker " + event.node();
      default -> throw new IllegalArgumentException("No event of a partition: " + event);
    };
  }

  /**
   * Returns the union of the old and the new ISR. A change that both adds and removes replicas is
   * described as an expansion to this union, followed by a shrink.
   */
  private static List<Integer> unionOfIsrs(State before, State after) {
    return Stream.concat(before.isr().stream(), after.isr().stream()).distinct().toList();
  }

  private static String election(Transition transition) {
    if (!transition.after().hasLeader()) {
      return "Offline, with no leader";
    }
    return (transition.unclean() ? "Unclean election of" : "Elected")
        + " new leader "
        + transition.after().leader();
  }

  private static String eligible(ClusterEvent.OfPartition event) {
    return event.kind() == EventKind.LEADER_CHANGED
        ? "; eligible replicas: " + ids(event.transition().eligible())
        : "";
  }

  private static String leader(State state) {
    return state.hasLeader() ? Integer.toString(state.leader()) : "none";
  }

  private static String fromTo(List<Integer> before, List<Integer> after) {
    return " from " + ids(before) + " to " + ids(after);
  }

  private static String ids(List<Integer> brokers) {
    return brokers.isEmpty()
        ? "none"
        : brokers.stream().map(String::valueOf).collect(Collectors.joining(","));
  }
}
