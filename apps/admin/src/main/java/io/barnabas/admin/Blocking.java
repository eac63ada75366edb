package io.barnabas.admin;

import io.barnabas.admin.world.AdminWorld;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.errors.NetworkException;

/** Blocks the calling thread. */
public final class Blocking {
  /** How Kafka's admin client fails a request to all brokers if one is fenced meanwhile. */
  private static final String BROKER_GONE = "Unexpected key set: [BrokerKey(";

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
      if (e.getCause() instanceof IllegalArgumentException cause
          && String.valueOf(cause.getMessage()).startsWith(BROKER_GONE)) {
        throw new NetworkException("A broker left the cluster during the request.", cause);
      }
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
    AdminWorld.current().time().sleep(millis);
  }
}
