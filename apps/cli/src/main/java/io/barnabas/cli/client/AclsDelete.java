package io.barnabas.cli.client;

import io.barnabas.admin.InvalidArgumentException;
import io.barnabas.cli.text.Output;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.acl.AccessControlEntryFilter;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourcePatternFilter;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code barnabas acls delete}. */
@Command(
    name = "delete",
    description = {
      "Delete access rules, and show the deleted rules.",
      "A rule must name exactly the given resource. Naming a topic does not delete a"
          + " rule for a prefix."
    })
final class AclsDelete extends ClusterCommand {
  @Option(names = "--user", paramLabel = "NAME", description = "Only the rules of this user.")
  private @Nullable String user;

  @Mixin private AclResource resource = new AclResource();

  @Parameters(
      paramLabel = "OPERATION",
      arity = "0..*",
      description = "Only the rules for these operations.")
  private List<String> operations = List.of();

  @Override
  void run(Cluster cluster, Output out) {
    Optional<ResourcePattern> pattern = resource.find();
    if (user == null && pattern.isEmpty()) {
      throw new InvalidArgumentException("Name a user or a resource: --user, --topic, …");
    }
    List<AclOperation> wanted =
        operations.isEmpty()
            ? List.of(AclOperation.ANY)
            : operations.stream().map(AclResource::operation).toList();
    ResourcePatternFilter exactly =
        pattern.map(ResourcePattern::toFilter).orElse(ResourcePatternFilter.ANY);
    String principal = user == null ? null : AclResource.principal(user);
    try (Admin admin = cluster.admin(AclsCommand.CLIENT_ID)) {
      AclTable.print(
          Cluster.await(
              admin
                  .deleteAcls(
                      wanted.stream()
                          .map(
                              operation ->
                                  new AclBindingFilter(
                                      exactly,
                                      new AccessControlEntryFilter(
                                          principal, null, operation, AclPermissionType.ANY)))
                          .toList())
                  .all()),
          "There were no such rules.",
          out);
    }
  }
}
