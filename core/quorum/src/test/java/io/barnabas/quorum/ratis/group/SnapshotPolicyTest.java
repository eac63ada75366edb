package io.barnabas.quorum.ratis.group;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** When the quorum asks for a snapshot, and when again. */
class SnapshotPolicyTest {
  private final SnapshotPolicy due = new SnapshotPolicy(100);

  @Test
  void aSnapshotIsDueAfterEnoughBytesAndOnlyOneAtATime() {
    assertThat(due.addBytesAndCheckDue(99)).isFalse();
    assertThat(due.addBytesAndCheckDue(1)).isTrue();
    assertThat(due.addBytesAndCheckDue(1_000)).isFalse();
    due.onSnapshotTaken();
    due.onSnapshotRequestEnded();
    assertThat(due.addBytesAndCheckDue(99)).isFalse();
    assertThat(due.addBytesAndCheckDue(1)).isTrue();
  }

  @Test
  void aFailedSnapshotIsRetriedButNotAtEveryEntry() {
    assertThat(due.addBytesAndCheckDue(100)).isTrue();
    due.onSnapshotRequestEnded();
    assertThat(due.addBytesAndCheckDue(24)).isFalse();
    assertThat(due.addBytesAndCheckDue(1)).isTrue();
    due.onSnapshotRequestEnded();
    assertThat(due.addBytesAndCheckDue(25)).isTrue();
  }
}
