package io.barnabas.cli.cluster;

import io.barnabas.admin.config.Feature;
import io.barnabas.cli.client.ClientCommand;
import io.barnabas.cli.options.CommandGroup;
import io.barnabas.cli.text.Output;
import io.barnabas.cli.text.Table;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.FeatureUpdate.UpgradeType;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

@Command(
    name = "features",
    description = "Show and change feature levels, such as barnabas.version.",
    subcommands = {
      ClusterFeatures.Show.class,
      ClusterFeatures.Upgrade.class,
      ClusterFeatures.Downgrade.class
    })
final class ClusterFeatures extends CommandGroup {
  @Command(
      name = "list",
      description = "List the finalized feature levels, and the range that a node supports.")
  static final class Show extends ClientCommand.WithAdmin {
    @Override
    protected void run(Admin admin, Output out) {
      List<Feature> all = Feature.list(admin);
      Table table = new Table("FEATURE", ">LEVEL", ">LOWEST", ">HIGHEST");
      all.forEach(each -> table.add(each.feature(), each.level(), each.lowest(), each.highest()));
      out.show(all, () -> out.line(table));
    }
  }

  /**
   * The base of the commands that upgrade or downgrade feature levels. Either all given levels
   * change, or none does.
   */
  abstract static class Change extends ClientCommand.WithAdmin {
    @Parameters(arity = "1..*", paramLabel = "FEATURE=LEVEL", description = "The new levels.")
    private Map<String, Short> levels = new LinkedHashMap<>();

    private final UpgradeType direction;

    Change(UpgradeType direction) {
      this.direction = direction;
    }

    @Override
    protected final void run(Admin admin, Output out) {
      Feature.update(admin, levels, direction);
      out.show(
          levels,
          () ->
              levels.forEach(
                  (name, level) -> out.line("The cluster is at %s %s.".formatted(name, level))));
    }
  }

  @Command(
      name = "upgrade",
      description = "Raise feature levels. All nodes must support the new levels.")
  static final class Upgrade extends Change {
    Upgrade() {
      super(UpgradeType.UPGRADE);
    }
  }

  @Command(
      name = "downgrade",
      description = "Lower feature levels, unless that would lose metadata.")
  static final class Downgrade extends Change {
    Downgrade() {
      super(UpgradeType.SAFE_DOWNGRADE);
    }
  }
}
