package io.barnabas.cli.config;

import io.barnabas.cli.options.CommandGroup;
import picocli.CommandLine.Command;

@Command(
    name = "config",
    description = "Check a settings file. Needs no running node, and changes nothing.",
    subcommands = ConfigCheck.class)
public final class ConfigCommand extends CommandGroup {}
