package io.barnabas.queues.settings;

import static org.apache.kafka.common.config.ConfigDef.Importance.LOW;
import static org.apache.kafka.common.config.ConfigDef.Range.atLeast;
import static org.apache.kafka.common.config.ConfigDef.Range.between;

import io.barnabas.metadata.settings.GroupBounds;
import io.barnabas.metadata.settings.GroupBounds.Bounded;
import io.barnabas.settings.Declarations;
import io.barnabas.settings.Setting;
import io.barnabas.settings.Values;

/** The broker's settings for share groups, their state and their dead letters. */
public final class ShareSettings {
  private static final int MIB = 1 << 20;
  private static final int HOUR_MS = 3_600_000;
  private static final Declarations.Builder DECLARE = new Declarations.Builder();

  private static final Setting<Integer> SESSION_MS =
      DECLARE
          .ofInt("group.share.session.timeout.ms", 45_000, atLeast(1))
          .doc(
              "How long the coordinator waits for a heartbeat before it removes a member of a"
                  + " share group, if the group has no setting of its own.");
  private static final Setting<Integer> MIN_SESSION_MS =
      DECLARE
          .ofInt("group.share.min.session.timeout.ms", 45_000, atLeast(1))
          .doc("The shortest session timeout that a share group may set.");
  private static final Setting<Integer> MAX_SESSION_MS =
      DECLARE
          .ofInt("group.share.max.session.timeout.ms", 60_000, atLeast(1))
          .doc("The longest session timeout that a share group may set.");
  private static final Setting<Integer> HEARTBEAT_MS =
      DECLARE
          .ofInt("group.share.heartbeat.interval.ms", 5_000, atLeast(1))
          .doc("The heartbeat interval of a share group that has no setting of its own.");
  private static final Setting<Integer> MIN_HEARTBEAT_MS =
      DECLARE
          .ofInt("group.share.min.heartbeat.interval.ms", 5_000, atLeast(1))
          .doc("The shortest heartbeat interval that a share group may set.");
  private static final Setting<Integer> MAX_HEARTBEAT_MS =
      DECLARE
          .ofInt("group.share.max.heartbeat.interval.ms", 15_000, atLeast(1))
          .doc("The longest heartbeat interval that a share group may set.");
  private static final Setting<Integer> LOCK_MS =
      DECLARE
          .ofInt("group.share.record.lock.duration.ms", 30_000, between(1_000, HOUR_MS))
          .doc(
              "How long a member holds the lock on a record, if its share group has no setting of"
                  + " its own.");
  private static final Setting<Integer> MIN_LOCK_MS =
      DECLARE
          .ofInt("group.share.min.record.lock.duration.ms", 15_000, between(1_000, 30_000))
          .doc("The shortest lock duration that a share group may set.");
  private static final Setting<Integer> MAX_LOCK_MS =
      DECLARE
          .ofInt("group.share.max.record.lock.duration.ms", 60_000, between(30_000, HOUR_MS))
          .doc("The longest lock duration that a share group may set.");
  private static final Setting<Integer> DELIVERIES =
      DECLARE
          .ofInt("group.share.delivery.count.limit", 5, between(2, 10))
          .doc(
              "The maximum number of delivery attempts for a record, if the share group has no"
                  + " setting of its own.");
  private static final Setting<Integer> MIN_DELIVERIES =
      DECLARE
          .ofInt("group.share.min.delivery.count.limit", 2, between(2, 5))
          .doc("The lowest delivery count limit that a share group may set.");
  private static final Setting<Integer> MAX_DELIVERIES =
      DECLARE
          .ofInt("group.share.max.delivery.count.limit", 10, between(5, 25))
          .doc("The highest delivery count limit that a share group may set.");
  private static final Setting<Integer> LOCKS =
      DECLARE
          .ofInt("group.share.partition.max.record.locks", 2_000, between(100, 10_000))
          .doc(
              "The maximum number of in-flight records of a partition, if the share group has no"
                  + " setting of its own.");
  private static final Setting<Integer> MIN_LOCKS =
      DECLARE
          .ofInt("group.share.min.partition.max.record.locks", 100, between(100, 2_000))
          .doc("The lowest limit on in-flight records that a share group may set.");
  private static final Setting<Integer> MAX_LOCKS =
      DECLARE
          .ofInt("group.share.max.partition.max.record.locks", 4_000, between(2_000, 10_000))
          .doc("The highest limit on in-flight records that a share group may set.");
  private static final Setting<Integer> MAX_BACKOFF_MS =
      DECLARE
          .ofInt("group.share.max.release.backoff.ms", 60_000, atLeast(1))
          .doc("The longest back-off before a redelivery that a share group may set.");

  public static final Setting<Integer> MAX_SIZE =
      DECLARE
          .ofInt("group.share.max.size", 200, between(1, 1_000))
          .doc("How many members a share group may have.");
  public static final Setting<Integer> MAX_SHARE_SESSIONS =
      DECLARE
          .ofInt("group.share.max.share.sessions", 2_000, atLeast(1))
          .doc(
              "The maximum number of share sessions on this broker. A member has one on each"
                  + " broker that it fetches from.");

  public static final Setting<Integer> STATE_PARTITIONS =
      DECLARE
          .ofInt("share.coordinator.state.topic.num.partitions", 50, atLeast(1))
          .doc(
              "Partitions of __share_group_state at its creation. Their number must not change"
                  + " later, because it decides which partition has a share partition's state.");
  public static final Setting<Integer> STATE_REPLICATION_FACTOR =
      DECLARE
          .ofShort(
              "share.coordinator.state.topic.replication.factor", 3, between(1, Short.MAX_VALUE))
          .doc(
              "Replicas of __share_group_state at its creation. If it is not given, 1 in a cluster"
                  + " of less than three brokers.");
  public static final Setting<Integer> STATE_MIN_ISR =
      DECLARE
          .ofShort("share.coordinator.state.topic.min.isr", 2, atLeast(1))
          .doc(
              "The min.insync.replicas of __share_group_state. If it is not given, the same as for"
                  + " other topics.");
  public static final Setting<Integer> STATE_SEGMENT_BYTES =
      DECLARE
          .ofInt("share.coordinator.state.topic.segment.bytes", 100 * MIB, atLeast(MIB))
          .nearest(given -> given > 0 ? Math.max(given, MIB) : given)
          .doc("The segment size of __share_group_state.");
  public static final Setting<Integer> LOAD_BUFFER_BYTES =
      DECLARE
          .ofInt("share.coordinator.load.buffer.size", 5 * MIB, atLeast(1))
          .doc(
              LOW,
              "How much of a partition of __share_group_state is read at once when it is loaded.");
  public static final Setting<Integer> WRITE_TIMEOUT_MS =
      DECLARE
          .ofInt("share.coordinator.write.timeout.ms", 5_000, atLeast(1))
          .doc(LOW, "How long a write to __share_group_state may take to be replicated.");
  public static final Setting<Integer> UPDATES_PER_SNAPSHOT =
      DECLARE
          .ofInt("share.coordinator.snapshot.update.records.per.snapshot", 500, between(0, 500))
          .doc(LOW, "The most updates of a share partition's state between two snapshots.");
  public static final Setting<Integer> PRUNE_INTERVAL_MS =
      DECLARE
          .ofInt("share.coordinator.state.topic.prune.interval.ms", 300_000, atLeast(1))
          .internal()
          .doc(LOW, "How often obsolete records are deleted from __share_group_state.");

  public static final Setting<String> DEAD_LETTER_PREFIX =
      DECLARE
          .ofString("errors.deadletterqueue.topic.name.prefix", "dlq.")
          .live()
          .doc("The prefix that the name of a dead letter topic must have. Empty allows any name.");
  public static final Setting<Boolean> DEAD_LETTER_AUTO_CREATE =
      DECLARE
          .ofBoolean("errors.deadletterqueue.auto.create.topics.enable", false)
          .live()
          .doc("Whether a broker creates a share group's dead letter topic if it does not exist.");

  public static final Declarations ALL =
      DECLARE.build(reader -> reader.keep(bounds(reader.values())));

  private ShareSettings() {}

  /** The defaults and bounds of the groups' own settings. */
  static GroupBounds.Share bounds(Values values) {
    return new GroupBounds.Share(
        new Bounded(values.get(MIN_SESSION_MS), values.get(SESSION_MS), values.get(MAX_SESSION_MS)),
        new Bounded(
            values.get(MIN_HEARTBEAT_MS), values.get(HEARTBEAT_MS), values.get(MAX_HEARTBEAT_MS)),
        new Bounded(values.get(MIN_LOCK_MS), values.get(LOCK_MS), values.get(MAX_LOCK_MS)),
        new Bounded(values.get(MIN_DELIVERIES), values.get(DELIVERIES), values.get(MAX_DELIVERIES)),
        new Bounded(values.get(MIN_LOCKS), values.get(LOCKS), values.get(MAX_LOCKS)),
        values.get(MAX_BACKOFF_MS));
  }
}
