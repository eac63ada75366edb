package io.barnabas.cli.cluster;

import io.barnabas.admin.client.Reports;
import io.barnabas.admin.config.ResourceSettings;
import io.barnabas.cli.client.ClientCommand;
import io.barnabas.cli.client.ClientFactory;
import io.barnabas.cli.client.RetentionPreview;
import io.barnabas.cli.client.SettingsPrinter;
import io.barnabas.cli.options.CommandGroup;
import io.barnabas.cli.options.Confirmation;
import io.barnabas.cli.text.Output;
import io.barnabas.console.ConsoleSettings;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.config.ConfigResource;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
    name = "config",
    description = "Show and change dynamic broker settings, cluster-wide or for one broker.",
    subcommands = {ClusterConfig.Get.class, ClusterConfig.Set.class, ClusterConfig.Unset.class})
final class ClusterConfig extends CommandGroup {
  /**
   * The base of the commands that read or change dynamic broker settings, either cluster-wide or
   * for the broker given with {@code --node}.
   */
  abstract static class OfNodes extends ClientCommand {
    @Option(
        names = "--node",
        paramLabel = "NODE",
        description = "The node.id of one broker. Default: the cluster-wide values.")
    private @Nullable Integer node;

    final ResourceSettings settings(Admin admin) {
      return node == null
          ? ResourceSettings.ofCluster()
          : ResourceSettings.ofNode(admin, ConfigResource.Type.BROKER, node);
    }
  }

  @Command(
      name = "get",
      description =
          "Show the cluster-wide dynamic settings, or with --node all settings of one" + " broker.")
  static final class Get extends OfNodes {
    @Parameters(
        arity = "0..*",
        paramLabel = "NAME",
        description = "Only these settings. Default: all.")
    private List<String> wanted = new ArrayList<>();

    @Option(names = "--own", description = "Only the values that were set with --node.")
    private boolean own;

    @Override
    protected void run(ClientFactory cluster, Output out) {
      try (Admin admin = cluster.admin()) {
        ResourceSettings nodes = settings(admin);
        Map<String, String> unlisted =
            nodes.resource().isDefault() ? Map.of() : ConsoleSettings.CATALOG.unlistedDefaults();
        new SettingsPrinter(nodes, admin, out).print(nodes.describe(admin, wanted, own, unlisted));
      }
    }
  }

  /**
   * The base of the commands that set or remove dynamic broker settings. It asks for confirmation
   * if topics would inherit a retention that deletes records.
   */
  abstract static class Change extends OfNodes {
    @Mixin private Confirmation confirmation = new Confirmation();

    final void change(
        ClientFactory cluster, Map<String, String> set, List<String> unset, Output out) {
      try (Admin admin = cluster.admin()) {
        ResourceSettings nodes = settings(admin);
        if (RetentionPreview.affectsRetention(set, unset) && confirmation.isNeeded(out)) {
          try (Reports reports = cluster.reports()) {
            var _ =
                confirmation.ask(
                    out,
                    () ->
                        new RetentionPreview(admin, reports)
                            .previewBrokerChange(nodes, set, unset));
          }
        }
        SettingsPrinter printer = new SettingsPrinter(nodes, admin, out);
        if (unset.isEmpty()) {
          printer.set(set);
        } else {
          printer.unset(unset);
        }
      }
    }
  }

  @Command(
      name = "set",
      description = "Set dynamic values, which override the nodes' settings files.")
  static final class Set extends Change {
    @Parameters(
        arity = "1..*",
        paramLabel = "NAME=VALUE",
        description = "The settings, such as log.retention.ms=3d.")
    private Map<String, String> values = new LinkedHashMap<>();

    @Override
    protected void run(ClientFactory cluster, Output out) {
      change(cluster, values, List.of(), out);
    }
  }

  @Command(
      name = "unset",
      description = "Remove dynamic values that were set with 'barnabas cluster config set'.")
  static final class Unset extends Change {
    @Parameters(arity = "1..*", paramLabel = "NAME", description = "The settings.")
    private List<String> names = new ArrayList<>();

    @Override
    protected void run(ClientFactory cluster, Output out) {
      change(cluster, Map.of(), names, out);
    }
  }
}
