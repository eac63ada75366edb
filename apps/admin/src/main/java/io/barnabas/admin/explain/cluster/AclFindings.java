package io.barnabas.admin.explain.cluster;

import io.barnabas.admin.Blocking;
import io.barnabas.admin.explain.ClusterCause;
import io.barnabas.admin.explain.Explanation;
import io.barnabas.admin.explain.Finding;
import io.barnabas.admin.explain.Severity;
import io.barnabas.admin.explain.ShellCommand;
import io.barnabas.admin.explain.Unknown;
import io.barnabas.admin.security.Acl;
import io.barnabas.admin.security.AclDefects;
import io.barnabas.admin.security.AclDefects.Defect;
import io.barnabas.admin.security.AclRules;
import io.barnabas.admin.units.Amounts;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.DescribeAclsOptions;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.SecurityDisabledException;
import org.apache.kafka.common.errors.UnknownServerException;
import org.apache.kafka.common.resource.PatternType;

/** Reports the stored ACLs that do not match what they seem to name, whichever tool made them. */
final class AclFindings {
  private static final int LIMIT_MS = 2_000;
  private static final int MAX_LISTED = 10;

  private AclFindings() {}

  static void addTo(Explanation.Builder out, Admin admin) {
    try {
      DescribeAclsOptions options = new DescribeAclsOptions().timeoutMs(LIMIT_MS);
      Collection<AclBinding> acls =
          Blocking.await(admin.describeAcls(AclBindingFilter.ANY, options).values());
      if (AclDefects.ofStored(acls, AclRules.STRICT).isEmpty()) {
        return;
      }
      AclRules.readIfAllowed(admin)
          .ifPresentOrElse(
              rules -> out.findings(findings(AclDefects.ofStored(acls, rules), rules)),
              () ->
                  out.unknown(
                      Unknown.Reason.NOT_AUTHORIZED,
                      "Some ACLs may match nothing. To check them, you need describe-configs on"
                          + " the cluster."));
    } catch (SecurityDisabledException | UnknownServerException _) {
      // The cluster has no ACLs, or its authorizer is a plug-in that keeps its rules elsewhere.
    } catch (ApiException e) {
      out.unknowns(List.of(Unknown.of("ACLs cannot be listed.", e)));
    }
  }

  private static List<Finding> findings(List<Defect> found, AclRules rules) {
    if (found.isEmpty()) {
      return List.of();
    }
    List<Defect> defects =
        found.stream().sorted(Comparator.comparing(it -> !it.acl().isDenial())).toList();
    long denials = defects.stream().filter(it -> it.acl().isDenial()).count();
    String what =
        "%s unlikely to match the intended clients or resources, with %s among them."
            .formatted(Amounts.countIs(defects.size(), "ACL"), Amounts.count(denials, "denial"));
    return List.of(
        Finding.of(ClusterCause.ACL_MATCHES_NOTHING, what)
            .withSeverity(denials > 0 && rules.isEnforced() ? Severity.WARNING : Severity.NOTE)
            .details(
                defects.stream()
                    .limit(MAX_LISTED)
                    .map(it -> "%s: %s".formatted(it.acl().describe(), it.reason()))
                    .toList())
            .step(
                "Create each with the right spelling, and delete the wrong one. For the first:",
                deletion(defects.getFirst().acl())));
  }

  private static ShellCommand deletion(Acl acl) {
    ShellCommand command =
        ShellCommand.of("acls delete", acl.operation())
            .option("--user", acl.principal())
            .option("--host", acl.host());
    ShellCommand exact =
        switch (acl.resourceType()) {
          case CLUSTER -> command.flag("--cluster");
          case USER -> command.option("--token-owner", acl.resourceName());
          default -> command.option("--" + Acl.text(acl.resourceType()), acl.resourceName());
        };
    return acl.patternType() == PatternType.PREFIXED ? exact.flag("--prefix") : exact;
  }
}
