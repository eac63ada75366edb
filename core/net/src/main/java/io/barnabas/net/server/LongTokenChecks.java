package io.barnabas.net.server;

import io.barnabas.net.sasl.RefusedAuthenticationException;
import io.barnabas.world.Clock;
import io.barnabas.world.World;
import io.barnabas.world.concurrent.Defects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.locks.ReentrantLock;

/**
 * Checks long tokens of authentications in turns, each on a platform thread. A token of 500 kB
 * takes a tenth of a second. A virtual thread would keep its carrier thread for so long, and a few
 * clients without authentication could then stop all requests. Thread-safe.
 */
final class LongTokenChecks {
  /** A token of this length is checked within a few milliseconds. */
  static final int SHORT_BYTES = 16 * 1024;

  /**
   * The length of a turn, per byte of the token. A slower check probably waits for an issuer's
   * keys, so the next one begins beside it.
   */
  private static final long TURN_NANOS_PER_BYTE = 500;

  /** The check of one token. Returns the token for the client. */
  interface Check {
    byte[] run() throws RefusedAuthenticationException;
  }

  private final World world;

  /** Each thread that waits here has a request in memory, so their number is bounded. */
  private final ReentrantLock turn = new ReentrantLock(true);

  LongTokenChecks(World world) {
    this.world = world;
  }

  /** Returns the check's result. A short token is checked on the caller's thread. */
  byte[] check(int tokenBytes, Check check) throws RefusedAuthenticationException {
    if (tokenBytes <= SHORT_BYTES) {
      return check.run();
    }
    try {
      return startInTurn(tokenBytes, check).join();
    } catch (CompletionException e) {
      if (e.getCause() instanceof RefusedAuthenticationException refusal) {
        throw refusal;
      }
      throw e;
    }
  }

  /** Returns when the check has ended, or has used up its turn. */
  private CompletableFuture<byte[]> startInTurn(int tokenBytes, Check check) {
    CompletableFuture<byte[]> result = new CompletableFuture<>();
    CompletableFuture<Boolean> turnOver = new CompletableFuture<>();
    var _ = result.whenComplete((_, _) -> turnOver.complete(true));
    turn.lock();
    try {
      world.threads().startPlatform("barnabas-long-token", () -> run(check, result));
      Clock.Timer limit =
          world.clock().schedule(tokenBytes * TURN_NANOS_PER_BYTE, () -> turnOver.complete(true));
      var _ = turnOver.join();
      limit.cancel();
    } finally {
      turn.unlock();
    }
    return result;
  }

  private static void run(Check check, CompletableFuture<byte[]> result) {
    try {
      result.complete(check.run());
    } catch (RefusedAuthenticationException | RuntimeException | Error e) {
      Defects.rethrowIfFatal(e);
      result.completeExceptionally(e);
    }
  }
}
