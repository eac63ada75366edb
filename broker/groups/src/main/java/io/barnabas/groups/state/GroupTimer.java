package io.barnabas.groups.state;

import org.apache.kafka.common.Uuid;

/** Identifies a timer of the group state machine. Equal values denote the same timer. */
public sealed interface GroupTimer {
  /** The session timeout of a member, or of a pending member that was given an ID. */
  record Session(String group, String member) implements GroupTimer {}

  /** The rebalance timeout within which a classic group's members must rejoin. */
  record Join(String group) implements GroupTimer {}

  /**
   * The initial rebalance delay, in which a formerly empty classic group waits for more members.
   */
  record InitialRebalanceDelay(String group) implements GroupTimer {}

  /** The timeout within which a classic group's members must send SyncGroup. */
  record Sync(String group) implements GroupTimer {}

  /**
   * The timeout within which a member of a consumer or streams group must revoke partitions or
   * tasks.
   */
  record Revoke(String group, String member) implements GroupTimer {}

  /** The timeout within which a classic member of a consumer group must rejoin. */
  record Rejoin(String group, String member) implements GroupTimer {}

  /** The timeout within which a classic member of a consumer group must send SyncGroup. */
  record Resync(String group, String member) implements GroupTimer {}

  /** The timer that deletes the next batch of offsets of deleted topics. */
  record DeleteStaleOffsets() implements GroupTimer {}

  /**
   * The timer that adds a topic's ID to the next batch of offsets stored without one.
   *
   * @param release the level of {@code barnabas.version}, which determines the record format
   */
  record AddTopicIds(String topic, Uuid id, short release) implements GroupTimer {}

  /** A timer of the {@code GroupExtension}. */
  non-sealed interface Extension extends GroupTimer {}

  /** The timer for the periodic deletion of expired offsets and groups. */
  record Expiry() implements GroupTimer {}
}
