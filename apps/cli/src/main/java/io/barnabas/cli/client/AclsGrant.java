package io.barnabas.cli.client;

import io.barnabas.cli.text.Output;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.acl.AclBinding;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code barnabas acls grant}. */
@Command(
    name = "grant",
    description = {
      "Allow a user what Connect, Streams, MirrorMaker, Schema Registry or a console needs.",
      "Connectors and applications also need rules for their topics: see 'acls create'."
    })
final class AclsGrant extends ClusterCommand {
  @Option(
      names = "--user",
      required = true,
      paramLabel = "NAME",
      description = "The user as which the program logs in.")
  private String user = "";

  @Option(
      names = "--host",
      paramLabel = "HOST",
      description = "Only from this address, or from a range such as 10.0.0.0/8.")
  private String host = "*";

  @Parameters(
      index = "0",
      paramLabel = "PROGRAM",
      description = "connect, streams, mirror-source, mirror-target, schema-registry or console.")
  private String program = "";

  @Parameters(
      index = "1",
      arity = "0..1",
      paramLabel = "NAME",
      description =
          "The application.id of streams, the group of connect or schema-registry, or"
              + " MirrorMaker's alias of the other cluster.")
  private @Nullable String name;

  @Override
  void run(Cluster cluster, Output out) {
    List<AclBinding> rules =
        AclPreset.of(program).rules(AclResource.principal(user), host, Optional.ofNullable(name));
    try (Admin admin = cluster.admin(AclsCommand.CLIENT_ID)) {
      Cluster.await(admin.createAcls(rules).all());
    }
    AclTable.print(rules, "", out);
  }
}
