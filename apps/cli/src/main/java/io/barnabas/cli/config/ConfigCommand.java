package io.barnabas.cli.config;

import io.barnabas.cli.options.CommandGroup;
import picocli.CommandLine.Command;

/** {@code barnabas config}. */
@Command(
    name = "config",
    description = "Check a settings file: no node is needed, and nothing is changed.",
    subcommands = ConfigCheck.class)
public final class ConfigCommand extends CommandGroup {}
