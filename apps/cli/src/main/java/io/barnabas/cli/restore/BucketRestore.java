package io.barnabas.cli.restore;

import io.barnabas.admin.AdminException;
import io.barnabas.admin.Blocking;
import io.barnabas.admin.client.Reports;
import io.barnabas.admin.units.Amounts;
import io.barnabas.admin.units.Durations;
import io.barnabas.admin.units.Times;
import io.barnabas.cli.text.Output;
import io.barnabas.cli.text.Table;
import io.barnabas.metadata.settings.SchemasProtection;
import io.barnabas.reports.tiering.RestoreQuery;
import io.barnabas.reports.tiering.RestoreReport;
import io.barnabas.reports.tiering.RestoreReport.Origin;
import io.barnabas.reports.tiering.RestoreReport.Outcome;
import io.barnabas.reports.tiering.RestoreReport.Source;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.TimeoutException;
import picocli.CommandLine.Option;

/** {@code restore --from-bucket}: asks a running cluster to restore another, and waits for it. */
final class BucketRestore {
  private static final int POLL_MS = 500;
  private static final int FIRST_REPORT_MS = 60_000;
  private static final String NOT_TIERED = "none: not tiered, comes back empty";

  @Option(
      names = "--source",
      paramLabel = "NAME",
      description = "The cluster to restore, if the bucket has several.")
  private Optional<String> name = Optional.empty();

  @Option(
      names = "--adopt",
      description =
          "Declare that the old cluster is permanently gone, so that retention may"
              + " delete its objects. This also works after the restore. Default: the"
              + " objects are only read.")
  private boolean adopt;

  @Option(names = "--execute", description = "Restore from the bucket. Default: only preview.")
  private boolean execute;

  @Option(
      names = "--timeout",
      paramLabel = "TIME",
      description = "How long to wait for the restore. Default: 10m.")
  private String timeout = "10m";

  void run(Admin admin, Reports reports, Output out) {
    Duration limit = Durations.parse("--timeout", timeout);
    RestoreReport before = firstReport(reports);
    if (!execute) {
      List<Source> shown = name.isPresent() ? List.of(choose(before.sources())) : before.sources();
      RestoreReport report = new RestoreReport(shown, before.outcome(), before.origin());
      out.show(report, () -> preview(report, out));
      return;
    }
    Source source = choose(before.sources());
    List<AlterConfigOp> request =
        List.of(set(RestoreQuery.FROM, source.name()), set(RestoreQuery.ADOPT, adopt));
    ConfigResource cluster = new ConfigResource(ConfigResource.Type.BROKER, "");
    Blocking.await(admin.incrementalAlterConfigs(Map.of(cluster, request)).all());
    if (before.origin().isEmpty()) {
      out.progress(
          "Restoring %s with its metadata of %s."
              .formatted(source.name(), Instant.ofEpochMilli(source.copiedMs())));
    }
    Outcome outcome = await(reports, before.outcome(), limit);
    if (outcome.refusal().isPresent()) {
      throw new AdminException(outcome.refusal().orElseThrow());
    }
    out.show(outcome, () -> print(outcome, out));
    if (outcome.isIncomplete()) {
      throw new AdminException(
          "The restore is incomplete, and has adopted nothing. Use this cluster as it is, or repair"
              + " the cause and restore into another empty cluster.");
    }
    if (adopt) {
      out.progress(
          ("If %s writes another backup, its adoption is void. Run the command without"
                  + " --execute to check.")
              .formatted(source.name()));
    }
  }

  /**
   * Queries the bucket's restorable clusters, and retries timeouts for up to a minute. A node's
   * first listing of the bucket can take longer than one query's timeout.
   */
  private static RestoreReport firstReport(Reports reports) {
    long deadlineMs = Times.nowMs() + FIRST_REPORT_MS;
    while (true) {
      try {
        return reports.askAny(new RestoreQuery()).firstOrThrow();
      } catch (TimeoutException e) {
        if (Times.nowMs() > deadlineMs) {
          throw new AdminException(
              "The nodes cannot list the bucket in time. Check its endpoint and their logs.", e);
        }
        Blocking.sleep(POLL_MS);
      }
    }
  }

  private static AlterConfigOp set(String setting, Object value) {
    return new AlterConfigOp(new ConfigEntry(setting, value.toString()), AlterConfigOp.OpType.SET);
  }

  private Source choose(List<Source> sources) {
    if (sources.isEmpty()) {
      throw new AdminException(
          "The bucket has no other cluster. Give the nodes the old cluster's bucket and prefix.");
    }
    List<Source> named =
        sources.stream().filter(each -> name.map(each.name()::equals).orElse(true)).toList();
    if (named.size() != 1) {
      throw new AdminException(
          ("Choose one of the bucket's clusters with --source: %s. If one was restored from"
                  + " another, choose the newer one.")
              .formatted(Amounts.list(sources.stream().map(Source::name).toList())));
    }
    return named.getFirst();
  }

  private static Outcome await(Reports reports, Optional<Outcome> earlier, Duration limit) {
    long startMs = Times.nowMs();
    do {
      Blocking.sleep(POLL_MS);
      Optional<Outcome> outcome =
          reports.askAny(new RestoreQuery()).first().flatMap(RestoreReport::outcome);
      if (outcome.isPresent() && !outcome.equals(earlier)) {
        return outcome.orElseThrow();
      }
    } while (Times.nowMs() - startMs < limit.toMillis());
    throw new AdminException(
        "The restore continues on the active controller, whose log has any errors. Run the command"
            + " without --execute to see the result.");
  }

  private static void preview(RestoreReport report, Output out) {
    Table table = new Table("SOURCE", "METADATA COPIED");
    report
        .sources()
        .forEach(each -> table.add(each.name(), Instant.ofEpochMilli(each.copiedMs()).toString()));
    out.show(report.sources(), table, "The bucket has no other cluster.");
    report.sources().forEach(source -> printTopics(source, out));
    report.outcome().ifPresent(last -> print(last, out));
    if (report.origin().isPresent()) {
      List<String> shown = report.outcome().map(Outcome::notes).orElse(List.of());
      Origin origin = report.origin().orElseThrow();
      origin.missing().stream().filter(it -> !shown.contains(it)).forEach(out::line);
      out.line(
          "This cluster was restored from %s, %s".formatted(origin.source(), adoption(origin)));
    } else if (!report.sources().isEmpty()) {
      out.line("Nothing was changed. To restore into an empty cluster, add --execute.");
      out.line(
          "If the old cluster is gone for good, add --adopt too, or its objects never expire.");
    }
  }

  private static String adoption(Origin origin) {
    String remedy = " When it is gone for good, run this command with --adopt --execute.";
    return switch (origin.adoption()) {
      case VALID -> "which is adopted: its objects are deleted as they expire.";
      case NONE ->
          "which is not adopted: its objects never expire."
              + (origin.missing().isEmpty() ? remedy : "");
      case VOID ->
          "whose adoption is void, because it has written a backup since: its objects never expire."
              + remedy;
      case UNKNOWN -> "and this command is too old to tell whether that is adopted.";
    };
  }

  private static void printTopics(Source source, Output out) {
    Table table = new Table("TOPIC", ">PARTITIONS", "RECORDS");
    for (RestoreReport.Topic each : source.topics()) {
      if (!(source.hasSchemas() && each.name().equals(SchemasProtection.TOPIC))) {
        table.add(each.name(), each.partitions(), each.isTiered() ? "those uploaded" : NOT_TIERED);
      }
    }
    out.line("");
    out.line("Topics of %s:".formatted(source.name()));
    out.show(source.topics(), table, "None is listed.");
    source.note().ifPresent(out::line);
    if (source.hasSchemas()) {
      out.line("Its schemas are backed up too.");
    }
  }

  private static void print(Outcome outcome, Output out) {
    if (outcome.refusal().isPresent()) {
      out.line("The last restore was refused: " + outcome.refusal().orElseThrow());
      return;
    }
    if (outcome.isLateAdoption()) {
      out.line("Adopted the restored objects of %s.".formatted(outcome.source()));
      return;
    }
    Table table = new Table("TOPIC", ">PARTITION", ">START", ">END", "RECORDS UP TO");
    for (RestoreReport.Partition each : outcome.partitions()) {
      String time =
          each.maxTimestampMs() < 0 ? "-" : Instant.ofEpochMilli(each.maxTimestampMs()).toString();
      table.add(each.topic(), each.partition(), each.startOffset(), each.endOffset(), time);
    }
    outcome.emptyTopics().forEach(topic -> table.add(topic, "all", 0, 0, NOT_TIERED));
    out.show(
        outcome.partitions().isEmpty() ? outcome.emptyTopics() : outcome.partitions(),
        table,
        "No topic was restored.");
    outcome.notes().forEach(out::line);
    if (outcome.hasSchemas()) {
      out.line("Restored the schemas of the last backup with their IDs. Import later ones.");
    }
    out.line(
        "Restored %s, %s and the offsets of %s from %s."
            .formatted(
                Amounts.count(outcome.topics(), "topic"),
                Amounts.count(outcome.acls(), "ACL"),
                Amounts.count(outcome.groups(), "group"),
                outcome.source()));
  }
}
