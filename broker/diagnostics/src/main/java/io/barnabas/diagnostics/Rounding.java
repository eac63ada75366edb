package io.barnabas.diagnostics;

/** Numbers with few decimal places, which keep reports short. */
final class Rounding {
  private Rounding() {}

  static double perSecond(long amount, long nanos) {
    return nanos <= 0 ? 0 : Math.rint(amount * 1e11 / nanos) / 100;
  }

  static double millis(long nanos) {
    return Math.rint(nanos / 1e3) / 1e3;
  }
}
