package io.barnabas.reports.events;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;

/**
 * One change of a partition, a node or a group, with its time and its cause.
 *
 * @param sequence orders the events of partitions and nodes, and is the same on all nodes. The
 *     events of a group are numbered separately
 * @param timeMs by the clock of the node that decided, which may differ from the clock of the next
 *     event
 * @param cause a name such as SESSION_TIMEOUT. Newer releases may add names
 * @param reason the cause as a clause that follows "because"
 * @param message the whole event in one line, as the nodes log it
 * @param node the broker, controller or replica that changed; the new leader, if there is one
 * @param causeNode the node that the cause is about, such as the broker that failed
 * @param change how the partition changed, for the events of partitions
 * @param details further values by name, such as durationMs, or the member of a group
 */
public record Event(
    long sequence,
    long timeMs,
    EventKind kind,
    String cause,
    String reason,
    String message,
    OptionalInt node,
    OptionalInt causeNode,
    Optional<String> topic,
    OptionalInt partition,
    Optional<String> group,
    Optional<Change> change,
    Map<String, String> details) {

  /**
   * A partition before and after a decision. Several events may stem from one decision.
   *
   * @param leader -1 if there is none
   * @param eligible the replicas that were online and had all acknowledged records
   * @param elr the eligible leader replicas (KIP-966) after the decision
   * @param unclean whether the new leader may lack acknowledged records
   */
  public record Change(
      int leaderBefore,
      int leader,
      int leaderEpoch,
      List<Integer> isrBefore,
      List<Integer> isr,
      List<Integer> replicasBefore,
      List<Integer> replicas,
      List<Integer> eligible,
      List<Integer> elr,
      boolean unclean) {}
}
