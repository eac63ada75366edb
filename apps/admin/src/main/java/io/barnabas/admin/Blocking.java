package io.barnabas.admin;

import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import org.apache.kafka.common.KafkaFuture;

/** Blocks the calling thread, in real time. */
public final class Blocking {
  private Blocking() {}

  /**
   * Waits for the value of a future. The clients' own time limits end the wait.
   *
   * @throws RuntimeException the future's own failure, if it has failed
   */
  public static <T> T await(Future<T> future) {
    try {
      return future.get();
    } catch (ExecutionException e) {
      throw e.getCause() instanceof RuntimeException cause
          ? cause
          : new IllegalStateException(e.getCause());
    } catch (InterruptedException e) {
      throw new IllegalStateException("the program never interrupts a thread", e);
    }
  }

  /** Waits for the response about one of the resources that a request named. */
  public static <K, T> T await(Map<K, KafkaFuture<T>> futures, K resource) {
    return await(Objects.requireNonNull(futures.get(resource)));
  }

  public static void sleep(long millis) {
    try {
      Thread.sleep(millis);
    } catch (InterruptedException e) {
      throw new IllegalStateException("the program never interrupts a thread", e);
    }
  }
}
