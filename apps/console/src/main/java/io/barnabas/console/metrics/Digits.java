package io.barnabas.console.metrics;

/** Writes integers as ASCII digits into byte arrays, without allocating. */
final class Digits {
  private Digits() {}

  /** Returns the number of characters in the value's decimal form, including a minus sign. */
  static int count(long value) {
    int count = value < 0 ? 2 : 1;
    for (long rest = value / 10; rest != 0; rest /= 10) {
      count++;
    }
    return count;
  }

  /** Writes a number at a position, and returns the position behind it. */
  static int put(long value, byte[] target, int position) {
    if (value >= 0 && value < 10) {
      target[position] = (byte) ('0' + value);
      return position + 1;
    }
    int end = position + count(value);
    int at = end;
    for (long rest = value; rest != 0; rest /= 10) {
      target[--at] = (byte) ('0' + Math.abs(rest % 10));
    }
    if (value < 0) {
      target[position] = '-';
    }
    return end;
  }
}
