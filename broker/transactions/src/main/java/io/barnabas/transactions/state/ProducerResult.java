package io.barnabas.transactions.state;

import io.barnabas.coordinator.Producer;
import org.apache.kafka.common.protocol.Errors;

/**
 * The response to a producer's command.
 *
 * @param producer its id and epoch from now on, {@link #NO_PRODUCER} after an error
 * @param needsProducerId whether the command must be repeated with a new producer id. Nothing was
 *     decided then
 */
public record ProducerResult(Errors error, Producer producer, boolean needsProducerId) {
  public static final Producer NO_PRODUCER = new Producer(-1, (short) -1);

  static final ProducerResult NEEDS_PRODUCER_ID =
      new ProducerResult(Errors.NONE, NO_PRODUCER, true);

  static ProducerResult of(Producer producer) {
    return new ProducerResult(Errors.NONE, producer, false);
  }

  /** Nothing was decided. */
  public static ProducerResult refusal(Errors error) {
    return new ProducerResult(error, NO_PRODUCER, false);
  }
}
