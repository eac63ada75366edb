package io.barnabas.cli.client;

import io.barnabas.admin.AdminException;
import io.barnabas.cli.options.CommandGroup;
import io.barnabas.cli.text.Output;
import io.barnabas.cli.text.Table;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.ListConfigResourcesOptions;
import org.apache.kafka.common.config.ConfigResource;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code barnabas cluster client-metrics}. */
@Command(
    name = "client-metrics",
    description = "Choose which of their own metrics clients push to the nodes.",
    subcommands = {
      ClusterClientMetrics.Show.class,
      ClusterClientMetrics.Subscribe.class,
      ClusterClientMetrics.Unsubscribe.class
    })
final class ClusterClientMetrics extends CommandGroup {
  private static final String METRICS = "metrics";
  private static final String MATCH = "match";
  private static final String INTERVAL = "interval.ms";

  private static ResourceSettings subscription(String name) {
    return new ResourceSettings(
        new ConfigResource(ConfigResource.Type.CLIENT_METRICS, name), "the subscription " + name);
  }

  private static List<String> names(Admin admin) {
    Set<ConfigResource.Type> type = Set.of(ConfigResource.Type.CLIENT_METRICS);
    return Cluster.await(admin.listConfigResources(type, new ListConfigResourcesOptions()).all())
        .stream()
        .map(ConfigResource::name)
        .sorted()
        .toList();
  }

  private static void confirm(Output out, String name, String sentence) {
    if (out.isJson()) {
      out.json(Map.of("subscription", name));
    } else {
      out.line(sentence.formatted(name));
    }
  }

  /** {@code barnabas cluster client-metrics list}. */
  @Command(name = "list", description = "List the subscriptions.")
  static final class Show extends ClusterCommand.WithAdmin {
    @Override
    void run(Admin admin, Output out) {
      Table table = new Table("SUBSCRIPTION", "METRICS", "CLIENTS", ">INTERVAL MS");
      List<Map<String, Object>> all = new ArrayList<>();
      for (String name : names(admin)) {
        Map<String, ConfigEntry> entries = subscription(name).entries(admin);
        String metrics = Objects.requireNonNull(entries.get(METRICS)).value();
        String match = Objects.requireNonNull(entries.get(MATCH)).value();
        long intervalMs = Long.parseLong(Objects.requireNonNull(entries.get(INTERVAL)).value());
        table.add(name, metrics, match.isEmpty() ? "all" : match, intervalMs);
        Map<String, Object> json = new LinkedHashMap<>();
        json.put("subscription", name);
        json.put(METRICS, metrics);
        json.put(MATCH, match);
        json.put("intervalMs", intervalMs);
        all.add(json);
      }
      if (out.isJson()) {
        out.json(all);
      } else {
        out.line(all.isEmpty() ? "There are no subscriptions." : table);
      }
    }
  }

  /** {@code barnabas cluster client-metrics subscribe}. */
  @Command(name = "subscribe", description = "Create a subscription, or replace one.")
  static final class Subscribe extends ClusterCommand.WithAdmin {
    @Parameters(index = "0", paramLabel = "NAME", description = "The subscription's name.")
    private String name = "";

    @Parameters(
        index = "1..*",
        arity = "1..*",
        paramLabel = "PREFIX",
        description = "The beginnings of the metrics' names, or * for all.")
    private List<String> metrics = new ArrayList<>();

    @Option(
        names = "--match",
        paramLabel = "LABEL=PATTERN",
        description = "Only clients that match, such as client_id=orders.*. Default: all.")
    private List<String> match = new ArrayList<>();

    @Option(
        names = "--interval",
        paramLabel = "TIME",
        description = "The time between two pushes, such as 1m. Default: 5m.")
    private String interval = "5m";

    @Override
    void run(Admin admin, Output out) {
      Map<String, String> settings =
          Map.of(
              METRICS,
              String.join(",", metrics),
              MATCH,
              String.join(",", match),
              INTERVAL,
              interval);
      subscription(name).alter(admin, settings, List.of());
      confirm(out, name, "Subscribed as %s.");
    }
  }

  /** {@code barnabas cluster client-metrics unsubscribe}. */
  @Command(name = "unsubscribe", description = "Delete a subscription.")
  static final class Unsubscribe extends ClusterCommand.WithAdmin {
    @Parameters(paramLabel = "NAME", description = "The subscription's name.")
    private String name = "";

    @Override
    void run(Admin admin, Output out) {
      if (!names(admin).contains(name)) {
        throw new AdminException("There is no subscription %s.".formatted(name));
      }
      subscription(name).alter(admin, Map.of(), List.of(METRICS, MATCH, INTERVAL));
      confirm(out, name, "Deleted the subscription %s.");
    }
  }
}
