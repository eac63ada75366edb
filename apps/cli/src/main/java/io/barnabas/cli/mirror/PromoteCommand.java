package io.barnabas.cli.mirror;

import io.barnabas.admin.AdminException;
import io.barnabas.admin.InvalidArgumentException;
import io.barnabas.admin.client.Reports;
import io.barnabas.admin.mirror.MirrorControl;
import io.barnabas.admin.mirror.MirrorView;
import io.barnabas.admin.mirror.Mirrors;
import io.barnabas.admin.mirror.Promotion;
import io.barnabas.admin.schemas.Subjects;
import io.barnabas.admin.units.Amounts;
import io.barnabas.admin.units.Durations;
import io.barnabas.cli.client.ClientFactory;
import io.barnabas.cli.text.Output;
import io.barnabas.cli.text.Table;
import io.barnabas.metadata.Mirror;
import io.barnabas.metadata.MirrorTopic.OffsetChoice;
import io.barnabas.metadata.settings.SchemasProtection;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
    name = "promote",
    description = {
      "Make a mirror's topics writable. Stop their producers and consumers at the source first.",
      "Without --execute, only show what it would do."
    })
final class PromoteCommand extends MirrorCommand.Named {
  @Option(names = "--topics", paramLabel = "REGEX", description = MirrorCommand.TOPICS)
  private String topics = Mirror.ALL_TOPICS;

  @Option(
      names = "--force",
      description =
          "Promote even though the source is lost: abandon the records that are not"
              + " copied yet, and abort open transactions.")
  private boolean isForced;

  @Option(
      names = "--abort-unresolved",
      description = "With --force: also abort transactions whose markers the mirror has missed.")
  private boolean abortsUnresolved;

  @Option(
      names = "--ignore-missed-tombstones",
      description =
          "Do not wait for compacted topics whose tombstones the mirror may have"
              + " missed. Use this after 'barnabas mirror verify' has found no difference.")
  private boolean ignoresMissedTombstones;

  @Option(
      names = "--restore-offsets",
      description =
          "Also apply the source's offsets to groups that have already committed"
              + " offsets on this cluster.")
  private boolean restoresOffsets;

  @Option(
      names = "--keep-offsets",
      description =
          "With --force: do not rewind groups to the time up to which all topics are"
              + " completely copied.")
  private boolean keepsOffsets;

  @Option(
      names = "--execute",
      description = "Promote the topics, and wait until they are writable.")
  private boolean executes;

  @Option(
      names = "--timeout",
      paramLabel = "DURATION",
      description = "How long to wait; default: 5m. The promotion continues after a timeout.")
  private String timeout = "5m";

  @Option(names = "--cancel", description = "Cancel all pending promotions that are not forced.")
  private boolean cancels;

  @Override
  void run(String mirror, ClientFactory cluster, Reports reports, Output out) {
    if (cancels) {
      cancel(mirror, reports, out);
      return;
    }
    Duration limit = Durations.parse("--timeout", timeout);
    if (keepsOffsets && (restoresOffsets || !isForced)) {
      throw new InvalidArgumentException(
          "The option --keep-offsets needs --force, and excludes --restore-offsets.");
    }
    MirrorView view = Mirrors.named(reports, mirror);
    Promotion plan = Promotion.plan(reports, view, topics, isForced);
    if (!executes || !isForced || abortsUnresolved || plan.unresolved().isEmpty()) {
      previewOrExecute(plan, limit, reports, out);
      return;
    }
    Promotion others = plan.withoutUnresolved();
    if (!others.topics().isEmpty()) {
      previewOrExecute(others, limit, reports, out);
    }
    throw new AdminException(
        "%s still read-only. %s"
            .formatted(
                Amounts.countIs(plan.topics().size() - others.topics().size(), "topic"),
                unresolvedTransactionsMessage(plan)));
  }

  /**
   * Warns of records in the mirrored {@code _schemas} topic that the schema registry cannot serve.
   * A promotion may be a disaster recovery, so an unresponsive registry causes only a warning, and
   * only the preview waits until all schemas are parsed.
   */
  private void warnOfUnsupportedSchemas(Reports reports, Output out) {
    Subjects registry = new Subjects(reports);
    try {
      registry
          .unsupported()
          .ifPresent(found -> {
            found.records().forEach(each -> out.warn(each.sentences()));
            found.aboutUnlisted().ifPresent(out::warn);
            if (!executes) {
              registry.unparsable().forEach(each -> out.warn(each.sentences()));
            }
          });
    } catch (AdminException e) {
      out.warn("It is not known whether the registry serves all of _schemas. " + e.getMessage());
    }
  }

  private void previewOrExecute(Promotion plan, Duration limit, Reports reports, Output out) {
    if (plan.topics().contains(SchemasProtection.TOPIC)) {
      warnOfUnsupportedSchemas(reports, out);
    }
    if (!out.isJson() && !plan.topics().isEmpty()) {
      print(plan, out);
      MirrorText.printLeftOut(plan.leftOut(), out);
      printRestoration(plan.groupsUsedHere(), out);
    }
    Promotion result = executes ? plan.execute(reports, options(), limit, out::progress) : plan;
    if (!out.isJson()) {
      // The promotion's final copy of offsets and settings may have left out more than the plan
      // showed.
      MirrorText.printLeftOut(
          result.leftOut().stream()
              .filter(it -> plan.topics().isEmpty() || !plan.leftOut().contains(it))
              .toList(),
          out);
    }
    if (plan.topics().isEmpty()) {
      out.show(result, "The topics are already writable.");
    } else if (executes) {
      out.show(
          result,
          "%s writable. Start the clients on this cluster."
              .formatted(Amounts.countIs(plan.topics().size(), "topic")));
    } else {
      out.show(result, "Nothing is changed yet. Do it with --execute.");
    }
  }

  private Promotion.Options options() {
    OffsetChoice unlessRestored = keepsOffsets ? OffsetChoice.KEEP : OffsetChoice.DEFAULT;
    return new Promotion.Options(
        ignoresMissedTombstones,
        restoresOffsets ? OffsetChoice.RESTORE : unlessRestored,
        abortsUnresolved);
  }

  private void printRestoration(List<String> groups, Output out) {
    if (!groups.isEmpty()) {
      out.line(
          (restoresOffsets
                  ? "The source's offsets replace those of %s, whose members must be stopped."
                  : "To give %s the source's offsets in the promotion, add --restore-offsets.")
              .formatted(Amounts.abbreviatedList(groups)));
    }
  }

  private void cancel(String mirror, Reports reports, Output out) {
    if (isForced || !topics.equals(Mirror.ALL_TOPICS)) {
      throw new InvalidArgumentException("The option --cancel takes neither --topics nor --force.");
    }
    MirrorView view = new MirrorControl(reports).cancelPromotion(mirror);
    out.show(
        view,
        "No planned promotion is waiting. %s read-only, and %s promoted."
            .formatted(Amounts.countIs(view.topics().size(), "topic"), view.promoted().size()));
  }

  private static String unresolvedTransactionsMessage(Promotion plan) {
    return ("A transaction in %s may be committed at the source. Aborting it hides its records."
            + " Delete such a topic here to copy it anew, or promote it with --abort-unresolved.")
        .formatted(
            Amounts.abbreviatedList(plan.unresolved().stream().map(String::valueOf).toList()));
  }

  private void print(Promotion plan, Output out) {
    out.line("To promote: %s.".formatted(Amounts.abbreviatedList(plan.topics())));
    Table table = new Table("PARTITION", ">COPIED TO", ">KNOWN LAG", "TRANSACTION");
    for (Promotion.Behind each : plan.behind()) {
      table.add(
          each.id(),
          each.endOffset(),
          each.lagRecords().map(Amounts::count),
          each.isTransactionOpen() ? "open" : "-");
    }
    if (!plan.behind().isEmpty()) {
      out.line(table);
    }
    if (plan.isForced()) {
      out.line(
          "Missing here: %s, and all that the source got after its last response."
              .formatted(Amounts.count(plan.lagRecords(), "known record")));
      out.line("Open transactions are aborted, even if committed elsewhere.");
      if (!plan.unresolved().isEmpty()) {
        out.line(unresolvedTransactionsMessage(plan));
      }
      out.line(
          "These topics are complete up to %s."
              .formatted(
                  plan.completeUntilMs()
                      .map(ms -> Instant.ofEpochMilli(ms).toString())
                      .orElse(
                          "the time of the last record here in the partition furthest behind")));
      out.line(
          keepsOffsets
              ? "Groups keep their offsets, so they may skip input whose output is missing here."
              : "Groups go back to their last known offsets before that time, and read again from"
                  + " there. The result names those that cannot, and so may skip input.");
    } else {
      out.line(
          "It waits until the source gets no records, the lag is 0 and no transaction is open.");
      out.line("It does not wait for consumers: their later commits at the source are not copied.");
    }
  }
}
