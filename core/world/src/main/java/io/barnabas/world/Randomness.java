package io.barnabas.world;

/** Random numbers, also for identifiers that must not be guessed. Safe for use by any thread. */
public interface Randomness {
  /** Returns a uniformly distributed random long. */
  long nextLong();

  /** Returns a uniformly distributed random int from 0 to {@code bound - 1}. */
  int nextInt(int bound);

  void nextBytes(byte[] target);
}
