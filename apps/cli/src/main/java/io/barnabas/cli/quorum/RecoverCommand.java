package io.barnabas.cli.quorum;

import io.barnabas.admin.AdminException;
import io.barnabas.admin.InvalidArgumentException;
import io.barnabas.admin.units.Amounts;
import io.barnabas.cli.options.HelpOption;
import io.barnabas.cli.options.PropertiesFile;
import io.barnabas.cli.text.Output;
import io.barnabas.cli.text.Table;
import io.barnabas.server.ClusterRecovery;
import io.barnabas.server.ClusterRecovery.Other;
import io.barnabas.server.ClusterRecovery.Report;
import io.barnabas.server.StartupException;
import io.barnabas.settings.NodeSettings;
import io.barnabas.settings.SettingsException;
import io.barnabas.world.real.RealWorld;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code barnabas cluster recover}. */
@Command(
    name = "recover",
    description = {
      "Bring a cluster back when most of its controllers are lost for good.",
      "",
      "Run it on a controller that still has its data, while that node is stopped, with the"
          + " settings that it starts with. Without --give-up it changes nothing, and shows this"
          + " node's metadata and the possible losses. If several controllers still have their"
          + " data, go on with the one whose last change is the newest. Compare the epochs first,"
          + " then the entries.",
      "",
      "Afterwards start this node first, then the others: they join it, whatever is on their"
          + " disks."
    })
public final class RecoverCommand implements Callable<Integer> {
  private static final int MOST_NAMED = 10;

  @Option(
      names = {"-c", "--config"},
      paramLabel = "FILE",
      description = "The settings file of the node.")
  private @Nullable Path file;

  @Option(
      names = {"-o", "--setting"},
      paramLabel = "NAME=VALUE",
      description = "A setting, which overrides the file. May be repeated.")
  private Map<String, String> settings = new LinkedHashMap<>();

  @Option(
      names = "--give-up",
      paramLabel = "ID",
      split = ",",
      description =
          "Give up these controllers and their last decisions, and found the cluster"
              + " anew. Name all other controllers, such as 2,3.")
  private List<Integer> givenUp = List.of();

  @Option(names = "--json", description = "Print JSON, for programs.")
  private boolean json;

  @SuppressWarnings("unused") // The parser acts on it.
  @Mixin
  private HelpOption help = new HelpOption();

  @Override
  public Integer call() {
    Output out = new Output(System.out, json);
    try (ClusterRecovery recovery = ClusterRecovery.open(RealWorld.create(), settings())) {
      Report report = recovery.report();
      if (givenUp.isEmpty()) {
        tell(out, json(report), text(report));
      } else {
        refuseUnlessLost(report);
        int founding = recovery.foundAnew();
        Map<String, @Nullable Object> all = json(report);
        all.put("founding", founding);
        tell(out, all, outcome(report, founding));
      }
      return 0;
    } catch (StartupException | IOException e) {
      throw new AdminException(String.valueOf(e.getMessage()), e);
    } finally {
      out.flush();
    }
  }

  private static void tell(Output out, Map<String, @Nullable Object> forPrograms, String text) {
    if (out.isJson()) {
      out.json(forPrograms);
    } else {
      text.lines().forEach(out::line);
    }
  }

  private static String outcome(Report report, int founding) {
    return "The cluster "
        + report.clusterId()
        + " begins anew with what node "
        + report.nodeId()
        + " has (founding "
        + founding
        + ").\nStart this node first, then the others: they join it, whatever is on their disks.";
  }

  private NodeSettings settings() {
    Map<String, String> all = new LinkedHashMap<>();
    if (file != null) {
      PropertiesFile.read(file)
          .forEach((name, value) -> all.put(String.valueOf(name), String.valueOf(value)));
    }
    all.putAll(settings);
    try {
      return NodeSettings.parse(all);
    } catch (SettingsException e) {
      throw new AdminException(String.valueOf(e.getMessage()), e);
    }
  }

  private void refuseUnlessLost(Report report) {
    List<Other> running = report.running();
    if (!running.isEmpty()) {
      throw new AdminException(reachable(running));
    }
    TreeSet<Integer> others =
        report.others().stream().map(Other::nodeId).collect(Collectors.toCollection(TreeSet::new));
    if (!others.equals(new TreeSet<>(givenUp))) {
      throw new InvalidArgumentException(
          "The other controllers of this cluster are "
              + names(report.others())
              + ": name all of them in --give-up, or none.");
    }
  }

  private static String reachable(List<Other> running) {
    return "These controllers can be reached, and may have newer metadata: "
        + names(running)
        + ". Start this node: the cluster goes on by itself if most controllers have their data. If"
        + " it does not, stop all controllers and repeat this command.";
  }

  private static String names(List<Other> controllers) {
    return controllers.stream().map(Other::toString).collect(Collectors.joining(", "));
  }

  private static String text(Report report) {
    Table others = new Table("controller", "address", "state");
    report.others().forEach(other -> others.add(other.nodeId(), other.address(), state(other)));
    StringBuilder text = new StringBuilder();
    text.append("cluster      ").append(report.clusterId());
    text.append("\nnode         ").append(report.nodeId()).append(", ").append(report.directory());
    text.append("\nlast change  epoch ").append(report.lastEpoch());
    text.append(", entry ").append(report.lastEntry());
    text.append("\ntopics       ").append(Amounts.count(report.topics())).append(", with ");
    text.append(Amounts.count(report.partitions(), "partition")).append("\n\n");
    text.append(others).append("\n\n");
    if (report.running().isEmpty()) {
      losses(report).forEach(line -> text.append(line).append('\n'));
      text.append("\nNothing was changed. To bring the cluster back with what this node has, add");
      text.append(" --give-up ").append(ids(report.others())).append('.');
    } else {
      text.append("Nothing was changed. ").append(reachable(report.running()));
    }
    return text.toString();
  }

  private static List<String> losses(Report report) {
    List<String> losses = new ArrayList<>();
    losses.add("What may be lost:");
    losses.add("- what the cluster decided after that change: new topics, settings, votes");
    losses.add("- records that were written while this node was stopped or behind");
    List<String> partitions = report.elsewhere();
    if (!partitions.isEmpty()) {
      int more = partitions.size() - MOST_NAMED;
      losses.add(
          "- partitions that have no replica in sync on this node: they stay offline until a broker"
              + " that had one in sync is back with its disk. Once all of these are back with empty"
              + " disks, or unregistered, the newest replica that is left leads; a partition"
              + " without any is lost: "
              + partitions.stream().limit(MOST_NAMED).collect(Collectors.joining(", "))
              + (more > 0 ? " and " + more + " more" : ""));
    }
    return losses;
  }

  private static String ids(List<Other> others) {
    return others.stream().map(o -> String.valueOf(o.nodeId())).collect(Collectors.joining(","));
  }

  private static String state(Other other) {
    if (other.waits()) {
      return "runs with an empty directory, and waits";
    }
    return other.hasMetadata() ? "can be reached" : "cannot be reached";
  }

  private static Map<String, @Nullable Object> json(Report report) {
    Map<String, @Nullable Object> all = new LinkedHashMap<>();
    all.put("clusterId", report.clusterId());
    all.put("node", report.nodeId());
    all.put("directory", report.directory().toString());
    all.put("lastEpoch", report.lastEpoch());
    all.put("lastEntry", report.lastEntry());
    all.put("topics", report.topics());
    all.put("partitions", report.partitions());
    all.put("withoutReplicaInSync", report.elsewhere());
    all.put(
        "controllers",
        report.others().stream()
            .map(
                other ->
                    Map.of(
                        "node",
                        other.nodeId(),
                        "address",
                        other.address(),
                        "reachable",
                        other.hasMetadata() || other.waits(),
                        "empty",
                        other.waits()))
            .toList());
    return all;
  }
}
