package io.barnabas.chaos.nemesis;

import io.barnabas.chaos.plan.Step;

/**
 * A fault as it was, in milliseconds since the run began.
 *
 * @param round number of its round, from 1
 * @param what was done, in words
 * @param fromMs when it struck
 * @param toMs when it was healed
 * @param untilMs when the next round could begin
 */
public record FaultInterval(
    int round, Step step, String what, long fromMs, long toMs, long untilMs) {
  static final String REFUSED = "refused: ";

  /** Whether the cluster was in no state for this fault, which therefore did not fully strike. */
  public boolean isRefused() {
    return what.startsWith(REFUSED);
  }

  /** The same with the end of its round. */
  FaultInterval until(long endMs) {
    return new FaultInterval(round, step, what, fromMs, toMs, endMs);
  }
}
