package io.barnabas.admin.explain.group;

import static io.barnabas.admin.explain.group.OneMemberGroup.END;
import static io.barnabas.admin.explain.group.OneMemberGroup.NO_COMMIT;
import static io.barnabas.admin.explain.group.OneMemberGroup.ago;
import static io.barnabas.admin.explain.group.OneMemberGroup.ofJava;
import static io.barnabas.admin.explain.group.OneMemberGroup.ofLibrdkafka;
import static io.barnabas.admin.explain.group.OneMemberGroup.ofOutsider;
import static io.barnabas.reports.groups.GroupReport.Course.EXPECTED;
import static io.barnabas.reports.groups.GroupReport.Course.OVERDUE;
import static io.barnabas.reports.groups.GroupReport.Course.UNPROVEN;
import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.admin.explain.Explanation;
import io.barnabas.admin.explain.Finding;
import io.barnabas.reports.groups.GroupReport.Backlog;
import io.barnabas.reports.groups.GroupReport.Course;
import java.util.Optional;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

/** The limits between a consumer that hangs, a slow one, and one that only commits rarely. */
class PartitionProgressTest {
  private static final OptionalLong EARLIER_END = OptionalLong.of(END - 100);

  private static Backlog standing(long offset, int seconds, Course course) {
    return new Backlog(offset, ago(seconds), END, 10, 0, EARLIER_END, false, Optional.of(course));
  }

  private static Backlog trailing(double producedPerSecond) {
    return new Backlog(
        10, ago(0), END, producedPerSecond, 5, EARLIER_END, true, Optional.of(EXPECTED));
  }

  /** The cause of the worst problem, or else the verdict. */
  private static String judged(OneMemberGroup group) {
    Explanation explanation = group.explain();
    return SurveyFindings.worst(explanation)
        .map(Finding::cause)
        .orElse(explanation.verdict().name());
  }

  private static Finding problem(OneMemberGroup group) {
    return SurveyFindings.worst(group.explain()).orElseThrow();
  }

  @Test
  void aMemberThatStopsBeforeItsFirstCommitIsStuck() {
    OneMemberGroup hung = ofJava().partition(0, standing(NO_COMMIT, 120, UNPROVEN)).fetched(0, 120);
    assertThat(problem(hung).what())
        .isEqualTo("t-0 is stuck before its first commit, with up to 9,000 records to read.");
    assertThat(hung.explain().facts()).anyMatch(it -> it.startsWith("The lag leaves out 9,000"));
    assertThat(judged(hung.withSilentNode())).isEqualTo("CANNOT_TELL");
    assertThat(judged(ofJava().partition(0, standing(NO_COMMIT, 120, UNPROVEN)).fetched(0, 1)))
        .isEqualTo("PARTITION_STUCK");
    assertThat(judged(ofJava().partition(0, standing(NO_COMMIT, 30, UNPROVEN)).fetched(0, 30)))
        .isEqualTo("WELL");
  }

  @Test
  void fetchesAtTheEndProveOnlyAJavaConsumerToBeAlive() {
    Backlog unproven = standing(NO_COMMIT, 120, UNPROVEN);
    assertThat(judged(ofJava().partition(0, unproven).fetched(END - 5, 0))).isEqualTo("WELL");
    assertThat(judged(ofLibrdkafka().partition(0, unproven).fetched(END - 5, 0)))
        .isEqualTo("CANNOT_TELL");
    Backlog proven = standing(NO_COMMIT, 400, Course.POLLING);
    assertThat(judged(ofLibrdkafka().partition(0, proven).fetched(END - 5, 0))).isEqualTo("WELL");
  }

  @Test
  void commitsInAnotherPartitionProveAnyConsumerToBeAlive() {
    OneMemberGroup group =
        ofLibrdkafka().partition(0, standing(NO_COMMIT, 120, UNPROVEN)).fetched(END, 0);
    assertThat(judged(group.partition(END, 3, Optional.empty()))).isEqualTo("WELL");
  }

  @Test
  void aRareCommitterThatPausesItsFetchesIsStuckOnlyOnceItsCommitIsLate() {
    assertThat(judged(ofJava().partition(90, standing(10, 90, EXPECTED)).fetched(500, 90)))
        .isEqualTo("CANNOT_TELL");
    assertThat(judged(ofJava().partition(90, standing(10, 90, OVERDUE)).fetched(500, 90)))
        .isEqualTo("PARTITION_STUCK");
  }

  /** It commits both partitions, but advances only in the second. Its lag is END + 100. */
  private static OneMemberGroup busyElsewhere() {
    return ofJava()
        .partition(2, standing(0, 90, OVERDUE))
        .fetched(0, 90)
        .partition(END - 100, 2, Optional.empty());
  }

  @Test
  void aPartitionThatWaitsItsTurnWhileTheGroupCatchesUpIsNotStuck() {
    assertThat(judged(busyElsewhere().withLags(END + 900, END + 600, END + 300)))
        .isEqualTo("CANNOT_TELL");
    assertThat(judged(busyElsewhere().withLags(END + 300, END + 600, END + 300)))
        .isEqualTo("PARTITION_STUCK");
    assertThat(judged(busyElsewhere().withLags(END + 100, END + 100, END + 100)))
        .isEqualTo("PARTITION_STUCK");
  }

  @Test
  void aNewCoordinatorDoesNotTakeTieredRecordsForNewOnes() {
    assertThat(judged(ofJava().sampledFor(0).tiered().partition(10, 180, Optional.empty())))
        .isEqualTo("CANNOT_TELL");
    assertThat(judged(ofJava().sampledFor(0).tiered().partition(10, 5, Optional.empty())))
        .isEqualTo("WELL");
  }

  @Test
  void aGroupWithoutMembersAndOffsetsIsNotKnownToBeWell() {
    assertThat(judged(ofOutsider())).isEqualTo("CANNOT_TELL");
  }

  @Test
  void rareCommitsAreNeitherSlowNorStuck() {
    for (int seconds : new int[] {25, 55, 290}) {
      OneMemberGroup java =
          ofJava().partition(seconds, standing(10, seconds, UNPROVEN)).fetched(END - 5, 0);
      assertThat(judged(java)).isEqualTo("WELL");
      assertThat(java.explain().findings()).map(Finding::cause).containsExactly("RARE_COMMITS");
      Backlog regular = standing(10, seconds, EXPECTED);
      assertThat(judged(ofLibrdkafka().partition(seconds, regular).fetched(END, 0)))
          .isEqualTo("WELL");
      assertThat(judged(ofOutsider().partition(seconds, regular))).isEqualTo("WELL");
    }
  }

  @Test
  void anOverdueCommitIsAProblemUnlessTheConsumerIsSeenToPoll() {
    Backlog overdue = standing(10, 70, OVERDUE);
    assertThat(judged(ofLibrdkafka().partition(70, overdue).fetched(END, 0)))
        .isEqualTo("PARTITION_STUCK");
    assertThat(judged(ofOutsider().partition(70, overdue))).isEqualTo("NO_MEMBERS");
    assertThat(judged(ofJava().partition(70, overdue).fetched(END, 0))).isEqualTo("WELL");
    assertThat(judged(ofJava().partition(700, standing(10, 700, OVERDUE)).fetched(END, 0)))
        .isEqualTo("PARTITION_STUCK");
  }

  @Test
  void aNewCoordinatorCountsFromTheLastCommit() {
    Backlog inherited = standing(10, 15, UNPROVEN);
    assertThat(
            problem(ofJava().sampledFor(15).partition(500, inherited).fetched(10, 500)).sinceMs())
        .hasValue(ago(500));
    assertThat(judged(ofJava().sampledFor(0).partition(10, 500, Optional.empty()).fetched(10, 500)))
        .isEqualTo("PARTITION_STUCK");
    assertThat(judged(ofLibrdkafka().sampledFor(15).partition(500, inherited).fetched(END, 0)))
        .isEqualTo("CANNOT_TELL");
    assertThat(judged(ofJava().sampledFor(15).partition(200, inherited).fetched(END, 0)))
        .isEqualTo("WELL");
  }

  @Test
  void anOlderCoordinatorLeadsToNoFalseVerdict() {
    var old = new Backlog(10, ago(200), END, 10, 0, OptionalLong.empty(), false, Optional.empty());
    assertThat(judged(ofJava().partition(200, old).fetched(END - 5, 0))).isEqualTo("WELL");
    assertThat(judged(ofJava().partition(200, old).fetched(10, 200))).isEqualTo("PARTITION_STUCK");
    assertThat(judged(ofLibrdkafka().partition(200, old).fetched(END, 0))).isEqualTo("CANNOT_TELL");
  }

  @Test
  void aHotPartitionIsSkewAndEvenOnesAreASlowConsumer() {
    Finding skew =
        problem(
            ofJava()
                .partition(9, trailing(5))
                .partition(9, trailing(100))
                .partition(9, trailing(5)));
    assertThat(skew.details()).hasSize(3);
    assertThat(skew.why().orElseThrow()).startsWith("t-1 gets 91 % of the records");
    assertThat(judged(ofJava().partition(9, trailing(100)).partition(9, trailing(100))))
        .isEqualTo("CONSUMERS_TOO_SLOW");
  }

  @Test
  void partitionsWithoutACommitCountInTheShares() {
    Backlog other = standing(NO_COMMIT, 30, UNPROVEN);
    assertThat(judged(ofJava().partition(9, trailing(10)).partition(0, other).partition(0, other)))
        .isEqualTo("CONSUMERS_TOO_SLOW");
  }

  @Test
  void aPartitionThatWaitsForItsBusyOwnerIsNotStuck() {
    Backlog waiting = standing(10, 90, UNPROVEN);
    assertThat(judged(ofJava().partition(90, waiting).fetched(10, 90).partition(90, trailing(10))))
        .isEqualTo("CONSUMERS_TOO_SLOW");
    assertThat(judged(ofJava().partition(90, waiting).fetched(10, 90).partition(0, trailing(10))))
        .isEqualTo("PARTITION_STUCK");
  }

  @Test
  void anOwnerThatKeptUpUntilItStoppedIsNotBusy() {
    var lately = new Backlog(10, ago(20), END, 10, 10, EARLIER_END, false, Optional.of(EXPECTED));
    OneMemberGroup group = ofJava().partition(90, standing(10, 90, UNPROVEN)).fetched(10, 90);
    assertThat(judged(group.partition(20, lately).fetched(10, 20))).isEqualTo("PARTITION_STUCK");
  }

  @Test
  void aTransactionIsAProblemOnlyAfterAMinute() {
    OneMemberGroup brief = ofJava().partition(0, standing(10, 30, EXPECTED)).heldFor(30);
    assertThat(judged(brief)).isEqualTo("WELL");
    assertThat(brief.explain().has(GroupProblem.HELD_BY_TRANSACTION)).isTrue();
    assertThat(judged(ofJava().partition(0, standing(10, 70, EXPECTED)).heldFor(70)))
        .isEqualTo("HELD_BY_TRANSACTION");
  }
}
