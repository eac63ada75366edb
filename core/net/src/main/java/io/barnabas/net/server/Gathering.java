package io.barnabas.net.server;

import java.util.concurrent.TimeUnit;

/**
 * Decides whether a connection's next Produce requests are left to gather in its socket. For the
 * connection's reading thread.
 *
 * <p>A follower makes one round of replication at a time. A producer that is limited by its five
 * requests in flight falls into two groups that take turns, and so needs two rounds for them. If
 * they gather, it needs one round and a pause. That lowers the rate if a round's time goes into its
 * bytes, so the two ways are compared again and again.
 */
final class Gathering {
  /** The most requests that an idempotent producer has in flight. */
  static final int WINDOW = 5;

  /** The window counts as the producer's limit for so many bursts after it was full. */
  private static final int LIMITED_BURSTS = 16;

  /** A quicker round saves less than the pause costs. */
  private static final long MIN_ROUND_NANOS = TimeUnit.MILLISECONDS.toNanos(2);

  private static final long PERIOD_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

  /** One of so many periods tries the way that was slower. */
  private static final int PERIODS_PER_TRIAL = 8;

  /** A smaller loss cannot be told from noise. */
  private static final double MIN_GAIN = -0.05;

  private boolean hasLargerWindow;
  private int limitedBursts;
  private long lastRoundNanos;
  private boolean isOn = true;
  private int periods;
  private long periodBeganNanos;
  private long periodBytes;
  private double lastRate;

  /** The logarithm of the rate with gathering to that without, averaged over the trials. */
  private double gain;

  /**
   * Whether to wait after a burst, until its responses are sent.
   *
   * @param inFlight the connection's requests without a response
   */
  boolean isDue(int inFlight, long burstBytes, long nowNanos) {
    hasLargerWindow |= inFlight > WINDOW;
    periodBytes += burstBytes;
    long elapsedNanos = nowNanos - periodBeganNanos;
    // A period in which the producer was idle or not limited says nothing.
    boolean isVoid = limitedBursts == 0 || elapsedNanos > 2 * PERIOD_NANOS;
    if (isVoid || elapsedNanos >= PERIOD_NANOS) {
      if (!isVoid) {
        endPeriod(periodBytes / (double) elapsedNanos);
      }
      periodBeganNanos = nowNanos;
      periodBytes = 0;
    }
    limitedBursts = inFlight == WINDOW ? LIMITED_BURSTS : Math.max(0, limitedBursts - 1);
    return isOn && limitedBursts > 0 && inFlight > 1 && !hasLargerWindow;
  }

  private void endPeriod(double rate) {
    periods++;
    if (periods % PERIODS_PER_TRIAL == 0) {
      gain += (Math.log(isOn ? rate / lastRate : lastRate / rate) - gain) / 4;
    }
    lastRate = rate;
    boolean isTrialNext = (periods + 1) % PERIODS_PER_TRIAL == 0;
    isOn = isTrialNext ? !isOn : gain > MIN_GAIN;
  }

  /** How long the client gets to refill its window. One slow round does not lengthen that. */
  long pauseNanosAfter(long roundNanos) {
    long shorterNanos = Math.min(roundNanos, lastRoundNanos);
    lastRoundNanos = roundNanos;
    if (roundNanos < MIN_ROUND_NANOS) {
      limitedBursts = 0;
    }
    return shorterNanos < MIN_ROUND_NANOS ? 0 : shorterNanos / 2;
  }
}
