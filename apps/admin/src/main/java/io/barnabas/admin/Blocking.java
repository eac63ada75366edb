package io.barnabas.admin;

import io.barnabas.admin.world.AdminWorld;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.errors.NetworkException;

/**
 * Helpers that block the calling thread, to wait for the futures of Kafka's admin client or to
 * sleep.
 */
public final class Blocking {
  /**
   * The start of the message with which Kafka's admin client fails a request to all brokers if a
   * broker is fenced during the request.
   */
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

  /**
   * Waits for the future that the map has for the resource, and returns its value or throws its
   * failure.
   */
  public static <K, T> T await(Map<K, KafkaFuture<T>> futures, K resource) {
    return await(Objects.requireNonNull(futures.get(resource)));
  }

  public static void sleep(long millis) {
    AdminWorld.current().time().sleep(millis);
  }
}
