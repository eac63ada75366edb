package io.barnabas.admin.explain.cluster;

import io.barnabas.admin.explain.ClusterCause;
import io.barnabas.admin.explain.Finding;
import io.barnabas.admin.explain.Severity;
import io.barnabas.admin.units.Amounts;
import io.barnabas.reports.node.HeapUse;
import java.util.List;
import java.util.OptionalInt;

/**
 * Builds findings about the shares of a node's heap whose limits have recently refused or delayed
 * work.
 */
final class HeapFindings {
  /**
   * A heap share is reported for this long after its last refusal. A refused client retries much
   * sooner.
   */
  private static final long RECENT_MS = 60_000;

  private HeapFindings() {}

  /**
   * Returns a finding for each heap share that has refused work in the last minute.
   *
   * @param nowMs the time by the node's clock
   */
  static List<Finding> of(int node, List<HeapUse> shares, long nowMs) {
    return shares.stream()
        .filter(it -> it.refusedMs().stream().anyMatch(ms -> Math.abs(nowMs - ms) < RECENT_MS))
        .map(it -> finding(node, it))
        .toList();
  }

  private static Finding finding(int node, HeapUse use) {
    String what =
        "The heap share '%s' of node %s has %s work in the last minute."
            .formatted(
                use.share(),
                node,
                use.holdsUpClients() ? "refused or held up clients'" : "limited its");
    String lent =
        use.limitBytes() < use.maxBytes()
            ? " It would be %s if other shares had not borrowed the rest."
                .formatted(Amounts.bytes(use.maxBytes()))
            : "";
    String why =
        ("It holds %s, and uses %s. Its limit is %s, of which one group, user or partition may"
                + " get only a part.%s")
            .formatted(
                use.contents(),
                Amounts.bytes(use.usedBytes()),
                Amounts.bytes(use.limitBytes()),
                lent);
    Finding finding =
        Finding.of(ClusterCause.HEAP_SHARE_FULL, what)
            .onNode(OptionalInt.of(node))
            .because(why)
            .details(List.of("At the limit: " + use.atLimit()))
            .step(
                "Reduce what the share holds, or give the node a larger heap (-Xmx in"
                    + " BARNABAS_JVM_OPTIONS).");
    return use.holdsUpClients() ? finding : finding.withSeverity(Severity.NOTE);
  }
}
