package io.barnabas.cli.client;

import io.barnabas.cli.options.CommandGroup;
import picocli.CommandLine.Command;

/** {@code barnabas acls}. */
@Command(
    name = "acls",
    description = "List, create, delete and test access rules (ACLs).",
    subcommands = {
      AclsList.class,
      AclsCreate.class,
      AclsGrant.class,
      AclsDelete.class,
      AclsTest.class
    })
public final class AclsCommand extends CommandGroup {
  /**
   * An admin client with this id may manage the rules even where they are not enforced. Kafka's
   * tools may not.
   */
  static final String CLIENT_ID = "barnabas-acls";
}
