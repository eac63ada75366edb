package io.barnabas.settings;

import static org.apache.kafka.common.config.ConfigDef.Importance.HIGH;
import static org.apache.kafka.common.config.ConfigDef.Importance.LOW;
import static org.apache.kafka.common.config.ConfigDef.Range.atLeast;
import static org.apache.kafka.common.config.ConfigDef.Range.between;
import static org.apache.kafka.common.config.ConfigDef.Type.INT;
import static org.apache.kafka.common.config.ConfigDef.Type.SHORT;

import org.apache.kafka.common.config.ConfigDef;

/** The settings of transactions and of the topic with their state. */
final class TransactionDefinitions {
  private static final int MIB = 1024 * 1024;
  private static final int HOUR_MS = 3_600_000;

  private TransactionDefinitions() {}

  static void define(ConfigDef definitions) {
    transactions(definitions);
    topic(definitions);
  }

  private static void transactions(ConfigDef d) {
    d.define(
        "transaction.max.timeout.ms",
        INT,
        900_000,
        atLeast(1),
        HIGH,
        "The longest time for which a producer may ask to keep a transaction open.");
    d.define(
        "transactional.id.expiration.ms",
        INT,
        7 * 24 * HOUR_MS,
        atLeast(1),
        HIGH,
        "How long a transactional id is known after its last transaction.");
    d.define(
        "transaction.remove.expired.transaction.cleanup.interval.ms",
        INT,
        HOUR_MS,
        atLeast(1),
        LOW,
        "How often expired transactional ids are removed.");
    d.define(
        "transaction.state.log.load.buffer.size",
        INT,
        5 * MIB,
        atLeast(1),
        HIGH,
        "How much of a partition of __transaction_state is read at once when it is loaded.");
  }

  private static void topic(ConfigDef d) {
    d.define(
        SettingNames.TRANSACTION_PARTITIONS,
        INT,
        50,
        atLeast(1),
        HIGH,
        "Partitions of __transaction_state at its creation. Their number must not change"
            + " later, because it decides which partition has a transactional id.");
    d.define(
        SettingNames.TRANSACTION_REPLICATION_FACTOR,
        SHORT,
        (short) 3,
        between(1, Short.MAX_VALUE),
        HIGH,
        "Replicas of __transaction_state at its creation. If it is not given, 1 in a"
            + " cluster of less than three brokers.");
    d.define(
        SettingNames.TRANSACTION_MIN_ISR,
        INT,
        2,
        atLeast(1),
        HIGH,
        "How many replicas of __transaction_state must be in sync for a change of a transaction. If"
            + " it is not given, as many as for other topics.");
    d.define(
        "transaction.state.log.segment.bytes",
        INT,
        100 * MIB,
        atLeast(MIB),
        HIGH,
        "The size at which a partition of __transaction_state begins a new file.");
  }
}
