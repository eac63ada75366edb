package io.barnabas.replica;

import java.util.function.Consumer;
import org.apache.kafka.common.protocol.Errors;

/**
 * Receives the outcome of an append once, on any thread. The outcome is {@code NONE} if the append
 * may be acknowledged, and otherwise the error for the producer.
 */
@FunctionalInterface
public interface AppendListener extends Consumer<Errors> {
  /**
   * Whether the caller no longer needs the outcome, for example because its request has timed out.
   * The replica may then drop this listener. Once true, it stays true.
   */
  default boolean isAbandoned() {
    return false;
  }
}
