package io.barnabas.settings;

import static org.apache.kafka.common.config.ConfigDef.Importance.MEDIUM;
import static org.apache.kafka.common.config.ConfigDef.Range.atLeast;
import static org.apache.kafka.common.config.ConfigDef.Type.INT;

import io.barnabas.coordinator.group.streams.StreamsLimits;
import io.barnabas.metadata.settings.GroupBounds;
import org.apache.kafka.common.config.ConfigDef;

/** The settings of groups of Kafka Streams' own protocol. */
final class StreamsGroupDefinitions {
  private static final String PREFIX = "group.streams.";
  private static final String UNLESS_OWN = ", if the group has no setting of its own.";

  private StreamsGroupDefinitions() {}

  static void define(ConfigDef d) {
    define(
        d,
        "session.timeout.ms",
        45_000,
        1,
        "How long a member of a streams group may be silent" + UNLESS_OWN);
    define(
        d,
        "min.session.timeout.ms",
        45_000,
        1,
        "The shortest session that a streams group may set.");
    define(
        d,
        "max.session.timeout.ms",
        60_000,
        1,
        "The longest session that a streams group may set.");
    define(
        d,
        "heartbeat.interval.ms",
        5_000,
        1,
        "How often members of a streams group are told to report" + UNLESS_OWN);
    define(
        d,
        "min.heartbeat.interval.ms",
        5_000,
        1,
        "The shortest time between two reports that a streams group may set.");
    define(
        d,
        "max.heartbeat.interval.ms",
        15_000,
        1,
        "The longest time between two reports that a streams group may set.");
    define(
        d,
        "assignment.interval.ms",
        1_000,
        0,
        "The least time between two assignments of a streams group's tasks" + UNLESS_OWN);
    define(
        d,
        "initial.rebalance.delay.ms",
        3_000,
        0,
        "How long an empty streams group waits for more members" + UNLESS_OWN);
    define(
        d,
        "num.standby.replicas",
        0,
        0,
        "How many other processes keep a copy of each task's state" + UNLESS_OWN);
    define(
        d,
        "max.standby.replicas",
        2,
        0,
        "The most copies of a task's state that a streams group may set.");
    define(d, "max.size", Integer.MAX_VALUE, 1, "How many members a streams group may have.");
  }

  private static void define(ConfigDef d, String name, int value, int least, String meaning) {
    d.define(PREFIX + name, INT, value, atLeast(least), MEDIUM, meaning);
  }

  static StreamsLimits read(Values values) {
    return new StreamsLimits(
        values.integer(PREFIX + "session.timeout.ms"),
        values.integer(PREFIX + "heartbeat.interval.ms"),
        values.integer(PREFIX + "assignment.interval.ms"),
        values.integer(PREFIX + "initial.rebalance.delay.ms"),
        values.integer(PREFIX + "num.standby.replicas"),
        values.integer(PREFIX + "max.size"),
        new GroupBounds.Streams(
            values.integer(PREFIX + "min.session.timeout.ms"),
            values.integer(PREFIX + "max.session.timeout.ms"),
            values.integer(PREFIX + "min.heartbeat.interval.ms"),
            values.integer(PREFIX + "max.heartbeat.interval.ms"),
            values.integer(PREFIX + "max.standby.replicas")));
  }
}
