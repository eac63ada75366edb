package io.barnabas.coordinator.group;

/** A group of one of the protocols by which members share out work. Immutable. */
sealed interface Group permits ClassicGroup, ConsumerGroup, StreamsGroup {
  /** The name by which clients know the group. */
  String id();

  /** The group's type, as the protocol names it. */
  String type();

  /** The group's state, as the protocol names it. */
  String stateText();

  /** The members' protocol type; empty if the group has never had members. */
  String purpose();

  /** Whether the group has no members. Then it may be deleted, or change its type. */
  boolean isVacant();
}
