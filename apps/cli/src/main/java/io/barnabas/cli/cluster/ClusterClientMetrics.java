package io.barnabas.cli.cluster;

import io.barnabas.admin.config.MetricsSubscription;
import io.barnabas.cli.client.ClientCommand;
import io.barnabas.cli.options.CommandGroup;
import io.barnabas.cli.text.Output;
import io.barnabas.cli.text.Table;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
    name = "client-metrics",
    description = "Choose which metrics clients push to the brokers (KIP-714).",
    subcommands = {
      ClusterClientMetrics.Show.class,
      ClusterClientMetrics.Subscribe.class,
      ClusterClientMetrics.Unsubscribe.class
    })
final class ClusterClientMetrics extends CommandGroup {

  @Command(name = "list", description = "List the subscriptions.")
  static final class Show extends ClientCommand.WithAdmin {
    @Override
    protected void run(Admin admin, Output out) {
      Table table = new Table("SUBSCRIPTION", "METRICS", "CLIENTS", ">INTERVAL MS");
      List<MetricsSubscription> all = MetricsSubscription.list(admin);
      for (MetricsSubscription each : all) {
        table.add(
            each.subscription(),
            each.metrics(),
            each.match().isEmpty() ? "all" : each.match(),
            each.intervalMs());
      }
      out.show(all, table, "There are no subscriptions.");
    }
  }

  @Command(name = "subscribe", description = "Create a subscription, or replace one.")
  static final class Subscribe extends ClientCommand.WithAdmin {
    @Parameters(index = "0", paramLabel = "NAME", description = "The subscription's name.")
    private String name = "";

    @Parameters(
        index = "1..*",
        arity = "1..*",
        paramLabel = "PREFIX",
        description = "Prefixes of metric names, or * for all.")
    private List<String> metrics = new ArrayList<>();

    @Option(
        names = "--match",
        paramLabel = "LABEL=PATTERN",
        description = "Only clients that match, such as client_id=orders.*. Default: all.")
    private List<String> match = new ArrayList<>();

    @Option(
        names = "--interval",
        paramLabel = "TIME",
        description = "How often clients push their metrics, such as 1m. Default: 5m.")
    private String interval = "5m";

    @Override
    protected void run(Admin admin, Output out) {
      MetricsSubscription.put(admin, name, metrics, match, interval);
      out.show(Map.of("subscription", name), "Subscribed as %s.".formatted(name));
    }
  }

  @Command(name = "unsubscribe", description = "Delete a subscription.")
  static final class Unsubscribe extends ClientCommand.WithAdmin {
    @Parameters(paramLabel = "NAME", description = "The subscription's name.")
    private String name = "";

    @Override
    protected void run(Admin admin, Output out) {
      MetricsSubscription.delete(admin, name);
      out.show(Map.of("subscription", name), "Deleted the subscription %s.".formatted(name));
    }
  }
}
