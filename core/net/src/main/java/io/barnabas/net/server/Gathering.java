package io.barnabas.net.server;

import java.util.concurrent.TimeUnit;

/**
 * Decides whether a connection should pause reading, so that its next Produce requests accumulate
 * in the socket and are replicated together. Only the connection's reading thread may use it.
 *
 * <p>A follower does one round of replication at a time. The requests of a producer that is limited
 * to five in flight split into two alternating groups, which need two rounds. If they accumulate,
 * they need one round and a pause. That lowers the throughput if a round's time depends mostly on
 * its bytes, so the throughput with and without pausing is compared periodically.
 */
final class Gathering {
  /** The most requests that an idempotent producer has in flight. */
  static final int WINDOW = 5;

  /**
   * After a producer had five requests in flight, it counts as limited by that maximum for this
   * many bursts of requests.
   */
  private static final int LIMITED_BURSTS = 16;

  /**
   * Reading is not paused if a round of replication is faster than this, because the pause would
   * cost more than it saves.
   */
  private static final long MIN_ROUND_NANOS = TimeUnit.MILLISECONDS.toNanos(2);

  private static final long PERIOD_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

  /**
   * In one of this many measuring periods, the slower mode (with or without pausing) is tried again
   * for comparison.
   */
  private static final int PERIODS_PER_TRIAL = 8;

  /**
   * Pausing stays enabled unless it lowers the throughput by more than about 5%. A smaller loss
   * cannot be distinguished from noise.
   */
  private static final double MIN_GAIN = -0.05;

  private boolean hasLargerWindow;
  private int limitedBursts;
  private long lastRoundNanos;
  private boolean isOn = true;
  private int periods;
  private long periodBeganNanos;
  private long periodBytes;
  private double lastRate;

  /**
   * The logarithm of the ratio of the throughput with pausing to that without, averaged over the
   * trials.
   */
  private double gain;

  /**
   * Records a burst of Produce requests, and returns whether reading should pause until their
   * responses are sent.
   *
   * @param inFlight the number of the connection's requests without a response
   */
  boolean shouldPauseAfterBurst(int inFlight, long burstBytes, long nowNanos) {
    hasLargerWindow |= inFlight > WINDOW;
    periodBytes += burstBytes;
    long elapsedNanos = nowNanos - periodBeganNanos;
    // A period in which the producer was idle, or not limited by its requests in flight, is not a
    // valid measurement.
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

  /**
   * Returns how long to pause reading so that the producer can send its next requests: half of the
   * shorter of the last two replication rounds, or 0 if that round was fast.
   */
  long pauseNanosAfter(long roundNanos) {
    long shorterNanos = Math.min(roundNanos, lastRoundNanos);
    lastRoundNanos = roundNanos;
    if (roundNanos < MIN_ROUND_NANOS) {
      limitedBursts = 0;
    }
    return shorterNanos < MIN_ROUND_NANOS ? 0 : shorterNanos / 2;
  }
}
