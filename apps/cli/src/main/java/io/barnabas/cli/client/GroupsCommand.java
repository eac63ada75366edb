package io.barnabas.cli.client;

import io.barnabas.cli.options.CommandGroup;
import picocli.CommandLine.Command;

/** {@code barnabas groups}. */
@Command(
    name = "groups",
    description = "List, describe, reset, configure and delete groups of consumers.",
    subcommands = {
      GroupsList.class,
      GroupsDescribe.class,
      GroupsReset.class,
      GroupsConfig.class,
      GroupsDelete.class
    })
public final class GroupsCommand extends CommandGroup {}
