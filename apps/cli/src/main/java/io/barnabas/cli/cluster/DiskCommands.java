package io.barnabas.cli.cluster;

import io.barnabas.admin.InvalidArgumentException;
import io.barnabas.admin.balance.DiskMove;
import io.barnabas.admin.balance.ReplicaMove;
import io.barnabas.admin.client.MissingNode;
import io.barnabas.admin.client.Reports;
import io.barnabas.admin.client.Responses;
import io.barnabas.admin.cluster.BalancerText;
import io.barnabas.admin.cluster.BalancerView;
import io.barnabas.admin.cluster.LogDirView;
import io.barnabas.admin.units.Amounts;
import io.barnabas.cli.client.ClientCommand;
import io.barnabas.cli.text.Output;
import io.barnabas.cli.text.Table;
import io.barnabas.reports.json.Json;
import io.barnabas.reports.node.DiskReport;
import io.barnabas.reports.node.NodeQuery;
import io.barnabas.reports.node.NodeReport;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.Node;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The subcommands of {@code barnabas cluster} that show data directories and move replicas. */
final class DiskCommands {
  private DiskCommands() {}

  @Command(name = "disks", description = "Show the data directories and how full they are.")
  static final class Show extends ClientCommand.WithReports {
    private record Row(@Json.Inline LogDirView view, Optional<DiskReport.Strays> strays) {}

    @Option(names = "--topics", description = "Show each topic in each directory, largest first.")
    private boolean byTopic;

    private boolean isComplete;

    @Override
    protected void run(Admin admin, Reports reports, Output out) {
      List<Integer> brokers =
          new ArrayList<>(
              reports.brokers().stream().filter(it -> !it.isFenced()).map(Node::id).toList());
      Responses<NodeReport> responses = reports.ask(brokers, new NodeQuery());
      List<MissingNode> silent =
          responses.missing().stream().filter(MissingNode::isSilent).toList();
      silent.forEach(it -> out.warn(it.message()));
      brokers.removeAll(silent.stream().map(MissingNode::node).toList());
      isComplete = silent.isEmpty();
      Map<Integer, NodeReport> nodes = responses.byNode();
      List<Row> rows =
          LogDirView.list(admin, brokers).stream().map(view -> row(view, nodes)).toList();
      List<LogDirView> views = rows.stream().map(Row::view).toList();
      out.show(
          rows,
          () -> {
            out.line(byTopic ? topics(views) : directories(views));
            rows.forEach(row -> row.strays().ifPresent(it -> out.line(line(row.view(), it))));
          });
    }

    @Override
    protected int exitCode() {
      return isComplete ? 0 : 1;
    }

    private static Row row(LogDirView view, Map<Integer, NodeReport> nodes) {
      return Optional.ofNullable(nodes.get(view.node())).stream()
          .flatMap(node -> node.disks().stream())
          .filter(disk -> disk.directory().equals(view.directory()))
          .findFirst()
          .map(disk -> new Row(view.withReport(disk), disk.strays()))
          .orElseGet(() -> new Row(view, Optional.empty()));
    }

    private static String line(LogDirView view, DiskReport.Strays strays) {
      return "%s on node %s also has %s with %s: see 'barnabas explain node %s'."
          .formatted(
              view.directory(),
              view.node(),
              Amounts.count(strays.folders(), "stray folder"),
              Amounts.bytes(strays.bytes()),
              view.node());
    }

    private static Table directories(List<LogDirView> rows) {
      Table table = new Table(">NODE", "DIRECTORY", ">REPLICAS", ">DATA", ">FREE", ">OF", "STATE");
      for (LogDirView row : rows) {
        String state = row.isCordoned() ? "cordoned" : row.state();
        table.add(
            row.node(),
            row.directory(),
            Amounts.count(row.replicas()),
            Amounts.bytes(row.bytes()),
            bytes(row.usableBytes()),
            bytes(row.totalBytes()),
            row.isFull() ? "full" : state);
      }
      return table;
    }

    private static String bytes(OptionalLong amount) {
      return amount.isPresent() ? Amounts.bytes(amount.getAsLong()) : "-";
    }

    private static Table topics(List<LogDirView> rows) {
      Table table = new Table(">NODE", "DIRECTORY", "TOPIC", ">DATA");
      for (LogDirView row : rows) {
        row.bytesByTopic().entrySet().stream()
            .sorted(Map.Entry.<String, Long>comparingByValue().reversed())
            .forEach(topic ->
                table.add(
                    row.node(), row.directory(), topic.getKey(), Amounts.bytes(topic.getValue())));
      }
      return table;
    }
  }

  @Command(
      name = "move-to-disk",
      description = {
        "Start moving replicas to another data directory of their broker (JBOD). They stay"
            + " available.",
        "'barnabas cluster moves' shows the progress. To cancel a move, move the replicas back."
      })
  static final class MoveToDisk extends ClientCommand.WithAdmin {
    @Parameters(index = "0", paramLabel = "NODE", description = "The node.id of the broker.")
    private int node;

    @Parameters(
        index = "1",
        paramLabel = "DIRECTORY",
        description = "The target directory, as 'barnabas cluster disks' names it.")
    private String target = "";

    @Option(
        names = "--topic",
        paramLabel = "TOPIC[:PARTITIONS]",
        description = "Only replicas of these partitions, such as words:0,3. May be repeated.")
    private List<String> choices = new ArrayList<>();

    @Option(
        names = "--from",
        paramLabel = "DIRECTORY",
        description = "Only replicas in this directory.")
    private @Nullable String source;

    @Override
    protected void run(Admin admin, Output out) {
      if (choices.isEmpty() && source == null) {
        throw new InvalidArgumentException("Say which replicas, with --topic, --from or both.");
      }
      int count = new DiskMove(node, target, Optional.ofNullable(source), choices).start(admin);
      out.show(
          Map.of("movingReplicas", count),
          count == 0
              ? "Node %s has no such replica in another directory.".formatted(node)
              : "Began to move %s to %s.".formatted(Amounts.count(count, "replica"), target));
    }
  }

  @Command(
      name = "moves",
      description =
          "Show the running and queued reassignments with their causes and progress, and the moves"
              + " between disks.")
  static final class Moves extends ClientCommand.WithReports {

    @Override
    protected void run(Admin admin, Reports reports, Output out) {
      Optional<BalancerView> balancer = BalancerView.readAll(reports);
      List<ReplicaMove> moves =
          ReplicaMove.list(admin, balancer.map(BalancerView::moves).orElse(List.of()));
      Table table = new Table("TOPIC", ">PARTITION", "MOVES", "PROGRESS", "BECAUSE");
      for (ReplicaMove move : moves) {
        Optional<BalancerView.Move> managed =
            move instanceof ReplicaMove.ToNodes nodes ? nodes.balancer() : Optional.empty();
        table.add(
            move.id().topic(),
            move.id().partition(),
            text(move),
            managed.map(BalancerText::progress),
            managed.map(it -> it.reason().text()));
      }
      out.show(moves, table, "No replica is being moved.");
      balancer
          .filter(BalancerView::hasMoves)
          .ifPresent(view -> BalancerText.lines(view).forEach(out::progress));
    }

    private static String text(ReplicaMove move) {
      return switch (move) {
        case ReplicaMove.ToNodes nodes ->
            "from the nodes %s to %s".formatted(Table.text(nodes.from()), Table.text(nodes.to()));
        case ReplicaMove.ToDisk disk ->
            "on node %s to %s, %s behind"
                .formatted(disk.node(), disk.directory(), Amounts.count(disk.lag(), "record"));
      };
    }
  }
}
