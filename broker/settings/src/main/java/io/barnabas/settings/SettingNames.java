package io.barnabas.settings;

/** The names of settings that several classes define or read. */
final class SettingNames {
  /** The setting for the replicas of new topics. Its default depends on the cluster. */
  static final String REPLICATION_FACTOR = "default.replication.factor";

  /** The data directories that take no new partitions. */
  static final String CORDONED = "cordoned.log.dirs";

  static final String OFFSETS_PARTITIONS = "offsets.topic.num.partitions";
  static final String OFFSETS_REPLICATION_FACTOR = "offsets.topic.replication.factor";
  static final String TRANSACTION_PARTITIONS = "transaction.state.log.num.partitions";
  static final String TRANSACTION_REPLICATION_FACTOR = "transaction.state.log.replication.factor";
  static final String TRANSACTION_MIN_ISR = "transaction.state.log.min.isr";

  private SettingNames() {}
}
