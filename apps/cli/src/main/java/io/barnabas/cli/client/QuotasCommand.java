package io.barnabas.cli.client;

import io.barnabas.admin.InvalidArgumentException;
import io.barnabas.cli.options.CommandGroup;
import io.barnabas.cli.text.Output;
import io.barnabas.cli.text.Table;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.quota.ClientQuotaFilter;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code barnabas quotas}. */
@Command(
    name = "quotas",
    description = "List, set and remove the quotas of users, clients and addresses.",
    subcommands = {QuotasCommand.Show.class, QuotasCommand.Set.class, QuotasCommand.Unset.class})
public final class QuotasCommand extends CommandGroup {
  private static final Pattern NUMBER = Pattern.compile("[0-9]{1,18}(\\.[0-9]{1,9})?");

  /** A quota's value as people write it. */
  private static double parse(String name, String value) {
    if (NUMBER.matcher(value).matches()) {
      return Double.parseDouble(value);
    }
    if (name.endsWith("_byte_rate")) {
      return (double) Throttle.parse(value);
    }
    throw new InvalidArgumentException(
        ("The value of %s is no number: '%s'." + " Only quotas named like *_byte_rate take a unit.")
            .formatted(name, value));
  }

  private static Number withoutZeros(double value) {
    long whole = (long) value;
    if ((double) whole == value) {
      return whole;
    }
    return value;
  }

  /** A command that changes the quotas of one entity, all or nothing. */
  private abstract static class Change extends ClusterCommand.WithAdmin {
    @Mixin private QuotaEntity options = new QuotaEntity();

    final void alter(
        Admin admin, List<ClientQuotaAlteration.Op> changes, Output out, String sentence) {
      ClientQuotaEntity entity = options.chosen();
      Cluster.await(
          admin.alterClientQuotas(List.of(new ClientQuotaAlteration(entity, changes))).all());
      List<String> names = changes.stream().map(ClientQuotaAlteration.Op::key).toList();
      if (out.isJson()) {
        Map<String, Object> json = new LinkedHashMap<>();
        json.put("entity", QuotaEntity.ordered(entity));
        json.put("changed", names);
        out.json(json);
      } else {
        out.line(sentence.formatted(String.join(", ", names), QuotaEntity.text(entity)));
      }
    }
  }

  /** {@code barnabas quotas list}. */
  @Command(name = "list", description = "List all quotas.")
  static final class Show extends ClusterCommand.WithAdmin {
    @Override
    void run(Admin admin, Output out) {
      Map<ClientQuotaEntity, Map<String, Double>> quotas =
          Cluster.await(admin.describeClientQuotas(ClientQuotaFilter.all()).entities());
      Table table = new Table("FOR", "QUOTA", ">VALUE");
      List<Map<String, Object>> all = new ArrayList<>();
      for (ClientQuotaEntity entity :
          quotas.keySet().stream().sorted(Comparator.comparing(QuotaEntity::text)).toList()) {
        Map<String, Number> values = new TreeMap<>();
        Objects.requireNonNull(quotas.get(entity))
            .forEach((name, value) -> values.put(name, withoutZeros(value)));
        values.forEach((name, value) -> table.add(QuotaEntity.text(entity), name, value));
        Map<String, Object> json = new LinkedHashMap<>();
        json.put("entity", QuotaEntity.ordered(entity));
        json.put("quotas", values);
        all.add(json);
      }
      if (out.isJson()) {
        out.json(all);
      } else {
        out.line(all.isEmpty() ? "There are no quotas." : table);
      }
    }
  }

  /** {@code barnabas quotas set}. */
  @Command(name = "set", description = "Set quotas.")
  static final class Set extends Change {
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
    void run(Admin admin, Output out) {
      List<ClientQuotaAlteration.Op> changes = new ArrayList<>();
      values.forEach(
          (name, value) -> changes.add(new ClientQuotaAlteration.Op(name, parse(name, value))));
      alter(admin, changes, out, "Set %s for %s.");
    }
  }

  /** {@code barnabas quotas unset}. */
  @Command(name = "unset", description = "Remove quotas.")
  static final class Unset extends Change {
    @Parameters(arity = "1..*", paramLabel = "NAME", description = "The quotas.")
    private List<String> names = new ArrayList<>();

    @Override
    void run(Admin admin, Output out) {
      alter(
          admin,
          names.stream().map(name -> new ClientQuotaAlteration.Op(name, null)).toList(),
          out,
          "Removed %s from %s.");
    }
  }
}
