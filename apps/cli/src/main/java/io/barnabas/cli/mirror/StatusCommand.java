package io.barnabas.cli.mirror;

import io.barnabas.admin.client.Reports;
import io.barnabas.admin.explain.Finding;
import io.barnabas.admin.explain.mirror.MirrorFindings;
import io.barnabas.admin.mirror.MirrorView;
import io.barnabas.admin.mirror.Mirrors;
import io.barnabas.admin.units.Amounts;
import io.barnabas.admin.units.Times;
import io.barnabas.cli.client.ClientFactory;
import io.barnabas.cli.explain.ExplanationText;
import io.barnabas.cli.options.WatchOption;
import io.barnabas.cli.text.Output;
import io.barnabas.cli.text.Table;
import io.barnabas.reports.json.Json;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.clients.admin.Admin;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

@Command(
    name = "status",
    description = {
      "Show a mirror's lag, its problems, and what it leaves out.",
      "The exit code is 3 if it has a problem."
    })
final class StatusCommand extends MirrorCommand.Named {
  @Mixin private WatchOption watch = new WatchOption();

  private boolean isHealthy;

  private record Status(@Json.Inline MirrorView view, boolean isHealthy, List<Finding> findings) {}

  @Override
  void run(String mirror, ClientFactory cluster, Reports reports, Output out) {
    try (Admin admin = cluster.admin()) {
      watch.run(
          out,
          () -> {
            MirrorView view = Mirrors.named(reports, mirror);
            List<Finding> findings = new MirrorFindings(view, Optional.empty()).all(admin, reports);
            isHealthy = findings.stream().noneMatch(Finding::isProblem);
            out.show(
                new Status(view, isHealthy, findings), () -> print(view, findings, cluster, out));
          });
    }
  }

  @Override
  protected int exitCode() {
    return isHealthy ? 0 : MirrorCommand.PROBLEM;
  }

  private static void print(
      MirrorView view, List<Finding> findings, ClientFactory cluster, Output out) {
    out.line(
        "Mirror %s of %s, topics '%s': %s.%s"
            .formatted(
                view.name(),
                view.source(),
                view.selection(),
                MirrorText.state(view),
                view.topics().isEmpty() ? "" : " Lag: %s.".formatted(view.lag().inWords())));
    if (view.bytesPerSecond() > 0) {
      out.line("Each node fetches at most %s/s.".formatted(Amounts.bytes(view.bytesPerSecond())));
    }
    Table table = new Table("TOPIC", ">PARTITIONS", "STATE", ">LAG", ">BEHIND");
    for (MirrorView.Topic each : view.topics()) {
      table.add(
          each.name(),
          each.partitions(),
          MirrorText.state(view, each),
          each.lag().lagRecords().map(Amounts::count),
          each.lag().lagMs().map(Amounts::duration));
    }
    view.promoted()
        .forEach(it -> table.add(it.name(), it.endOffsets().size(), "promoted", "-", "-"));
    if (!view.topics().isEmpty() || !view.promoted().isEmpty()) {
      out.line(table);
    }
    MirrorText.printLeftOut(view.leftOut(), out);
    for (Finding finding : findings) {
      out.line("");
      ExplanationText.lines(finding, Times.nowMs(), cluster::withConnectionOptions)
          .forEach(out::line);
    }
  }
}
