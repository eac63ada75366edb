package io.barnabas.transactions.state;

import org.apache.kafka.common.protocol.Errors;

/**
 * The result of adding partitions to a transaction, or of verifying them.
 *
 * @param error the error for all partitions, or NONE
 * @param missing for a verification, the partitions that are not in the transaction
 */
public record PartitionsResult(Errors error, TransactionPartitions missing) {
  static final PartitionsResult ALL = new PartitionsResult(Errors.NONE, TransactionPartitions.NONE);

  static PartitionsResult refusal(Errors error) {
    return new PartitionsResult(error, TransactionPartitions.NONE);
  }
}
