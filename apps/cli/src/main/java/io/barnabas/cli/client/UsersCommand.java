package io.barnabas.cli.client;

import io.barnabas.cli.options.CommandGroup;
import picocli.CommandLine.Command;

/** {@code barnabas users}. */
@Command(
    name = "users",
    description = "List, create and delete the users that log in with SCRAM.",
    subcommands = {UsersList.class, UsersCreate.class, UsersDelete.class})
public final class UsersCommand extends CommandGroup {}
