package io.barnabas.admin.explain.client;

import io.barnabas.admin.explain.Finding;
import io.barnabas.admin.explain.ShellCommand;
import io.barnabas.admin.explain.Step;
import io.barnabas.reports.clients.ClientKey;
import io.barnabas.reports.clients.Refusal;
import io.barnabas.reports.clients.Refusal.Denial;
import io.barnabas.reports.clients.Refusal.DenyingAcl;
import io.barnabas.reports.clients.Refusal.Resource;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Function;
import org.apache.kafka.common.resource.ResourcePattern;

/** Says which ACL denied a request, and how to allow it. */
final class DenialTexts {
  private DenialTexts() {}

  static Finding describe(ClientKey client, Refusal refusal) {
    ShellCommand list = ShellCommand.of("acls list").option("--user", client.principal());
    if (refusal.denial().isEmpty()) {
      return Finding.of(
              ClientCause.NOT_AUTHORIZED,
              "%s requests of %s fail with %s."
                  .formatted(refusal.api(), client.principal(), refusal.error()))
          .step("See the principal's ACLs:", list);
    }
    Denial denial = refusal.denial().get();
    String operation = toCliSpelling(denial.operation());
    Optional<Resource> resource = refusal.resource();
    Finding finding =
        Finding.of(
            ClientCause.NOT_AUTHORIZED,
            "%s is denied the operation %s on %s."
                .formatted(
                    client.principal(),
                    operation,
                    resource
                        .map(DenialTexts::text)
                        .orElse("a resource that you may not describe")));
    return switch (denial.reason()) {
      case DENIED_BY_ACL -> withDenyingAcl(finding, denial.acl().orElseThrow(), resource);
      case NO_ACL_ALLOWS -> {
        Finding because = finding.because("No ACL allows it.");
        yield resource
            .map(each -> because.steps(stepsToAllow(client, operation, each)))
            .orElseGet(() -> because.step("See the principal's ACLs:", list));
      }
      case NOT_A_NODE ->
          finding
              .because("Requests between nodes need a super user.")
              .step("If the client is a node of this cluster, add its principal to super.users.");
      case UNKNOWN -> finding.step("Ask an administrator for an ACL that allows it.");
    };
  }

  /**
   * Returns the steps that create an ACL for a denied operation. For a denied Describe they suggest
   * Write or Read, which imply it, because producers and consumers fail at Describe first.
   */
  private static List<Step> stepsToAllow(ClientKey client, String operation, Resource resource) {
    // The client chooses the name, and must not be able to make us suggest an ACL for all
    // resources.
    if (resource.name().equals(ResourcePattern.WILDCARD_RESOURCE)) {
      return List.of(Step.of("Give the client another name to use: in an ACL, * means all."));
    }
    Function<String, ShellCommand> allow =
        what ->
            withResourceOption(
                ShellCommand.of("acls create", what).option("--user", client.principal()),
                resource);
    if (!operation.equals("describe")) {
      return List.of(Step.of("If it should be allowed:", allow.apply(operation)));
    }
    return switch (resource.type()) {
      case "TOPIC" ->
          List.of(
              Step.of("If it should produce:", allow.apply("write")),
              Step.of("If it should consume:", allow.apply("read")));
      case "GROUP" -> List.of(Step.of("If it should join or commit:", allow.apply("read")));
      case "TRANSACTIONAL_ID" ->
          List.of(Step.of("If it should use this id:", allow.apply("write")));
      default -> List.of(Step.of("If it should be allowed:", allow.apply(operation)));
    };
  }

  private static Finding withDenyingAcl(
      Finding finding, DenyingAcl acl, Optional<Resource> resource) {
    Finding because =
        finding.because(
            "An ACL denies %s the operation %s on %s%s from %s, and overrides all that allow it."
                .formatted(
                    acl.principal(),
                    toCliSpelling(acl.operation()),
                    acl.isPrefix() ? "names that begin with " : "",
                    acl.resourceName(),
                    acl.host().equals("*") ? "any host" : acl.host()));
    if (resource.isEmpty()) {
      return because;
    }
    ShellCommand delete =
        withResourceOption(
            ShellCommand.of("acls delete", toCliSpelling(acl.operation()))
                .option("--user", acl.principal()),
            new Resource(resource.get().type(), acl.resourceName()));
    return because.step(
        "If it should be allowed, delete that ACL. This also deletes those that differ only in host"
            + " or permission:",
        acl.isPrefix() ? delete.flag("--prefix") : delete);
  }

  private static ShellCommand withResourceOption(ShellCommand command, Resource resource) {
    return switch (resource.type()) {
      case "CLUSTER" -> command.flag("--cluster");
      case "USER" -> command.option("--token-owner", resource.name());
      default -> command.option("--" + toCliSpelling(resource.type()), resource.name());
    };
  }

  private static String text(Resource resource) {
    return resource.type().equals("CLUSTER")
        ? "the cluster"
        : "the %s %s".formatted(toCliSpelling(resource.type()), resource.name());
  }

  /** Converts an enum constant's name to its command-line spelling, such as describe-configs. */
  private static String toCliSpelling(String constant) {
    return constant.toLowerCase(Locale.ROOT).replace('_', '-');
  }
}
