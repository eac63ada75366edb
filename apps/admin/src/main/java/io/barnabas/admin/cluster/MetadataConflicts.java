package io.barnabas.admin.cluster;

import io.barnabas.admin.explain.ClusterCause;
import io.barnabas.admin.explain.Finding;
import java.util.List;
import java.util.OptionalInt;
import java.util.stream.Stream;

/** The findings about nodes that have committed metadata which the quorum lacks. */
final class MetadataConflicts {
  private MetadataConflicts() {}

  /**
   * Returns a finding for each node with conflicting metadata, followed by the other findings.
   * Other findings about those nodes are dropped, because they would treat the node as lost and
   * advise removing it.
   */
  static List<Finding> prependConflictFindings(List<Finding> others, List<Integer> conflicting) {
    return Stream.concat(
            conflicting.stream().map(MetadataConflicts::of),
            others.stream().filter(it -> it.node().stream().noneMatch(conflicting::contains)))
        .toList();
  }

  private static Finding of(int node) {
    return Finding.of(
            ClusterCause.METADATA_CONFLICT,
            "Node %s has committed metadata that the quorum lacks, and does not join."
                .formatted(node))
        .because(
            "A controller has probably returned with an older copy of its data, and formed a"
                + " majority with one that was behind. Topics and acknowledged records may be"
                + " missing. The balancer does not replace the node.")
        .step(
            ("Node %1$s has committed metadata that the others have lost: do not empty or remove"
                    + " it. To keep its metadata and records, stop all nodes, run 'barnabas cluster"
                    + " recover' on node %1$s, and start it first. That loses what the others have"
                    + " changed and acknowledged without node %1$s.")
                .formatted(node))
        .step(
            ("To keep the others' state instead, stop node %1$s, run 'barnabas restore' with its"
                    + " data directories, and start it. That loses the topics, settings and"
                    + " acknowledged records that only node %1$s has.")
                .formatted(node))
        .onNode(OptionalInt.of(node));
  }
}
