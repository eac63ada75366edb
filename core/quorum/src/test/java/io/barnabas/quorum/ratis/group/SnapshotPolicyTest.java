package io.barnabas.quorum.ratis.group;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** When the quorum asks for a snapshot, and when again. */
class SnapshotPolicyTest {
  private final SnapshotPolicy due = new SnapshotPolicy(100);

  @Test
  void aSnapshotIsDueAfterEnoughBytesAndOnlyOneAtATime() {
    assertThat(due.applied(99)).isFalse();
    assertThat(due.applied(1)).isTrue();
    assertThat(due.applied(1_000)).isFalse();
    due.taken();
    due.responded();
    assertThat(due.applied(99)).isFalse();
    assertThat(due.applied(1)).isTrue();
  }

  @Test
  void aFailedSnapshotIsRetriedButNotAtEveryEntry() {
    assertThat(due.applied(100)).isTrue();
    due.responded();
    assertThat(due.applied(24)).isFalse();
    assertThat(due.applied(1)).isTrue();
    due.responded();
    assertThat(due.applied(25)).isTrue();
  }
}
