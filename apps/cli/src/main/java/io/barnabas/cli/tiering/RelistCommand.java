package io.barnabas.cli.tiering;

import io.barnabas.admin.AdminException;
import io.barnabas.admin.Blocking;
import io.barnabas.admin.ErrorMessages;
import io.barnabas.admin.client.Reports;
import io.barnabas.admin.client.Responses;
import io.barnabas.admin.units.Durations;
import io.barnabas.admin.units.Times;
import io.barnabas.cli.client.ClientCommand;
import io.barnabas.cli.text.Output;
import io.barnabas.cli.text.Table;
import io.barnabas.reports.tiering.RelistRequest;
import io.barnabas.reports.tiering.RelistRequest.Outcome;
import io.barnabas.reports.tiering.RelistRequest.Response;
import io.barnabas.world.real.RealWorld;
import java.time.Duration;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.clients.admin.Admin;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
    name = "relist",
    description = {
      "Scan the bucket, and restore the entries of remote segments that"
          + " __remote_segments has lost.",
      "It deletes nothing, and may be repeated. Recently deleted records may return."
    })
final class RelistCommand extends ClientCommand.WithReports {
  private static final int POLL_MS = 500;

  @Parameters(
      paramLabel = "TOPIC",
      arity = "0..1",
      description = "The topic. Default: all tiered topics.")
  private Optional<String> topic = Optional.empty();

  @Option(
      names = "--timeout",
      paramLabel = "TIME",
      description = "How long to wait for the brokers. Default: 10m.")
  private String timeout = "10m";

  @Override
  protected void run(Admin admin, Reports reports, Output out) {
    Duration limit = Durations.parse("--timeout", timeout);
    List<Outcome> outcomes = await(reports, limit);
    Table table = new Table("TOPIC", ">PARTITION", ">SEGMENTS LISTED", ">START", "OLDER SEGMENTS");
    for (Outcome each : outcomes) {
      String older = each.hasGap() ? "unreadable" : "none";
      table.add(each.topic(), each.partition(), each.segments(), each.startOffset(), older);
    }
    out.show(outcomes, table, "No unlisted segment precedes the records on the leaders' disks.");
    if (outcomes.stream().anyMatch(Outcome::hasGap)) {
      throw new AdminException(
          "Some segments stay unreadable, because the objects that follow them are missing. Put"
              + " those back and repeat this, or delete the records up to and including the"
              + " start.");
    }
  }

  private List<Outcome> await(Reports reports, Duration limit) {
    RelistRequest request = new RelistRequest(RealWorld.create().randomness().nextLong(), topic);
    long startMs = Times.nowMs();
    // Outcomes are collected across polls, because a broker stops reporting a finished partition
    // when it loses the leadership.
    Set<Outcome> outcomes = new LinkedHashSet<>();
    while (true) {
      Responses<Response> responses = reports.ask(TieringCommand.activeBrokers(reports), request);
      int partitions = TieringCommand.firstResponse(responses).partitions();
      if (partitions == 0) {
        throw new AdminException(
            topic
                .map(name -> "There is no tiered topic " + name + ".")
                .orElse("No topic is tiered."));
      }
      Collection<Response> all = responses.byNode().values();
      all.forEach(response -> outcomes.addAll(response.outcomes()));
      int finished = all.stream().mapToInt(Response::finished).sum();
      if (finished == partitions) {
        return outcomes.stream()
            .sorted(Comparator.comparing(Outcome::topic).thenComparingInt(Outcome::partition))
            .toList();
      }
      if (Times.nowMs() - startMs >= limit.toMillis()) {
        String failure =
            all.stream()
                .flatMap(response -> response.failure().stream())
                .map(reason -> " One fails: " + ErrorMessages.sentence(reason))
                .findFirst()
                .orElse("");
        throw new AdminException(
            "Only %s of %s partitions are finished. The others continue, if they have a leader.%s"
                .formatted(finished, partitions, failure));
      }
      Blocking.sleep(POLL_MS);
    }
  }
}
