package io.barnabas.groups.state;

import org.apache.kafka.common.Uuid;

/** The timers of groups. */
public sealed interface GroupTimer {
  /** How long a member may be silent, or a newcomer that was given an id. */
  record Session(String group, String member) implements GroupTimer {}

  /** How long the members of a group may take to join again. */
  record Join(String group) implements GroupTimer {}

  /** How long a group waits for newcomers before its first generation. */
  record Gather(String group) implements GroupTimer {}

  /** How long the members of a group may take to ask for their assignments. */
  record Sync(String group) implements GroupTimer {}

  /** How long a member of a consumer or streams group may take to give up its work. */
  record Revoke(String group, String member) implements GroupTimer {}

  /** How long a classic member of a consumer group may take to join again. */
  record Rejoin(String group, String member) implements GroupTimer {}

  /** How long a classic member of a consumer group may take to ask for its assignment. */
  record Resync(String group, String member) implements GroupTimer {}

  /** When to go on forgetting the offsets of deleted topics. */
  record Forget() implements GroupTimer {}

  /**
   * When to go on giving the topic's id to offsets that were committed without one.
   *
   * @param release the level of {@code barnabas.version} for which they are written
   */
  record Adopt(String topic, Uuid id, short release) implements GroupTimer {}

  /** A timer of the {@code GroupExtension}. */
  non-sealed interface Extension extends GroupTimer {}

  /** When to look for expired offsets and groups. */
  record Expiry() implements GroupTimer {}
}
