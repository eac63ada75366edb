package io.barnabas.cli.security;

import io.barnabas.admin.config.Quotas;
import io.barnabas.cli.client.ClientCommand;
import io.barnabas.cli.options.CommandGroup;
import io.barnabas.cli.text.Output;
import io.barnabas.cli.text.Table;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

@Command(
    name = "quotas",
    description = "List, set and remove the quotas of users, clients and addresses.",
    subcommands = {QuotasCommand.Show.class, QuotasCommand.Set.class, QuotasCommand.Unset.class})
public final class QuotasCommand extends CommandGroup {

  private static void printChange(Quotas.Change change, String sentence, Output out) {
    out.show(
        change,
        sentence.formatted(String.join(", ", change.changed()), Quotas.text(change.entity())));
  }

  @Command(name = "list", description = "List all quotas.")
  static final class Show extends ClientCommand.WithAdmin {
    @Override
    protected void run(Admin admin, Output out) {
      List<Quotas> all = Quotas.list(admin);
      Table table = new Table("FOR", "QUOTA", ">VALUE");
      for (Quotas each : all) {
        each.quotas().forEach((name, value) -> table.add(Quotas.text(each.entity()), name, value));
      }
      out.show(all, table, "There are no quotas.");
    }
  }

  @Command(name = "set", description = "Set quotas.")
  static final class Set extends ClientCommand.WithAdmin {
    @Mixin private QuotaEntity entity = new QuotaEntity();

    @Parameters(
        arity = "1..*",
        paramLabel = "NAME=VALUE",
        description = {
          "Such as producer_byte_rate=1MiB. Users and clients also have consumer_byte_rate,"
              + " request_percentage and controller_mutation_rate. Addresses have"
              + " connection_creation_rate."
        })
    private Map<String, String> values = new LinkedHashMap<>();

    @Override
    protected void run(Admin admin, Output out) {
      printChange(Quotas.set(admin, entity.toEntity(), values), "Set %s for %s.", out);
    }
  }

  @Command(name = "unset", description = "Remove quotas.")
  static final class Unset extends ClientCommand.WithAdmin {
    @Mixin private QuotaEntity entity = new QuotaEntity();

    @Parameters(arity = "1..*", paramLabel = "NAME", description = "The quotas.")
    private List<String> names = new ArrayList<>();

    @Override
    protected void run(Admin admin, Output out) {
      printChange(Quotas.unset(admin, entity.toEntity(), names), "Removed %s from %s.", out);
    }
  }
}
