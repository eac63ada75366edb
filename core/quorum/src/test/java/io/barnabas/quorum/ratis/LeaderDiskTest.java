package io.barnabas.quorum.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class LeaderDiskTest {
  private static final long SECOND = 1_000_000_000L;

  /** Any moment may be the first one that a clock tells. */
  private static final long BEGIN = -7 * SECOND;

  private final LeaderDisk disk = new LeaderDisk();

  /** While the other voters have each entry at once. */
  private boolean hangs(long flushed, long last, long nowNanos) {
    return disk.isLeaderDiskHung(flushed, last, true, 1, nowNanos);
  }

  @Test
  void theLeadershipStaysWhileTheOtherDisksAreNotMuchQuicker() {
    for (int second = 0; second < 3; second++) {
      assertThat(disk.isLeaderDiskHung(4, 5, false, 1, BEGIN + second * SECOND)).isFalse();
    }
    for (int second = 3; second < 12; second++) {
      assertThat(hangs(4, 5, BEGIN + second * SECOND)).isFalse();
    }
    assertThat(hangs(4, 5, BEGIN + 12 * SECOND)).isTrue();
  }

  @Test
  void thePatienceGrowsWithTheElectionTimeoutsUpToSixSeconds() {
    assertThat(disk.isLeaderDiskHung(4, 5, true, 16, BEGIN)).isFalse();
    assertThat(disk.isLeaderDiskHung(4, 5, true, 16, BEGIN + 5 * SECOND)).isFalse();
    assertThat(disk.isLeaderDiskHung(4, 5, true, 16, BEGIN + 6 * SECOND)).isTrue();
  }

  @Test
  void aDiskThatFlushesNothingForLongHangs() {
    assertThat(hangs(4, 5, BEGIN)).isFalse();
    assertThat(hangs(4, 6, BEGIN + SECOND)).isFalse();
    assertThat(hangs(4, 7, BEGIN + 2 * SECOND)).isTrue();
    assertThat(hangs(4, 7, BEGIN + 3 * SECOND)).as("said already").isFalse();
    assertThat(hangs(4, 7, BEGIN + 4 * SECOND)).as("it goes on").isTrue();
  }

  @Test
  void aDiskThatKeepsFlushingDoesNotHang() {
    for (int i = 0; i < 10; i++) {
      assertThat(hangs(i, 20, BEGIN + i * SECOND)).isFalse();
    }
  }

  @Test
  void whereNothingIsToBeWrittenNothingHangs() {
    assertThat(hangs(5, 5, BEGIN)).isFalse();
    assertThat(hangs(5, 5, BEGIN + 9 * SECOND)).isFalse();
    assertThat(hangs(5, 6, BEGIN + 10 * SECOND)).isFalse();
    assertThat(hangs(6, 6, BEGIN + 11 * SECOND)).isFalse();
    assertThat(hangs(6, 7, BEGIN + 12 * SECOND)).isFalse();
  }

  @Test
  void aNewLeadershipRestartsTheDiskTimeout() {
    assertThat(hangs(4, 5, BEGIN)).isFalse();
    disk.reset();
    assertThat(hangs(4, 5, BEGIN + 9 * SECOND)).isFalse();
  }
}
