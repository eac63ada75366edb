package io.barnabas.settings;

import io.barnabas.coordinator.transaction.TransactionLimits;

/**
 * How transactions are coordinated.
 *
 * @param limits of producers
 * @param loadBufferBytes how much of the topic is read at once
 * @param partitions of the topic when it comes into being
 * @param segmentBytes of the topic when it comes into being
 */
public record TransactionSettings(
    TransactionLimits limits, int loadBufferBytes, int partitions, int segmentBytes) {
  static TransactionSettings read(Values values) {
    return new TransactionSettings(
        new TransactionLimits(
            values.integer("transaction.max.timeout.ms"),
            values.integer("transactional.id.expiration.ms"),
            values.integer("transaction.remove.expired.transaction.cleanup.interval.ms")),
        values.integer("transaction.state.log.load.buffer.size"),
        values.integer(SettingNames.TRANSACTION_PARTITIONS),
        values.integer("transaction.state.log.segment.bytes"));
  }
}
