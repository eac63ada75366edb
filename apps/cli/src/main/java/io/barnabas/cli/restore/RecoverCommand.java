package io.barnabas.cli.restore;

import io.barnabas.admin.AdminException;
import io.barnabas.admin.InvalidArgumentException;
import io.barnabas.admin.units.Amounts;
import io.barnabas.api.StartupException;
import io.barnabas.cli.options.PropertiesFile;
import io.barnabas.cli.text.Output;
import io.barnabas.cli.text.Table;
import io.barnabas.console.ConsoleSettings;
import io.barnabas.reports.json.Json;
import io.barnabas.server.ClusterRecovery;
import io.barnabas.server.ClusterRecovery.Other;
import io.barnabas.server.ClusterRecovery.Report;
import io.barnabas.settings.NodeSettings;
import io.barnabas.settings.SettingsException;
import io.barnabas.world.real.RealWorld;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
    name = "recover",
    description = {
      "Recover a cluster that has permanently lost the majority of its voters.",
      "",
      "Stop a controller that still has its data, and run this command there with"
          + " that node's settings. Without --give-up it changes nothing, and shows this"
          + " node's metadata and what may be lost. If several controllers still have"
          + " their data, use the one with the newest last change: compare the epochs"
          + " first, then the entry numbers.",
      "",
      "Afterwards start this node first, then the others. They join its new"
          + " quorum, whatever metadata is on their disks."
    })
public final class RecoverCommand implements Callable<Integer> {
  private static final int MAX_LISTED_PARTITIONS = 10;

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
          "Declare these controllers lost, with any newer metadata records that they"
              + " have, and bootstrap a new quorum. Name all other controllers, such as 2,3.")
  private List<Integer> givenUp = List.of();

  @Option(names = "--json", description = "Print JSON.")
  private boolean json;

  @Override
  public Integer call() {
    Output out = new Output(System.out, json);
    try (ClusterRecovery recovery = ClusterRecovery.open(RealWorld.create(), settings())) {
      Report report = recovery.report();
      if (givenUp.isEmpty()) {
        printOutcome(out, json(report, OptionalInt.empty()), text(report));
      } else {
        requireOtherControllersLost(report);
        int quorumGeneration = recovery.rebootstrap();
        printOutcome(
            out, json(report, OptionalInt.of(quorumGeneration)), outcome(report, quorumGeneration));
      }
      return 0;
    } catch (StartupException | IOException e) {
      throw new AdminException(String.valueOf(e.getMessage()), e);
    } finally {
      out.flush();
    }
  }

  private static void printOutcome(Output out, Outcome outcome, String text) {
    out.show(outcome, () -> text.lines().forEach(out::line));
  }

  private static String outcome(Report report, int quorumGeneration) {
    return "The cluster %s has a new quorum with the metadata of node %s (generation %s).\n"
            .formatted(report.clusterId(), report.nodeId(), quorumGeneration)
        + "Start this node first, then the others: they join it, whatever is on their disks.";
  }

  private NodeSettings settings() {
    Map<String, String> all = new LinkedHashMap<>();
    if (file != null) {
      PropertiesFile.read(file)
          .forEach((name, value) -> all.put(String.valueOf(name), String.valueOf(value)));
    }
    all.putAll(settings);
    try {
      return ConsoleSettings.CATALOG.parse(all);
    } catch (SettingsException e) {
      throw new AdminException(String.valueOf(e.getMessage()), e);
    }
  }

  private void requireOtherControllersLost(Report report) {
    List<Other> running = report.running();
    if (!running.isEmpty()) {
      throw new AdminException(reachableControllersMessage(running));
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

  private static String reachableControllersMessage(List<Other> running) {
    return "These controllers can be reached, and may have newer metadata: "
        + names(running)
        + ". Start this node: the cluster recovers by itself if a majority of the controllers have"
        + " their data. If it does not, stop all controllers and repeat this command.";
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
      text.append("\nNothing was changed. To recover the cluster with this node's metadata, add");
      text.append(" --give-up ").append(ids(report.others())).append('.');
    } else {
      text.append("Nothing was changed. ").append(reachableControllersMessage(report.running()));
    }
    return text.toString();
  }

  private static List<String> losses(Report report) {
    List<String> losses = new ArrayList<>();
    losses.add("What may be lost:");
    losses.add("- metadata records after that change: new topics, settings, voters");
    losses.add("- records that were written while this node was stopped or behind");
    List<String> partitions = report.elsewhere();
    if (!partitions.isEmpty()) {
      int more = partitions.size() - MAX_LISTED_PARTITIONS;
      losses.add(
          "- partitions that have no in-sync replica on this node: they stay offline until a broker"
              + " of their ISR is back with its disk. Once all of these are back with empty disks,"
              + " or unregistered, the newest replica that is left leads; a partition without any"
              + " is lost: "
              + partitions.stream().limit(MAX_LISTED_PARTITIONS).collect(Collectors.joining(", "))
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

  private record Outcome(
      String clusterId,
      int node,
      Path directory,
      long lastEpoch,
      long lastEntry,
      long topics,
      long partitions,
      List<String> withoutReplicaInSync,
      List<Controller> controllers,
      @Json.OmitEmpty OptionalInt founding) {}

  private record Controller(int node, String address, boolean isReachable, boolean isEmpty) {}

  private static Outcome json(Report it, OptionalInt quorumGeneration) {
    List<Controller> controllers =
        it.others().stream()
            .map(each ->
                new Controller(
                    each.nodeId(),
                    each.address(),
                    each.hasMetadata() || each.waits(),
                    each.waits()))
            .toList();
    return new Outcome(
        it.clusterId(),
        it.nodeId(),
        it.directory(),
        it.lastEpoch(),
        it.lastEntry(),
        it.topics(),
        it.partitions(),
        it.elsewhere(),
        controllers,
        quorumGeneration);
  }
}
