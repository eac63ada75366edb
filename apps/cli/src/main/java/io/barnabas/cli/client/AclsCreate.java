package io.barnabas.cli.client;

import io.barnabas.cli.text.Output;
import java.util.List;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.ResourcePattern;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code barnabas acls create}. */
@Command(
    name = "create",
    description = {
      "Allow a user operations on a resource, or deny them.",
      "A rule that denies overrides all rules that allow."
    })
final class AclsCreate extends ClusterCommand {
  @Option(
      names = "--user",
      required = true,
      paramLabel = "NAME",
      description = "The user; * means all users.")
  private String user = "";

  @Mixin private AclResource resource = new AclResource();

  @Option(
      names = "--host",
      paramLabel = "HOST",
      description = "Only from this address, or from a range such as 10.0.0.0/8.")
  private String host = "*";

  @Option(names = "--deny", description = "Deny the operations instead of allowing them.")
  private boolean deny;

  @Parameters(
      paramLabel = "OPERATION",
      arity = "1..*",
      description = "read, write, create, delete, alter, describe, describe-configs, …, or all.")
  private List<String> operations = List.of();

  @Override
  void run(Cluster cluster, Output out) {
    ResourcePattern pattern = resource.require();
    AclResource.refuseWildcard(pattern);
    AclPermissionType permission = deny ? AclPermissionType.DENY : AclPermissionType.ALLOW;
    List<AclBinding> rules =
        operations.stream()
            .map(AclResource::operation)
            .map(
                operation ->
                    new AclBinding(
                        pattern,
                        new AccessControlEntry(
                            AclResource.principal(user), host, operation, permission)))
            .toList();
    try (Admin admin = cluster.admin(AclsCommand.CLIENT_ID)) {
      Cluster.await(admin.createAcls(rules).all());
    }
    AclTable.print(rules, "", out);
  }
}
