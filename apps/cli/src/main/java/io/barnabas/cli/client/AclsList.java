package io.barnabas.cli.client;

import io.barnabas.cli.text.Output;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.acl.AccessControlEntryFilter;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code barnabas acls list}. */
@Command(
    name = "list",
    description = "List the access rules: all, or those of a user or for a resource.")
final class AclsList extends ClusterCommand {
  @Option(names = "--user", paramLabel = "NAME", description = "Only the rules of this user.")
  private @Nullable String user;

  @Mixin private AclResource resource = new AclResource();

  @Override
  void run(Cluster cluster, Output out) {
    AclBindingFilter filter =
        new AclBindingFilter(
            resource.filter(),
            new AccessControlEntryFilter(
                user == null ? null : AclResource.principal(user),
                null,
                AclOperation.ANY,
                AclPermissionType.ANY));
    try (Admin admin = cluster.admin(AclsCommand.CLIENT_ID)) {
      AclTable.print(
          Cluster.await(admin.describeAcls(filter).values()), "There are no such rules.", out);
    }
  }
}
