package io.barnabas.transactions.state;

import io.barnabas.coordinator.Producer;
import org.apache.kafka.common.protocol.Errors;

/**
 * The result of InitProducerId or EndTxn in the coordinator.
 *
 * @param producer the producer ID and epoch to use from now on, or {@link #NO_PRODUCER} after an
 *     error
 * @param needsProducerId whether nothing was changed because the command must be resubmitted with a
 *     new producer ID
 */
public record ProducerResult(Errors error, Producer producer, boolean needsProducerId) {
  public static final Producer NO_PRODUCER = new Producer(-1, (short) -1);

  static final ProducerResult NEEDS_PRODUCER_ID =
      new ProducerResult(Errors.NONE, NO_PRODUCER, true);

  static ProducerResult of(Producer producer) {
    return new ProducerResult(Errors.NONE, producer, false);
  }

  /** Returns a failed result with the given error and no producer ID. */
  public static ProducerResult refusal(Errors error) {
    return new ProducerResult(error, NO_PRODUCER, false);
  }
}
