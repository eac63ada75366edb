package io.barnabas.admin.explain.mirror;

import io.barnabas.admin.client.Reports;
import io.barnabas.admin.explain.Finding;
import io.barnabas.admin.explain.ShellCommand;
import io.barnabas.admin.mirror.MirrorView;
import io.barnabas.admin.mirror.Mirrors;
import io.barnabas.admin.topics.TopicConfigs;
import io.barnabas.admin.units.Amounts;
import io.barnabas.admin.units.Times;
import io.barnabas.metadata.MirrorStatus;
import io.barnabas.reports.mirror.MirrorPartition;
import io.barnabas.reports.mirror.MirrorPartitionsQuery;
import io.barnabas.reports.mirror.MirrorsQuery;
import io.barnabas.reports.mirror.MirrorsReport.Kind;
import io.barnabas.reports.mirror.MirrorsReport.Note;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;

/**
 * Builds the findings on how far a mirror is behind, and on what keeps it from copying.
 *
 * @param topic the topic that is explained; empty for the whole mirror
 */
public record MirrorFindings(MirrorView view, Optional<String> topic) {
  private static final int MAX_DETAILS = 5;

  /**
   * The lag from which a mirrored topic's settings are read, to compare the lag with its retention.
   */
  private static final long NOTABLE_LAG_MS = 10_000;

  /** The findings about all mirrors, or about that of one topic. Needs Describe on the cluster. */
  public static List<Finding> read(
      Admin admin, Reports reports, Collection<Integer> nodes, Optional<String> topic) {
    List<Finding> findings = new ArrayList<>();
    MirrorsQuery query = new MirrorsQuery(Optional.empty(), topic, "");
    for (MirrorView view : Mirrors.readFrom(reports, nodes, query).mirrors()) {
      MirrorFindings mirror = new MirrorFindings(view, topic);
      findings.addAll(mirror.all(admin, reports));
      mirror.lag().ifPresent(findings::add);
    }
    return findings;
  }

  /**
   * Returns all findings about the mirror, the worst first. The nodes are queried again only about
   * topics that fail or lag.
   */
  public List<Finding> all(Admin admin, Reports reports) {
    if (view.topics().isEmpty() && !view.promoted().isEmpty()) {
      return Stream.of(lateWrites(), notCopied()).flatMap(Optional::stream).toList();
    }
    List<String> lagging = names(it -> it.lag().lagMs().orElse(0L) >= NOTABLE_LAG_MS);
    return Stream.of(
            stoppedPartitionsFinding(),
            lateWrites(),
            retentionMismatchFinding(),
            missedTombstones(),
            notCopied(),
            failingSteps(),
            sourceFailureFinding()
                .or(() -> failingFetches().map(it -> it.details(fetchErrors(reports)))),
            nearRetention(
                TopicConfigs.read(
                    admin, reports.allUnfencedBrokersResponded() ? lagging : List.of())),
            skippedRecords(),
            paused(),
            promoting())
        .flatMap(Optional::stream)
        .toList();
  }

  /** The worst problem of each read-only topic that has one, without asking the nodes again. */
  public static Map<String, Finding> byTopic(MirrorView view) {
    Map<String, Finding> worst = new HashMap<>();
    for (MirrorView.Topic each : view.topics()) {
      MirrorFindings of = new MirrorFindings(view.restrictedTo(each), Optional.of(each.name()));
      of.stoppedPartitionsFinding()
          .or(of::retentionMismatchFinding)
          .or(of::missedTombstones)
          .or(of::sourceFailureFinding)
          .or(of::failingFetches)
          .ifPresent(finding -> worst.put(each.name(), finding));
    }
    return worst;
  }

  private Optional<Finding> lag() {
    String subject =
        topic.map(it -> it + " is").orElse(Amounts.countIs(view.topics().size(), "topic"));
    String what =
        "%s read-only, and copied from %s by the mirror %s. Lag: %s."
            .formatted(subject, view.source(), view.name(), view.lag().inWords());
    return findingIf(
        !view.topics().isEmpty(),
        Finding.of(MirrorCause.MIRROR_COPYING, what)
            .details(List.of("Old records are deleted when the source deletes them."))
            .step("To accept producers, see what a promotion would do.", command("promote")));
  }

  private Optional<Finding> stoppedPartitionsFinding() {
    int count = view.topics().stream().mapToInt(MirrorView.Topic::stopped).sum();
    String what =
        "The mirror %s no longer copies %s."
            .formatted(view.name(), Amounts.count(count, "partition"));
    List<String> details =
        view.stopped().stream()
            .limit(MAX_DETAILS)
            .map(it -> "%s-%s: %s".formatted(it.topic(), it.partition(), it.sentence()))
            .toList();
    return findingIf(count > 0, Finding.of(MirrorCause.MIRROR_STOPPED, what).details(details));
  }

  private Optional<Finding> lateWrites() {
    List<String> details = notes(Kind.LATE_WRITE);
    String what =
        "The source of the mirror %s has records that promoted topics lack.".formatted(view.name());
    return findingIf(
        !details.isEmpty(),
        Finding.of(MirrorCause.MIRROR_LATE_WRITE, what)
            .details(details)
            .step("Stop the source's producers, and produce these records again here."));
  }

  private Optional<Finding> retentionMismatchFinding() {
    List<String> details = topicNotes(MirrorStatus.KEEPS_OTHER_RECORDS);
    String what =
        "The mirror %s cannot apply the source's retention, so a planned promotion would wait."
            .formatted(view.name());
    return findingIf(
        !details.isEmpty(), Finding.of(MirrorCause.MIRROR_OTHER_RETENTION, what).details(details));
  }

  private Optional<Finding> missedTombstones() {
    List<String> details = topicNotes(MirrorStatus.MAY_KEEP_DELETED_KEYS);
    String what =
        "The mirror %s may have missed tombstones, so a planned promotion would wait."
            .formatted(view.name());
    return findingIf(
        !details.isEmpty(),
        Finding.of(MirrorCause.MIRROR_MISSED_TOMBSTONES, what)
            .details(details)
            .step("Compare the records.", command("verify")));
  }

  /**
   * Returns a note if the mirror has skipped records that its source had already deleted. It is
   * only a note, because the copy equals its source again.
   */
  private Optional<Finding> skippedRecords() {
    List<String> details = topicNotes(MirrorStatus.HAS_GAPS);
    String what =
        "The mirror %s has skipped records that its source had deleted.".formatted(view.name());
    return findingIf(
        !details.isEmpty(),
        Finding.of(MirrorCause.MIRROR_SKIPPED_RECORDS, what)
            .details(details)
            .step("If consumers here need every record, raise the retention at the source."));
  }

  private Optional<Finding> notCopied() {
    List<Note> notes =
        view.notCopied().stream()
            .filter(it -> topic.map(it.subject()::equals).orElse(true))
            .toList();
    String what =
        "The mirror %s selects %s, but has no copy."
            .formatted(
                view.name(), Amounts.abbreviatedList(notes.stream().map(Note::subject).toList()));
    return findingIf(
        !notes.isEmpty(),
        Finding.of(MirrorCause.MIRROR_TOPIC_NOT_COPIED, what)
            .details(notes.stream().limit(MAX_DETAILS).map(MirrorView::line).toList())
            .step("Remove the obstacle, or change the selection with 'barnabas mirror update'."));
  }

  private Optional<Finding> failingSteps() {
    List<String> details =
        view.leftOut().stream()
            .map(Note::sentence)
            .filter(sentence -> sentence.startsWith(MirrorStatus.STEP_FAILS))
            .toList();
    String what = "The mirror %s does not follow all of its source.".formatted(view.name());
    return findingIf(
        !details.isEmpty() && !view.isPaused() && view.notesOf(Kind.SOURCE).isEmpty(),
        Finding.of(MirrorCause.MIRROR_STEP_FAILS, what).details(details));
  }

  private List<String> topicNotes(String beginning) {
    Set<String> readOnly = Set.copyOf(names(_ -> true));
    return view.leftOut().stream()
        .filter(it -> it.kind() == Kind.TOPIC && it.sentence().startsWith(beginning))
        .filter(it -> readOnly.contains(it.subject()))
        .limit(MAX_DETAILS)
        .map(MirrorView::line)
        .toList();
  }

  private Optional<Finding> sourceFailureFinding() {
    String what =
        "The mirror %s cannot use its source at %s.".formatted(view.name(), view.source());
    return view.notesOf(Kind.SOURCE).stream()
        .findFirst()
        .map(it ->
            withRemedies(Finding.of(MirrorCause.MIRROR_SOURCE_FAILS, what).because(it.sentence())));
  }

  private Optional<Finding> failingFetches() {
    int count = view.topics().stream().mapToInt(MirrorView.Topic::failing).sum();
    String what =
        "The mirror %s cannot fetch %s.".formatted(view.name(), Amounts.count(count, "partition"));
    return findingIf(count > 0, withRemedies(Finding.of(MirrorCause.MIRROR_FETCH_FAILS, what)));
  }

  private List<String> fetchErrors(Reports reports) {
    var worst = new MirrorPartitionsQuery(Optional.of(view.name()), topic, true, 0, 1);
    return reports.askAll(worst).byNode().values().stream()
        .flatMap(page -> page.partitions().stream())
        .flatMap(it -> errorOf(it).stream())
        .limit(MAX_DETAILS)
        .toList();
  }

  private static Optional<String> errorOf(MirrorPartition it) {
    return it.copy()
        .flatMap(MirrorPartition.Copy::error)
        .map(error -> "%s-%s: %s".formatted(it.topic(), it.partition(), error));
  }

  private Finding withRemedies(Finding finding) {
    return finding
        .step("Check that all nodes reach the source's brokers, and that its user may read.")
        .step(
            "If the source is lost, see what a forced promotion lacks.",
            command("promote").flag("--force"));
  }

  /**
   * Returns a warning if the mirror's lag exceeds half of a topic's retention of records or
   * tombstones. It uses the local topics' settings, which are copies of the source's.
   */
  Optional<Finding> nearRetention(TopicConfigs configs) {
    List<String> details =
        view.topics().stream()
            .flatMap(it ->
                Stream.of(
                    describeLagNearRetention(it, configs, "delete", "retention.ms"),
                    describeLagNearRetention(it, configs, "compact", "delete.retention.ms")))
            .flatMap(Optional::stream)
            .limit(MAX_DETAILS)
            .toList();
    String what =
        "The source may delete records or tombstones before the mirror %s has them."
            .formatted(view.name());
    return findingIf(
        !details.isEmpty(),
        Finding.of(MirrorCause.MIRROR_NEAR_RETENTION, what)
            .details(details)
            .step("Raise these settings at the source until the mirror has caught up."));
  }

  private static Optional<String> describeLagNearRetention(
      MirrorView.Topic topic, TopicConfigs configs, String policy, String setting) {
    long lagMs = topic.lag().lagMs().orElse(0L);
    return configs
        .value(topic.name(), setting)
        .map(Long::parseLong)
        .filter(ms -> configs.hasPolicy(topic.name(), policy) && ms >= 0 && lagMs > ms / 2)
        .map(ms ->
            "%s is %s behind, and its %s is %s."
                .formatted(topic.name(), Amounts.duration(lagMs), setting, Times.format(ms)));
  }

  private Optional<Finding> paused() {
    return findingIf(
        view.isPaused(),
        Finding.of(MirrorCause.MIRROR_PAUSED, "The mirror %s is paused.".formatted(view.name()))
            .step("Resume it before the source deletes what it lacks.", command("resume")));
  }

  private Optional<Finding> promoting() {
    List<String> names = names(MirrorView.Topic::isPromoting);
    String what = "The promotion of %s is under way.".formatted(Amounts.abbreviatedList(names));
    return findingIf(
        !names.isEmpty(),
        Finding.of(MirrorCause.MIRROR_PROMOTING, what).details(notes(Kind.PROMOTION)));
  }

  private List<String> names(Predicate<MirrorView.Topic> isWanted) {
    return view.topics().stream().filter(isWanted).map(MirrorView.Topic::name).toList();
  }

  private List<String> notes(Kind kind) {
    return view.notesOf(kind).stream()
        .filter(it -> topic.map(it.subject()::equals).orElse(true))
        .limit(MAX_DETAILS)
        .map(MirrorView::line)
        .toList();
  }

  private ShellCommand command(String name) {
    return ShellCommand.of("mirror " + name, view.name());
  }

  private static Optional<Finding> findingIf(boolean holds, Finding finding) {
    return holds ? Optional.of(finding) : Optional.empty();
  }
}
