package io.barnabas.cli.client;

import io.barnabas.admin.InvalidArgumentException;
import io.barnabas.cli.options.CommandGroup;
import io.barnabas.cli.text.Output;
import io.barnabas.cli.text.Table;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.FeatureMetadata;
import org.apache.kafka.clients.admin.FeatureUpdate;
import org.apache.kafka.clients.admin.FeatureUpdate.UpgradeType;
import org.apache.kafka.clients.admin.FinalizedVersionRange;
import org.apache.kafka.clients.admin.UpdateFeaturesOptions;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code barnabas cluster features}. */
@Command(
    name = "features",
    description = "Show and change the levels of features, such as barnabas.version.",
    subcommands = {
      ClusterFeatures.Show.class,
      ClusterFeatures.Upgrade.class,
      ClusterFeatures.Downgrade.class
    })
final class ClusterFeatures extends CommandGroup {
  /** {@code barnabas cluster features list}. */
  @Command(
      name = "list",
      description = "List the cluster's levels, and those that a node supports.")
  static final class Show extends ClusterCommand.WithAdmin {
    @Override
    void run(Admin admin, Output out) {
      FeatureMetadata features = Cluster.await(admin.describeFeatures().featureMetadata());
      Table table = new Table("FEATURE", ">LEVEL", ">LOWEST", ">HIGHEST");
      List<Map<String, Object>> all = new ArrayList<>();
      new TreeMap<>(features.supportedFeatures())
          .forEach(
              (name, supported) -> {
                // A cluster does not name the features at level 0.
                FinalizedVersionRange finalized = features.finalizedFeatures().get(name);
                int level = finalized == null ? 0 : finalized.maxVersionLevel();
                table.add(name, level, supported.minVersion(), supported.maxVersion());
                Map<String, Object> json = new LinkedHashMap<>();
                json.put("feature", name);
                json.put("level", level);
                json.put("lowest", (int) supported.minVersion());
                json.put("highest", (int) supported.maxVersion());
                all.add(json);
              });
      if (out.isJson()) {
        out.json(all);
      } else {
        out.line(table);
      }
    }
  }

  /** Changes levels in one direction, all or nothing. */
  private abstract static class Change extends ClusterCommand.WithAdmin {
    @Parameters(arity = "1..*", paramLabel = "FEATURE=LEVEL", description = "The new levels.")
    private Map<String, Short> levels = new LinkedHashMap<>();

    private final UpgradeType direction;

    Change(UpgradeType direction) {
      this.direction = direction;
    }

    @Override
    final void run(Admin admin, Output out) {
      int lowest = direction == UpgradeType.UPGRADE ? 1 : 0;
      Map<String, FeatureUpdate> updates = new LinkedHashMap<>();
      Map<String, Integer> json = new LinkedHashMap<>();
      levels.forEach(
          (name, level) -> {
            if (name.isBlank() || level < lowest) {
              throw new InvalidArgumentException(
                  "Name a feature and a level of %s or more.".formatted(lowest));
            }
            updates.put(name, new FeatureUpdate(level, direction));
            json.put(name, level.intValue());
          });
      Cluster.await(admin.updateFeatures(updates, new UpdateFeaturesOptions()).all());
      if (out.isJson()) {
        out.json(json);
      } else {
        levels.forEach(
            (name, level) -> out.line("The cluster is at %s %s.".formatted(name, level)));
      }
    }
  }

  /** {@code barnabas cluster features upgrade}. */
  @Command(name = "upgrade", description = "Raise levels. All nodes must support the new ones.")
  static final class Upgrade extends Change {
    Upgrade() {
      super(UpgradeType.UPGRADE);
    }
  }

  /** {@code barnabas cluster features downgrade}. */
  @Command(name = "downgrade", description = "Lower levels, unless that would lose metadata.")
  static final class Downgrade extends Change {
    Downgrade() {
      super(UpgradeType.SAFE_DOWNGRADE);
    }
  }
}
