package io.barnabas.admin.cluster;

import io.barnabas.admin.units.Amounts;
import java.util.List;
import java.util.Optional;

/**
 * What to do about one problem of a cluster.
 *
 * @param nodes the nodes that the problem is about
 * @param directory the log directory that it is about
 */
public record Advice(
    Problem problem, List<Integer> nodes, Optional<String> directory, String sentence) {
  Advice(Problem problem, List<Integer> nodes, String sentence) {
    this(problem, nodes, Optional.empty(), sentence);
  }

  public enum Problem {
    NO_ACTIVE_CONTROLLER,
    BROKER_FENCED,
    /** Partitions lack a leader or a replica, although no broker is fenced. */
    PARTITIONS,
    VOTER_SILENT,
    NOT_A_VOTER,
    TOO_FEW_VOTERS,
    BROKER_UNREGISTERED,
    NODE_SILENT,
    DISK_FAILED,
    DISK_FULL,
    SINGLE_REPLICA
  }

  /** The first thing to do about fenced brokers. */
  public static String toStart(List<Integer> nodes) {
    return "Start %s again, or see its log output if it runs.".formatted(Amounts.nodes(nodes));
  }

  /** The advice behind {@link ClusterHealth#toDo}. */
  public static List<Advice> on(ClusterHealth health) {
    return health
        .view()
        .map(ClusterAdvice::on)
        .orElseGet(() -> ClusterAdvice.on(health.quorumView()));
  }
}
