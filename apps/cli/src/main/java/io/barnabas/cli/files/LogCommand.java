package io.barnabas.cli.files;

import io.barnabas.cli.options.CommandGroup;
import picocli.CommandLine.Command;

@Command(
    name = "log",
    description = {
      "Inspect a log's files. Needs no running node, and changes nothing.",
      "While a node runs, its newest file may end in the middle of a batch."
    },
    subcommands = {LogDump.class, LogExport.class, LogVerify.class, LogOffsets.class})
public final class LogCommand extends CommandGroup {}
