package io.barnabas.control.membership;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.metadata.Cause;
import java.util.List;
import java.util.OptionalLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class BrokerSessionTest {
  private static final long MILLISECOND_NANOS = 1_000_000;
  private static final long TIMEOUT_NANOS = 3_000 * MILLISECOND_NANOS;
  private static final long GRACE_NANOS = 150 * MILLISECOND_NANOS;

  /** The clock's origin is arbitrary. */
  private static final long NOW = -TIMEOUT_NANOS / 2;

  private final BrokerSession session = new BrokerSession(7, NOW, TIMEOUT_NANOS);

  /** The end of a session whose watching thread wakes this late at each check. */
  private long endWhereEachLookIsLate(long lateNanos) {
    long now = NOW;
    while (!session.hasEnded(now)) {
      now = session.deadlineNanos() + lateNanos;
      session.extendForControllerPause(lateNanos, now);
    }
    return now;
  }

  @Test
  void itEndsEvenIfEachCheckIsLate() {
    long late = 200 * MILLISECOND_NANOS;
    assertThat(endWhereEachLookIsLate(late))
        .isEqualTo(NOW + TIMEOUT_NANOS + 6 * late + 5 * GRACE_NANOS);
  }

  @Test
  void aPauseOfAnyLengthDoesNotCount() {
    long pause = 20 * TIMEOUT_NANOS;
    session.extendForControllerPause(pause, NOW + 1_000 + pause);
    assertThat(session.deadlineNanos()).isEqualTo(NOW + pause + TIMEOUT_NANOS);
  }

  @Test
  void aHeartbeatThatWasReadAfterThePauseGetsNoMoreThanATimeout() {
    session.recordHeartbeat(OptionalLong.of(5), NOW + TIMEOUT_NANOS);
    session.extendForControllerPause(TIMEOUT_NANOS, NOW + TIMEOUT_NANOS);
    assertThat(session.deadlineNanos()).isEqualTo(NOW + 2 * TIMEOUT_NANOS);
  }

  @Test
  void itIsExtendedTwiceForEachSilence() {
    assertThat(session.extend(NOW + TIMEOUT_NANOS)).isTrue();
    assertThat(session.extend(NOW + 2 * TIMEOUT_NANOS)).isTrue();
    assertThat(session.extend(NOW + 3 * TIMEOUT_NANOS)).isFalse();
    assertThat(session.cause(2)).isEqualTo(Cause.of(Cause.Type.SESSION_TIMEOUT, 2, 9_000, 0));
    session.recordHeartbeat(OptionalLong.empty(), NOW + 3 * TIMEOUT_NANOS);
    assertThat(session.extend(NOW + 4 * TIMEOUT_NANOS)).isTrue();
  }

  @Test
  void aLateHeartbeatFromAReplacedConnectionDoesNotBindTheSessionToIt() {
    session.recordHeartbeat(OptionalLong.of(6), NOW);
    session.recordHeartbeat(OptionalLong.of(5), NOW);
    assertThat(session.disconnect(5)).isFalse();
    assertThat(session.isDisconnectedOrNeverConnected()).isFalse();
    assertThat(session.disconnect(6)).isTrue();
    assertThat(session.isDisconnectedOrNeverConnected()).isTrue();
    assertThat(session.deadlineNanos()).isEqualTo(NOW + TIMEOUT_NANOS);
  }

  /** Fencing is tried ten times a second. */
  @Test
  void failuresToFenceAreLoggedRarely() {
    List<Integer> said =
        IntStream.rangeClosed(1, 300)
            .filter(i -> session.scheduleFencingRetry(NOW + i))
            .boxed()
            .toList();
    assertThat(said).containsExactly(50, 150, 250);
    assertThat(session.deadlineNanos()).isEqualTo(NOW + 300);
  }

  @Test
  void aRefusedConnectionNeverExtendsTheSession() {
    assertThat(session.endBy(NOW + 2 * TIMEOUT_NANOS, Cause.Type.CONNECTION_LOST)).isFalse();
    assertThat(session.cause(2))
        .isEqualTo(Cause.of(Cause.Type.SESSION_TIMEOUT, 2, TIMEOUT_NANOS / 1_000_000, 0));
  }
}
