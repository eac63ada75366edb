package io.barnabas.world;

/** Random numbers, also for identifiers that must not be guessed. Safe for use by any thread. */
public interface Randomness {
  /** Any long, each equally likely. */
  long nextLong();

  /** An int from 0 to {@code bound - 1}, each equally likely. */
  int nextInt(int bound);

  void nextBytes(byte[] target);
}
