package io.barnabas.world;

/**
 * A thread that {@link Threads} has started. It ends when its body returns; no other thread may
 * interrupt it.
 */
public interface WorldThread {
  void join();

  boolean isAlive();
}
