package io.barnabas.cli.client;

import io.barnabas.cli.options.CommandGroup;
import picocli.CommandLine.Command;

/** {@code barnabas transactions}. */
@Command(
    name = "transactions",
    description = "List, describe and abort the transactions of producers.",
    subcommands = {TransactionsList.class, TransactionsDescribe.class, TransactionsAbort.class})
public final class TransactionsCommand extends CommandGroup {}
