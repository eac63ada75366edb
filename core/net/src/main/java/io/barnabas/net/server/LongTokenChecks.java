package io.barnabas.net.server;

import io.barnabas.net.sasl.RefusedAuthenticationException;
import io.barnabas.world.Clock;
import io.barnabas.world.World;
import io.barnabas.world.concurrent.Defects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.locks.ReentrantLock;

/**
 * Verifies large SASL tokens one after another, each on a platform thread. A token of 500 kB takes
 * a tenth of a second. A virtual thread would occupy its carrier thread for that long, and a few
 * unauthenticated clients could then stall all requests. Thread-safe.
 */
final class LongTokenChecks {
  /**
   * Tokens up to this size are verified on the caller's thread, because that takes only a few
   * milliseconds.
   */
  static final int SHORT_BYTES = 16 * 1024;

  /**
   * How long, per byte of its token, a verification blocks the next one. A slower verification is
   * probably waiting for an issuer's keys, so the next one starts in parallel.
   */
  private static final long TURN_NANOS_PER_BYTE = 500;

  /** The verification of one SASL token. It returns the token to send back to the client. */
  interface Check {
    byte[] run() throws RefusedAuthenticationException;
  }

  private final World world;

  /**
   * The fair lock that makes large tokens take turns. Each waiting thread holds a request in
   * memory, so their number is bounded.
   */
  private final ReentrantLock turn = new ReentrantLock(true);

  LongTokenChecks(World world) {
    this.world = world;
  }

  /**
   * Runs the verification of a SASL token and returns its result. A small token is verified on the
   * caller's thread, and a large one waits its turn for a platform thread.
   */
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

  /**
   * Waits for this token's turn and starts its verification on a platform thread. Returns the
   * future result once the verification has ended or used up its time slice.
   */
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
