package io.barnabas.transactions.state;

import org.apache.kafka.common.protocol.Errors;

/**
 * Whether partitions are in a transaction.
 *
 * @param error for all of them
 * @param missing the partitions that are not in it, if they were only verified
 */
public record PartitionsAnswer(Errors error, TransactionPartitions missing) {
  static final PartitionsAnswer ALL = new PartitionsAnswer(Errors.NONE, TransactionPartitions.NONE);

  static PartitionsAnswer refusal(Errors error) {
    return new PartitionsAnswer(error, TransactionPartitions.NONE);
  }
}
