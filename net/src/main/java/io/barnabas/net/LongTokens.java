package io.barnabas.net;

import io.barnabas.net.sasl.RefusedLoginException;
import io.barnabas.world.World;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.ReentrantLock;

/**
 * Checks long tokens of logins one at a time, on a platform thread. A token of 500 kB takes a tenth
 * of a second. A virtual thread would keep its carrier thread for so long, and a few clients
 * without a login could then stop all requests. Thread-safe.
 */
final class LongTokens {
  /** A token of this length is checked within a few milliseconds. */
  static final int SHORT_BYTES = 16 * 1024;

  /** The check of one token. Returns the token for the client. */
  interface Check {
    byte[] run() throws RefusedLoginException;
  }

  private final World world;

  /** Each thread that waits here has a request in memory, so their number is bounded. */
  private final ReentrantLock turn = new ReentrantLock(true);

  LongTokens(World world) {
    this.world = world;
  }

  /** Waits for the check. That of a short token runs on the caller's thread. */
  byte[] check(int tokenBytes, Check check) throws RefusedLoginException {
    if (tokenBytes <= SHORT_BYTES) {
      return check.run();
    }
    CompletableFuture<byte[]> result = new CompletableFuture<>();
    turn.lock();
    try {
      world.threads().startPlatform("barnabas-long-token", () -> run(check, result)).join();
    } finally {
      turn.unlock();
    }
    if (!result.isCompletedExceptionally()) {
      return result.resultNow();
    }
    if (result.exceptionNow() instanceof RefusedLoginException refusal) {
      throw refusal;
    }
    throw new IllegalStateException("The check of a token has failed", result.exceptionNow());
  }

  private static void run(Check check, CompletableFuture<byte[]> result) {
    try {
      result.complete(check.run());
    } catch (RefusedLoginException | RuntimeException e) {
      result.completeExceptionally(e);
    }
  }
}
