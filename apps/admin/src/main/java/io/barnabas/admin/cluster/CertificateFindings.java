package io.barnabas.admin.cluster;

import io.barnabas.admin.explain.ClusterCause;
import io.barnabas.admin.explain.Finding;
import io.barnabas.admin.units.Amounts;
import io.barnabas.reports.node.TasksReport;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;

/** The certificates of listeners that have expired, or should have been renewed by now. */
final class CertificateFindings {
  private CertificateFindings() {}

  static List<Finding> of(Map<Integer, TasksReport> byNode) {
    return byNode.entrySet().stream()
        .flatMap(node ->
            node.getValue().dueCertificates().stream().map(it -> finding(node.getKey(), it)))
        .toList();
  }

  private static Finding finding(int node, TasksReport.DueCertificate due) {
    String what =
        "The certificate%s of the listener %s on node %s %s at %s."
            .formatted(
                due.subject().isEmpty() ? "" : " '%s'".formatted(due.subject()),
                due.listener(),
                node,
                due.isExpired() ? "expired" : "expires",
                Amounts.timestampToSecond(due.expiresMs()));
    Finding finding =
        due.isExpired()
            ? Finding.of(ClusterCause.CERTIFICATE_EXPIRED, what)
                .since(due.expiresMs())
                .details(List.of("New connections fail in the TLS handshake. Open ones go on."))
            : Finding.of(ClusterCause.CERTIFICATE_EXPIRES, what);
    return finding
        .onNode(OptionalInt.of(node))
        .step(
            "Renew the certificate, and replace its file. A node reloads changed files within 30"
                + " seconds.");
  }
}
