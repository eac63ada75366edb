package io.barnabas.admin.explain.topic;

import io.barnabas.admin.client.Responses;
import io.barnabas.admin.cluster.RecordLosses;
import io.barnabas.admin.explain.Finding;
import io.barnabas.admin.explain.ShellCommand;
import io.barnabas.admin.explain.Step;
import io.barnabas.admin.explain.TopicCause;
import io.barnabas.admin.units.Amounts;
import io.barnabas.reports.replicas.Losses;
import io.barnabas.reports.replicas.SetAsideReport;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.stream.Stream;

/** The files that recovery or a truncation has set aside. All folders share one note. */
public final class SetAsideFindings {
  private record Found(int node, SetAsideReport.Folder folder) {
    String what() {
      return "Node %s has set aside %s of %s%s."
          .formatted(
              node,
              Amounts.bytes(folder.bytes()),
              folder.partition().orElse("its journal"),
              folder.path().map(path -> " in " + path).orElse(""));
    }

    String line() {
      return what() + folder.reason().map(reason -> " " + reason).orElse("");
    }
  }

  private SetAsideFindings() {}

  /**
   * Returns the errors about unaccepted record losses, followed by the note about files that were
   * set aside.
   */
  public static List<Finding> of(Responses<SetAsideReport> responses) {
    return Stream.concat(
            RecordLosses.fromReports(responses.byNode()).findings().stream()
                .map(each -> each.onNode(OptionalInt.empty())),
            note(responses).stream())
        .toList();
  }

  /**
   * Returns one note about all folders that the nodes have set aside. It is empty if there are
   * none, or if all are unaccepted losses, which have findings of their own. Nodes of earlier
   * releases give no report.
   */
  public static Optional<Finding> note(Responses<SetAsideReport> responses) {
    Map<Integer, SetAsideReport> reports = responses.byNode();
    if (reports.values().stream()
        .allMatch(it -> it.total() == it.losses().map(Losses::total).orElse(0))) {
      return Optional.empty();
    }
    List<Found> found = new ArrayList<>();
    reports.forEach(
        (node, report) -> report.newest().forEach(it -> found.add(new Found(node, it))));
    found.sort(Comparator.comparingLong((Found each) -> each.folder().timeMs()).reversed());
    return found.stream()
        .findFirst()
        .map(newest ->
            (found.size() == 1
                    ? singleFolderFinding(newest)
                    : multipleFoldersFinding(reports, found))
                .steps(steps(newest)));
  }

  private static Finding singleFolderFinding(Found only) {
    Finding finding =
        Finding.of(TopicCause.FILES_SET_ASIDE, only.what()).since(only.folder().timeMs());
    return only.folder().reason().map(finding::because).orElse(finding);
  }

  private static Finding multipleFoldersFinding(
      Map<Integer, SetAsideReport> reports, List<Found> found) {
    long total = reports.values().stream().mapToLong(SetAsideReport::total).sum();
    List<String> lines = found.stream().limit(SetAsideReport.MAX_FOLDERS).map(Found::line).toList();
    String what =
        "%s with %s are set aside on %s.%s"
            .formatted(
                Amounts.count(total, "folder"),
                Amounts.bytes(reports.values().stream().mapToLong(SetAsideReport::bytes).sum()),
                Amounts.nodes(found.stream().map(Found::node).distinct().sorted().toList()),
                total > lines.size() ? " These are the newest:" : "");
    return Finding.of(TopicCause.FILES_SET_ASIDE, what).details(lines);
  }

  private static List<Step> steps(Found newest) {
    Optional<String> path = newest.folder().path();
    if (path.isEmpty()) {
      return List.of(Step.of("The folder and the reason need Describe on the cluster."));
    }
    return List.of(
        Step.onNode(
            ("See what such a folder has, on the machine of node %s. The command exits with 1 if"
                    + " the folder has corrupt batches.")
                .formatted(newest.node()),
            ShellCommand.of("log dump --records", path.get())),
        Step.of("Delete the folder when you no longer need it. The node does not use it."));
  }
}
