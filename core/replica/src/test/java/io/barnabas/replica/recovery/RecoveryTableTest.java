package io.barnabas.replica.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.log.recovery.Reliance;
import io.barnabas.log.segment.LogCondition;
import io.barnabas.metadata.recovery.IsrTrust;
import io.barnabas.metadata.recovery.ReplicaHealth;
import io.barnabas.replica.recovery.RecoveryTable.Row;
import io.barnabas.replica.recovery.RecoveryTable.Situation;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The table is complete and safe. {@code -Ddocs.rewrite=true} writes it into the manual. */
class RecoveryTableTest {
  private static final Path PAGE = Path.of("../../docs/internals/recovery.md");

  private static final String HEAD =
      """
      | health | log | reliance | other replicas | action | why |
      | --- | --- | --- | --- | --- | --- |
      """;

  /** The metadata stores these ordinals, and nodes send them to each other. */
  @Test
  void theStatesKeepTheirOrder() {
    assertThat(Stream.of(ReplicaHealth.values()).map(Enum::name))
        .startsWith("INTACT", "CORRUPT", "SUPERSEDED", "LOSS_ACCEPTED");
    assertThat(Stream.of(IsrTrust.Comparison.values()).map(Enum::name))
        .startsWith("NONE", "OLDER_FILES", "ALL_REPLICAS");
    assertThat(Stream.of(LogCondition.values()).map(Enum::name))
        .startsWith(
            "INTACT", "TORN_TAIL", "AMBIGUOUS_TAIL", "LOST_TAIL", "OUTDATED", "CORRUPT", "MISSING");
  }

  private static List<Situation> all() {
    List<Situation> all = new ArrayList<>();
    for (ReplicaHealth health : ReplicaHealth.values()) {
      for (LogCondition log : LogCondition.values()) {
        for (Reliance reliance : Reliance.values()) {
          for (OtherLogs others : OtherLogs.values()) {
            all.add(new Situation(health, log, reliance, others, true));
            all.add(new Situation(health, log, reliance, others, false));
          }
        }
      }
    }
    return all;
  }

  private static List<Situation> leadingTo(RecoveryAction... actions) {
    List<Situation> found =
        all().stream()
            .filter(each -> Set.of(actions).contains(RecoveryTable.decide(each)))
            .toList();
    assertThat(found).isNotEmpty();
    return found;
  }

  @Test
  void eachInputMatchesExactlyOneRow() {
    for (Situation each : all()) {
      assertThat(RecoveryTable.ROWS)
          .as("the rows for %s", each)
          .filteredOn(row -> row.when().matches(each))
          .hasSize(1);
    }
  }

  @Test
  void recordsAreSkippedOnlyIfNoReplicaHasThemOrAnOperatorSaidSo() {
    assertThat(leadingTo(RecoveryAction.SALVAGE))
        .filteredOn(each -> each.health() != ReplicaHealth.LOSS_ACCEPTED)
        .allMatch(each ->
            each.reliance() == Reliance.SOLE
                && each.others() == OtherLogs.LACK_THEM
                && each.skipsLostRecords());
  }

  @Test
  void filesAreGivenUpOnlyWhileALeaderServes() {
    assertThat(leadingTo(RecoveryAction.COPY_AGAIN, RecoveryAction.FETCH_TAIL))
        .allMatch(each -> each.health().needsRepair())
        .allMatch(
            each -> each.others() == OtherLogs.LACK_THEM || each.others() == OtherLogs.HAVE_THEM);
  }

  @Test
  void aComparisonIsNeverDecidedAfterItHasAResult() {
    assertThat(leadingTo(RecoveryAction.COMPARE))
        .allMatch(each -> each.others() == OtherLogs.NOT_COMPARED);
  }

  @Test
  void aLogThatHasLostRecordsIsNotServedAsItIs() {
    assertThat(leadingTo(RecoveryAction.SERVE)).allMatch(each -> each.log() == LogCondition.INTACT);
    assertThat(leadingTo(RecoveryAction.TRUNCATE))
        .allMatch(each ->
            each.log() == LogCondition.TORN_TAIL || each.log() == LogCondition.AMBIGUOUS_TAIL);
  }

  @Test
  void theManualHasTheRows() throws IOException {
    String table =
        HEAD
            + RecoveryTable.ROWS.stream()
                .map(RecoveryTableTest::line)
                .collect(Collectors.joining());
    String page = Files.readString(PAGE);
    int from = page.indexOf(HEAD);
    String written =
        page.substring(0, from) + table + page.substring(page.indexOf("\n\n", from) + 1);
    if (Boolean.getBoolean("docs.rewrite")) {
      Files.writeString(PAGE, written);
    }
    assertThat(PAGE).content().isEqualTo(written);
  }

  private static String line(Row row) {
    RecoveryTable.Pattern when = row.when();
    String setting =
        when.skipsLostRecords().size() > 1
            ? ""
            : "; skipping is " + (when.skipsLostRecords().contains(true) ? "on" : "off");
    return "| %s | %s | %s | %s | **%s** | %s |\n"
        .formatted(
            words(when.health()),
            cell(when.logs(), LogCondition.values()),
            cell(when.reliances(), Reliance.values()),
            cell(when.others(), OtherLogs.values()) + setting,
            words(row.action()),
            row.reason());
  }

  private static <T extends Enum<T>> String cell(Set<T> some, T[] all) {
    return some.size() == all.length
        ? "any"
        : some.stream().sorted().map(RecoveryTableTest::words).collect(Collectors.joining(", "));
  }

  private static String words(Enum<?> constant) {
    return constant.name().toLowerCase(Locale.ROOT).replace('_', ' ');
  }
}
