package io.barnabas.cli.transactions;

import io.barnabas.admin.InvalidArgumentException;
import io.barnabas.admin.PerName;
import io.barnabas.admin.transactions.HeldUpPartition;
import io.barnabas.admin.transactions.TransactionSummary;
import io.barnabas.admin.transactions.TransactionView;
import io.barnabas.admin.transactions.Transactions;
import io.barnabas.admin.units.Amounts;
import io.barnabas.cli.client.ClientCommand;
import io.barnabas.cli.options.CommandGroup;
import io.barnabas.cli.options.WatchOption;
import io.barnabas.cli.text.Output;
import io.barnabas.cli.text.Table;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.TopicPartition;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
    name = "transactions",
    description = "List, describe and abort the transactions of producers.",
    subcommands = {
      TransactionsCommand.Show.class,
      TransactionsCommand.Describe.class,
      TransactionsCommand.Abort.class
    })
public final class TransactionsCommand extends CommandGroup {

  @Command(
      name = "list",
      description = {
        "List the open transactions, oldest first, with the partitions whose last"
            + " stable offset they hold back.",
        "In these partitions, read_committed consumers wait until the transaction ends."
      })
  static final class Show extends ClientCommand.WithAdmin {
    @Option(
        names = "--all",
        description = "Also list transactional IDs that have no open transaction.")
    private boolean withEnded;

    @Mixin private WatchOption watch = new WatchOption();

    @Override
    protected void run(Admin admin, Output out) {
      watch.run(out, () -> show(admin, out));
    }

    private void show(Admin admin, Output out) {
      List<TransactionSummary> all = TransactionSummary.all(admin, withEnded);
      Table table =
          new Table("TRANSACTION", "STATE", ">OPEN FOR", ">PRODUCER", ">PARTITIONS", "HOLDS UP");
      for (TransactionSummary each : all) {
        List<String> held = each.holdsUp().stream().map(HeldUpPartition::toString).toList();
        table.add(
            each.transaction(),
            each.state(),
            each.openForMs().isEmpty() ? "-" : Amounts.duration(each.openForMs().getAsLong()),
            each.producer(),
            each.partitions(),
            held.isEmpty() ? "-" : String.join(", ", held));
      }
      out.show(all, table, "There are no open transactions.");
    }
  }

  @Command(
      name = "describe",
      description =
          "Show transactions with their producers, their partitions, and how many"
              + " records they block.")
  static final class Describe extends ClientCommand.WithAdmin {
    @Parameters(paramLabel = "TRANSACTION", arity = "1..*", description = "The transactional ids.")
    private List<String> ids = List.of();

    @Override
    protected void run(Admin admin, Output out) {
      showEach(ids, id -> TransactionView.read(admin, id), view -> print(out, view), out);
    }

    private static void print(Output out, TransactionView view) {
      out.line(
          "%s: %s, since %s, time-out %s, producer %s in epoch %s, coordinated by node %s"
              .formatted(
                  view.transaction(),
                  view.state(),
                  Amounts.time(view.startMs().orElse(-1)),
                  Amounts.duration(view.timeoutMs()),
                  view.producer(),
                  view.epoch(),
                  view.coordinator()));
      Map<TopicPartition, String> held = new HashMap<>();
      view.holdsUp().forEach(each -> held.put(each.id(), Amounts.count(each.records())));
      Table table = new Table("TOPIC", ">PARTITION", ">RECORDS HELD UP");
      view.partitions()
          .forEach(id -> table.add(id.topic(), id.partition(), held.getOrDefault(id, "-")));
      if (!view.partitions().isEmpty()) {
        out.line(table);
      }
    }
  }

  @Command(
      name = "abort",
      description = {"Abort transactions. Their producers are fenced, and must be restarted."})
  static final class Abort extends ClientCommand.WithAdmin {
    @Parameters(paramLabel = "TRANSACTION", arity = "0..*", description = "The transactional ids.")
    private List<String> ids = List.of();

    @Option(
        names = "--hanging",
        paramLabel = "TOPIC:PARTITION",
        description = {
          "Abort the open transaction in this partition, if no coordinator knows it.",
          "May be repeated."
        })
    private List<String> hanging = List.of();

    @Override
    protected void run(Admin admin, Output out) {
      if (ids.isEmpty() && hanging.isEmpty()) {
        throw new InvalidArgumentException("Say which transactions, or --hanging TOPIC:PARTITION.");
      }
      PerName.run(
          ids,
          id ->
              out.show(
                  Map.of("transaction", id),
                  Transactions.abort(admin, id)
                      ? "Aborted the transaction of " + id + "."
                      : id + " had no open transaction. Its producer is fenced."));
      Consumer<HeldUpPartition> aborted =
          held ->
              out.show(
                  Map.of("partition", held.id()),
                  "Aborted the transaction of producer %s in %s."
                      .formatted(held.producer().producerId(), held.id()));
      PerName.run(hanging, partition -> Transactions.abortHanging(admin, partition, aborted));
    }
  }
}
