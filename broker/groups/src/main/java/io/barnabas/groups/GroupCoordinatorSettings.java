package io.barnabas.groups;

import static org.apache.kafka.common.config.ConfigDef.Importance.HIGH;
import static org.apache.kafka.common.config.ConfigDef.Range.atLeast;
import static org.apache.kafka.common.config.ConfigDef.Range.between;

import io.barnabas.groups.consumer.ConsumerLimits;
import io.barnabas.groups.state.GroupLimits;
import io.barnabas.metadata.settings.GroupBounds;
import io.barnabas.settings.Declarations;
import io.barnabas.settings.Setting;
import io.barnabas.settings.SettingsException;
import io.barnabas.settings.SettingsReader;
import io.barnabas.settings.Values;
import java.util.concurrent.TimeUnit;

/** The settings of classic groups and of committed offsets. */
public final class GroupCoordinatorSettings {
  private static final int MIB = 1 << 20;
  private static final Declarations.Builder DECLARE = new Declarations.Builder();

  private static final Setting<Integer> MIN_SESSION_MS =
      DECLARE
          .ofInt("group.min.session.timeout.ms", 6_000, atLeast(1))
          .nearest(given -> Math.max(given, 1))
          .doc("The shortest session timeout that a member of a classic group may ask for.");
  private static final Setting<Integer> MAX_SESSION_MS =
      DECLARE
          .ofInt("group.max.session.timeout.ms", 1_800_000, atLeast(1))
          .doc(
              "The longest session timeout that a member of a classic group may ask for; no less"
                  + " than group.min.session.timeout.ms.");
  private static final Setting<Integer> INITIAL_REBALANCE_DELAY_MS =
      DECLARE
          .ofInt("group.initial.rebalance.delay.ms", 3_000, atLeast(0))
          .nearest(given -> Math.max(given, 0))
          .doc(
              "How long a classic group that was empty waits for more members after each join,"
                  + " before its first rebalance.");
  private static final Setting<Integer> MAX_SIZE =
      DECLARE
          .ofInt("group.max.size", Integer.MAX_VALUE, atLeast(1))
          .doc("How many members a classic group may have.");
  private static final Setting<Integer> MAX_METADATA_BYTES =
      DECLARE
          .ofInt("offset.metadata.max.bytes", 4096, atLeast(0))
          .doc(HIGH, "The most bytes of metadata that a client may commit with an offset.");
  private static final Setting<Integer> RETENTION_MINUTES =
      DECLARE
          .ofInt("offsets.retention.minutes", 10_080, atLeast(1))
          .doc(
              HIGH,
              "How long a committed offset is kept after its group has lost its last member or has"
                  + " unsubscribed from the topic; after the commit, if the group never had"
                  + " members.");
  private static final Setting<Long> RETENTION_CHECK_MS =
      DECLARE
          .ofLong("offsets.retention.check.interval.ms", 600_000, atLeast(1))
          .doc(HIGH, "How often expired offsets are removed.");
  static final Setting<Integer> COMMIT_TIMEOUT_MS =
      DECLARE
          .ofInt("offsets.commit.timeout.ms", 5_000, atLeast(1))
          .doc(
              HIGH,
              "How long a change of a group or of its offsets may take to be replicated. After that"
                  + " the client is told that the outcome is unknown.");
  static final Setting<Integer> LOAD_BUFFER_BYTES =
      DECLARE
          .ofInt("offsets.load.buffer.size", 5 * MIB, atLeast(1))
          .doc(
              HIGH,
              "How much of a partition of __consumer_offsets is read at once when it is loaded.");
  static final Setting<Integer> PARTITIONS =
      DECLARE
          .ofInt("offsets.topic.num.partitions", 50, atLeast(1))
          .doc(
              HIGH,
              "Partitions of __consumer_offsets at its creation. Their number must not change"
                  + " later, because it decides which partition has a group's offsets.");
  static final Setting<Integer> REPLICATION_FACTOR =
      DECLARE
          .ofShort("offsets.topic.replication.factor", 3, between(1, Short.MAX_VALUE))
          .doc(
              HIGH,
              "Replicas of __consumer_offsets at its creation. If it is not given, 1 in a cluster"
                  + " of less than three brokers.");
  static final Setting<Integer> SEGMENT_BYTES =
      DECLARE
          .ofInt("offsets.topic.segment.bytes", 100 * MIB, atLeast(MIB))
          .nearest(given -> given > 0 ? Math.max(given, MIB) : given)
          .doc(HIGH, "The segment size of __consumer_offsets.");

  /** The declarations of the broker settings for classic, consumer and streams groups. */
  public static final Declarations ALL =
      Declarations.of(
          DECLARE.build(GroupCoordinatorSettings::check, reader -> reader.keep(bounds(reader))),
          ConsumerGroupSettings.ALL,
          StreamsGroupSettings.ALL);

  private GroupCoordinatorSettings() {}

  private static void check(SettingsReader reader) throws SettingsException {
    if (reader.values().get(MAX_SESSION_MS) < reader.values().get(MIN_SESSION_MS)) {
      throw new SettingsException(
          "The setting %s must not be less than %s.".formatted(MAX_SESSION_MS, MIN_SESSION_MS));
    }
  }

  static GroupLimits limits(Values values) {
    return new GroupLimits(
        values.get(MIN_SESSION_MS),
        values.get(MAX_SESSION_MS),
        values.get(INITIAL_REBALANCE_DELAY_MS),
        values.get(MAX_SIZE),
        values.get(MAX_METADATA_BYTES),
        TimeUnit.MINUTES.toMillis(values.get(RETENTION_MINUTES)),
        values.get(RETENTION_CHECK_MS));
  }

  /**
   * Returns the bounds that the config handlers enforce on per-group settings. The bounds for share
   * groups were stored in the reader by an earlier check.
   */
  private static GroupBounds bounds(SettingsReader reader) throws SettingsException {
    Values values = reader.values();
    ConsumerLimits consumers = ConsumerGroupSettings.limits(values);
    return new GroupBounds(
        consumers.minSessionTimeoutMs(),
        consumers.maxSessionTimeoutMs(),
        consumers.sessionTimeoutMs(),
        consumers.minHeartbeatIntervalMs(),
        consumers.maxHeartbeatIntervalMs(),
        consumers.heartbeatIntervalMs(),
        StreamsGroupSettings.limits(values).bounds(),
        reader.require(GroupBounds.Share.class));
  }
}
