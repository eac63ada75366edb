package io.barnabas.groups;

import static org.apache.kafka.common.config.ConfigDef.Range.atLeast;

import io.barnabas.groups.streams.StreamsLimits;
import io.barnabas.metadata.settings.GroupBounds;
import io.barnabas.settings.Declarations;
import io.barnabas.settings.Setting;
import io.barnabas.settings.Values;

/** The settings of groups of Kafka Streams' own protocol. */
final class StreamsGroupSettings {
  private static final String UNLESS_OWN = ", if the group has no setting of its own.";
  private static final Declarations.Builder DECLARE = new Declarations.Builder();

  private static final Setting<Integer> SESSION_MS =
      DECLARE
          .ofInt("group.streams.session.timeout.ms", 45_000, atLeast(1))
          .doc("The session timeout of a streams group" + UNLESS_OWN);
  private static final Setting<Integer> MIN_SESSION_MS =
      DECLARE
          .ofInt("group.streams.min.session.timeout.ms", 45_000, atLeast(1))
          .doc("The shortest session timeout that a streams group may set.");
  private static final Setting<Integer> MAX_SESSION_MS =
      DECLARE
          .ofInt("group.streams.max.session.timeout.ms", 60_000, atLeast(1))
          .doc("The longest session timeout that a streams group may set.");
  private static final Setting<Integer> HEARTBEAT_MS =
      DECLARE
          .ofInt("group.streams.heartbeat.interval.ms", 5_000, atLeast(1))
          .doc("The heartbeat interval of a streams group" + UNLESS_OWN);
  private static final Setting<Integer> MIN_HEARTBEAT_MS =
      DECLARE
          .ofInt("group.streams.min.heartbeat.interval.ms", 5_000, atLeast(1))
          .doc("The shortest heartbeat interval that a streams group may set.");
  private static final Setting<Integer> MAX_HEARTBEAT_MS =
      DECLARE
          .ofInt("group.streams.max.heartbeat.interval.ms", 15_000, atLeast(1))
          .doc("The longest heartbeat interval that a streams group may set.");
  private static final Setting<Integer> ASSIGNMENT_INTERVAL_MS =
      DECLARE
          .ofInt("group.streams.assignment.interval.ms", 1_000, atLeast(0))
          .live()
          .doc("The least time between two assignments of a streams group's tasks" + UNLESS_OWN);
  private static final Setting<Integer> INITIAL_REBALANCE_DELAY_MS =
      DECLARE
          .ofInt("group.streams.initial.rebalance.delay.ms", 3_000, atLeast(0))
          .doc("How long an empty streams group waits for more members" + UNLESS_OWN);
  private static final Setting<Integer> STANDBY_REPLICAS =
      DECLARE
          .ofInt("group.streams.num.standby.replicas", 0, atLeast(0))
          .doc("The standby replicas of each task's state" + UNLESS_OWN);
  private static final Setting<Integer> MAX_STANDBY_REPLICAS =
      DECLARE
          .ofInt("group.streams.max.standby.replicas", 2, atLeast(0))
          .doc("The most standby replicas that a streams group may set.");
  private static final Setting<Integer> MAX_SIZE =
      DECLARE
          .ofInt("group.streams.max.size", Integer.MAX_VALUE, atLeast(1))
          .doc("How many members a streams group may have.");

  static final Declarations ALL = DECLARE.build();

  private StreamsGroupSettings() {}

  static StreamsLimits limits(Values values) {
    return new StreamsLimits(
        values.get(SESSION_MS),
        values.get(HEARTBEAT_MS),
        values.get(ASSIGNMENT_INTERVAL_MS),
        values.get(INITIAL_REBALANCE_DELAY_MS),
        values.get(STANDBY_REPLICAS),
        values.get(MAX_SIZE),
        new GroupBounds.Streams(
            values.get(MIN_SESSION_MS),
            values.get(MAX_SESSION_MS),
            values.get(MIN_HEARTBEAT_MS),
            values.get(MAX_HEARTBEAT_MS),
            values.get(MAX_STANDBY_REPLICAS)));
  }
}
