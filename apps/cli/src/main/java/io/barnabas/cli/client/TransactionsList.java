package io.barnabas.cli.client;

import io.barnabas.admin.units.Amounts;
import io.barnabas.cli.text.Output;
import io.barnabas.cli.text.Table;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code barnabas transactions list}. */
@Command(
    name = "list",
    description = {
      "List the open transactions, the oldest first, with the partitions that they hold up.",
      "Consumers of committed records wait in these partitions until the transaction ends."
    })
final class TransactionsList extends ClusterCommand.WithAdmin {
  @Option(names = "--all", description = "Also the transactional ids without an open transaction.")
  private boolean withEnded;

  @Mixin private Watch watch = new Watch();

  @Override
  void run(Admin admin, Output out) {
    watch.run(out, () -> show(admin, out));
  }

  private void show(Admin admin, Output out) {
    List<TransactionView> transactions = TransactionView.all(admin, withEnded);
    long nowMs = System.currentTimeMillis();
    if (out.isJson()) {
      out.json(transactions.stream().map(each -> json(each, nowMs)).toList());
      return;
    }
    Table table =
        new Table("TRANSACTION", "STATE", ">OPEN FOR", ">PRODUCER", ">PARTITIONS", "HOLDS UP");
    for (TransactionView each : transactions) {
      table.add(
          each.id().orElse("-"),
          each.state(),
          openFor(each, nowMs),
          each.producerId(),
          each.partitions(),
          each.heldUp().isEmpty()
              ? "-"
              : each.heldUp().stream()
                  .map(HeldUpPartition::toString)
                  .collect(Collectors.joining(", ")));
    }
    out.line(transactions.isEmpty() ? "There are no open transactions." : table);
  }

  private static String openFor(TransactionView transaction, long nowMs) {
    return transaction.sinceMs().isEmpty()
        ? "-"
        : Amounts.duration(nowMs - transaction.sinceMs().getAsLong());
  }

  private static Map<String, @Nullable Object> json(TransactionView transaction, long nowMs) {
    Map<String, @Nullable Object> json = new LinkedHashMap<>();
    json.put("transaction", transaction.id().orElse(null));
    json.put("state", transaction.state());
    json.put(
        "openForMs",
        transaction.sinceMs().isEmpty() ? null : nowMs - transaction.sinceMs().getAsLong());
    json.put("producer", transaction.producerId());
    json.put("partitions", transaction.partitions());
    json.put("holdsUp", HeldUpPartition.json(transaction.heldUp()));
    return json;
  }
}
