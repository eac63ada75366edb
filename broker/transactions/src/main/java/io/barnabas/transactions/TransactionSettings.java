package io.barnabas.transactions;

import static org.apache.kafka.common.config.ConfigDef.Importance.HIGH;
import static org.apache.kafka.common.config.ConfigDef.Importance.LOW;
import static org.apache.kafka.common.config.ConfigDef.Range.atLeast;
import static org.apache.kafka.common.config.ConfigDef.Range.between;

import io.barnabas.settings.Declarations;
import io.barnabas.settings.NodeSettings;
import io.barnabas.settings.Setting;
import io.barnabas.transactions.state.TransactionLimits;

/** The settings of transactions and of the topic with their state. */
public final class TransactionSettings {
  private static final int MIB = 1 << 20;
  private static final int HOUR_MS = 3_600_000;
  private static final Declarations.Builder DECLARE = new Declarations.Builder();

  static final Setting<Integer> MAX_TIMEOUT_MS =
      DECLARE
          .ofInt("transaction.max.timeout.ms", 900_000, atLeast(1))
          .doc(HIGH, "The longest transaction timeout that a producer may ask for.");
  private static final Setting<Integer> ID_EXPIRATION_MS =
      DECLARE
          .ofInt("transactional.id.expiration.ms", 7 * 24 * HOUR_MS, atLeast(1))
          .doc(HIGH, "How long a transactional id is known after its last transaction.");
  private static final Setting<Integer> EXPIRATION_CHECK_MS =
      DECLARE
          .ofInt("transaction.remove.expired.transaction.cleanup.interval.ms", HOUR_MS, atLeast(1))
          .doc(LOW, "How often expired transactional ids are removed.");
  static final Setting<Integer> LOAD_BUFFER_BYTES =
      DECLARE
          .ofInt("transaction.state.log.load.buffer.size", 5 * MIB, atLeast(1))
          .doc(
              HIGH,
              "How much of a partition of __transaction_state is read at once when it is loaded.");
  static final Setting<Integer> PARTITIONS =
      DECLARE
          .ofInt("transaction.state.log.num.partitions", 50, atLeast(1))
          .doc(
              HIGH,
              "Partitions of __transaction_state at its creation. Their number must not change"
                  + " later, because it decides which partition has a transactional id.");
  static final Setting<Integer> REPLICATION_FACTOR =
      DECLARE
          .ofShort("transaction.state.log.replication.factor", 3, between(1, Short.MAX_VALUE))
          .doc(
              HIGH,
              "Replicas of __transaction_state at its creation. If it is not given, 1 in a cluster"
                  + " of less than three brokers.");
  static final Setting<Integer> MIN_ISR =
      DECLARE
          .ofInt("transaction.state.log.min.isr", 2, atLeast(1))
          .doc(
              HIGH,
              "The min.insync.replicas of __transaction_state. If it is not given, the same as for"
                  + " other topics.");
  static final Setting<Integer> SEGMENT_BYTES =
      DECLARE
          .ofInt("transaction.state.log.segment.bytes", 100 * MIB, atLeast(MIB))
          .nearest(given -> given > 0 ? Math.max(given, MIB) : given)
          .doc(HIGH, "The segment size of __transaction_state.");

  /** The declarations of the transaction settings, for the node's catalog of settings. */
  public static final Declarations ALL = DECLARE.build();

  private TransactionSettings() {}

  static TransactionLimits limits(NodeSettings settings) {
    return new TransactionLimits(
        settings.get(MAX_TIMEOUT_MS),
        settings.get(ID_EXPIRATION_MS),
        settings.get(EXPIRATION_CHECK_MS));
  }
}
