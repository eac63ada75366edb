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

  /**
   * The end of a session whose watching thread is always late, and so postpones it at each check.
   */
  private long endWherePutOffAtEachLook() {
    long now = NOW;
    while (!session.hasEnded(now)) {
      now = session.deadlineNanos();
      session.putOff(now + GRACE_NANOS);
    }
    return now;
  }

  @Test
  void itIsPutOffByOneMoreTimeoutAtMost() {
    assertThat(endWherePutOffAtEachLook()).isEqualTo(NOW + 2 * TIMEOUT_NANOS);
  }

  @Test
  void soIsOneWhoseConnectionHasEnded() {
    session.hear(OptionalLong.of(5), NOW);
    assertThat(session.isBy(5)).isTrue();
    assertThat(session.endBy(NOW + GRACE_NANOS, Cause.Type.CONNECTION_LOST)).isTrue();
    assertThat(endWherePutOffAtEachLook()).isEqualTo(NOW + GRACE_NANOS + TIMEOUT_NANOS);
    assertThat(session.cause(2)).isEqualTo(Cause.of(Cause.Type.CONNECTION_LOST, 2));
  }

  @Test
  void aBrokerThatIsHeardHasAWholeSessionHoweverLongItWasPutOff() {
    session.putOff(NOW + 2 * TIMEOUT_NANOS);
    long later = NOW + TIMEOUT_NANOS + GRACE_NANOS;
    session.hear(OptionalLong.empty(), later);
    assertThat(session.hasEnded(later + TIMEOUT_NANOS - 1)).isFalse();
    assertThat(session.hasEnded(later + TIMEOUT_NANOS)).isTrue();
  }

  /** Fencing is tried ten times a second. */
  @Test
  void thatABrokerCannotBeFencedIsSaidNowAndThen() {
    List<Integer> said =
        IntStream.rangeClosed(1, 300).filter(i -> session.endAgain(NOW + i)).boxed().toList();
    assertThat(said).containsExactly(50, 150, 250);
    assertThat(session.deadlineNanos()).isEqualTo(NOW + 300);
  }

  @Test
  void nothingPutsItOffThatEndsLaterAnyway() {
    session.putOff(NOW + GRACE_NANOS);
    assertThat(session.deadlineNanos()).isEqualTo(NOW + TIMEOUT_NANOS);
    assertThat(session.endBy(NOW + 2 * TIMEOUT_NANOS, Cause.Type.CONNECTION_LOST)).isFalse();
    assertThat(session.cause(2))
        .isEqualTo(Cause.of(Cause.Type.SESSION_TIMEOUT, 2, TIMEOUT_NANOS / 1_000_000, 0));
  }
}
