package io.barnabas.replica;

import java.util.function.Consumer;
import org.apache.kafka.common.protocol.Errors;

/**
 * Receives the outcome of an append, once, on any thread: NONE, or the reason why it will never be
 * replicated.
 */
@FunctionalInterface
public interface AppendListener extends Consumer<Errors> {
  /**
   * Whether the outcome is no longer needed, so that this listener can be dropped. Once true, it
   * stays true.
   */
  default boolean hasGivenUp() {
    return false;
  }
}
