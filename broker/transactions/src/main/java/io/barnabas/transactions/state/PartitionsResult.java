package io.barnabas.transactions.state;

import org.apache.kafka.common.protocol.Errors;

/**
 * Whether partitions are in a transaction.
 *
 * @param error for all of them
 * @param missing the partitions that are not in it, if they were only verified
 */
public record PartitionsResult(Errors error, TransactionPartitions missing) {
  static final PartitionsResult ALL = new PartitionsResult(Errors.NONE, TransactionPartitions.NONE);

  static PartitionsResult refusal(Errors error) {
    return new PartitionsResult(error, TransactionPartitions.NONE);
  }
}
