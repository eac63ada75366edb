package io.barnabas.quorum.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Rounds of a tenth of a second, and a server that hangs after ten. */
class HangCheckTest {
  private static final long ROUND_NANOS = 100_000_000L;
  private static final Optional<String> REASON = Optional.of("No leader reaches this node");

  private final ManualClock clock = new ManualClock();
  private final HangCheck check = new HangCheck(clock, 500);
  private CompletableFuture<Optional<String>> response = CompletableFuture.completedFuture(REASON);
  private long term;
  private long ledNanos = clock.nanoTime();

  /** The number of rounds until a restart; at most so many. */
  private int roundsUntilRestart(int most) {
    for (int round = 1; round <= most; round++) {
      clock.advance(ROUND_NANOS);
      check.recordProgress(false, term, 0, clock.nanoTime() - ledNanos);
      if (check.reasonToRestart(() -> response).isPresent()) {
        ledNanos = clock.nanoTime();
        return round;
      }
    }
    return most;
  }

  @Test
  void restartsThatDoNotHelpBecomeRareUntilALeaderIsHeard() {
    assertThat(roundsUntilRestart(1_000)).isBetween(100, 130);
    assertThat(roundsUntilRestart(1_000)).isBetween(200, 230);
    assertThat(roundsUntilRestart(1_000)).isBetween(400, 430);
    for (int i = 0; i < 10; i++) {
      assertThat(roundsUntilRestart(10_000)).isBetween(800, 6_030);
    }
    clock.advance(101 * ROUND_NANOS);
    ledNanos = clock.nanoTime();
    check.recordProgress(true, term, 0, 0);
    assertThat(roundsUntilRestart(1_000)).isBetween(100, 130);
  }

  @Test
  void aResponseCountsOnlyForTheSilenceInWhichItWasAskedFor() {
    CompletableFuture<Optional<String>> late = new CompletableFuture<>();
    response = late;
    assertThat(roundsUntilRestart(130)).isEqualTo(130);
    ledNanos = clock.nanoTime();
    check.recordProgress(true, term, 0, 0);
    late.complete(REASON);
    response = new CompletableFuture<>();
    assertThat(roundsUntilRestart(130)).isEqualTo(130);
  }

  @Test
  void aServerThatIsBusyForLongHangsWhateverTheOthersSay() {
    response = CompletableFuture.completedFuture(Optional.empty());
    assertThat(busyRoundsUntilRestart()).isBetween(100, 130);
    assertThat(busyRoundsUntilRestart()).as("after a restart in vain").isBetween(200, 230);
  }

  @Test
  void aServerThatTakesPartInElectionsDoesNotHang() {
    for (int i = 0; i < 10; i++) {
      term++;
      assertThat(roundsUntilRestart(90)).isEqualTo(90);
    }
    assertThat(roundsUntilRestart(1_000)).isBetween(10, 40);
  }

  private int busyRoundsUntilRestart() {
    int rounds = 0;
    do {
      clock.advance(ROUND_NANOS);
      rounds++;
      check.recordProgress(true, term, rounds * ROUND_NANOS, 0);
    } while (check.reasonToRestart(() -> response).isEmpty());
    return rounds;
  }
}
