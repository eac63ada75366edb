package io.barnabas.takeover.plan;

import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.cluster.ClusterDefaults;
import io.barnabas.metadata.partition.Elections;
import io.barnabas.settings.GivenSetting;
import io.barnabas.settings.NodeSettings;
import io.barnabas.settings.SettingCatalog;
import io.barnabas.settings.SettingsException;
import io.barnabas.takeover.findings.Findings;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * One node's settings, from its server.properties and the command line.
 *
 * @param refusals the reasons why Barnabas would not start with these settings
 * @param settings the parsed settings; only the node's ID and directories if there are refusals
 */
public record NodeFile(Map<String, String> given, List<String> refusals, NodeSettings settings) {
  private static final Set<String> PLACES =
      Set.of("node.id", "broker.id", "log.dirs", "log.dir", "metadata.log.dir");

  /** Maps settings that Kafka 3 uses but Barnabas ignores to the settings that replace them. */
  private static final Map<String, String> REPLACED =
      Map.of(
          "advertised.host.name", "advertised.listeners",
          "advertised.port", "advertised.listeners",
          "delegation.token.master.key", "delegation.token.secret.key");

  /**
   * Reads the settings.
   *
   * @throws SettingsException if not even the node's ID and directories are valid
   */
  public static NodeFile of(SettingCatalog catalog, Map<String, String> given)
      throws SettingsException {
    try {
      return new NodeFile(given, List.of(), catalog.parse(given));
    } catch (SettingsException e) {
      Map<String, String> places = new HashMap<>(given);
      places.keySet().retainAll(PLACES);
      return new NodeFile(
          given, e.refused().stream().map(GivenSetting::refusal).toList(), catalog.parse(places));
    }
  }

  /**
   * Returns the configured value of a setting, or empty if it is unset or blank. Placeholders are
   * resolved if Barnabas knows the setting.
   */
  public Optional<String> text(String name) {
    return settings
        .values()
        .givenText(name)
        .or(() -> Optional.ofNullable(given.get(name)))
        .map(String::strip)
        .filter(value -> !value.isEmpty());
  }

  public boolean isBroker() {
    return text("process.roles").orElse("broker").contains("broker");
  }

  /**
   * Returns all of the node's directories without duplicates: first the metadata directory, then
   * log.dirs.
   */
  public List<Path> directories() {
    return Stream.concat(Stream.of(settings.metadataLogDir()), settings.logDirs().stream())
        .distinct()
        .toList();
  }

  /**
   * Records an obstacle for each setting with which this node would not serve the cluster as Kafka
   * did.
   */
  public void check(Plan plan, Findings findings) {
    ClusterImage image = plan.image();
    if (text("listeners").isEmpty()) {
      findings.obstacle(
          "Without the setting listeners, Barnabas listens only on 127.0.0.1:9092. Add"
              + " listeners=PLAINTEXT://:%s, as Kafka had it."
                  .formatted(text("port").orElse("9092")));
    }
    REPLACED.forEach((old, now) -> {
      if (text(old).isPresent() && text(now).isEmpty()) {
        findings.obstacle("Barnabas ignores the setting %s. Add %s.".formatted(old, now));
      }
    });
    for (String quota : List.of("quota.producer.default", "quota.consumer.default")) {
      text(quota)
          .ifPresent(_ ->
              findings.obstacle(
                  "Barnabas ignores %s. Replace it by a default client quota.".formatted(quota)));
    }
    if (Boolean.parseBoolean(text("zookeeper.metadata.migration.enable").orElse(""))) {
      findings.obstacle(
          "A migration from ZooKeeper to KRaft is enabled. Finalize it or revert it first.");
    }
    if (text("cluster.id").filter(id -> !id.equals(image.clusterId())).isPresent()) {
      findings.obstacle(
          "Kafka's cluster ID is %s. Correct the setting cluster.id.".formatted(image.clusterId()));
    }
    String minimum = text(Elections.MIN_INSYNC_REPLICAS).orElse("1");
    String planned = ClusterDefaults.minInsyncReplicas(image).orElseThrow();
    if (isBroker() && plan.hasMinimumOfFile() && !minimum.equals(planned)) {
      findings.obstacle(
          ("This broker has min.insync.replicas=%s, and the plan has %s from another broker's"
                  + " file. Barnabas has one value for all: make the files agree.")
              .formatted(minimum, planned));
    }
  }

  /**
   * Reminds the operator that all brokers' files must have the same min.insync.replicas, which a
   * check of one node cannot verify before the downtime.
   */
  public void noteSharedSettings(Plan plan, Findings findings) {
    if (isBroker() && plan.hasMinimumOfFile() && plan.image().brokers().size() > 1) {
      text(Elections.MIN_INSYNC_REPLICAS)
          .filter(minimum -> !minimum.equals("1"))
          .map("The files of all brokers must have min.insync.replicas=%s, as this one."::formatted)
          .ifPresent(findings::note);
    }
  }
}
