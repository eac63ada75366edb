package io.barnabas.coordinator.group;

/**
 * A member of a consumer group: its metadata and its current assignment.
 *
 * @param ownedPartitions the partitions that the member is known to own
 */
record ConsumerMember(
    String id,
    MemberMetadata metadata,
    CurrentAssignment current,
    OwnedPartitions ownedPartitions) {
  /** A member that has not reported to this leader yet. */
  ConsumerMember(String id, MemberMetadata metadata, CurrentAssignment current) {
    this(id, metadata, current, OwnedPartitions.NONE);
  }

  /** A member with nothing but an id. */
  static ConsumerMember named(String id) {
    return new ConsumerMember(id, MemberMetadata.NONE, CurrentAssignment.NEW);
  }

  int epoch() {
    return current.epoch();
  }

  boolean isStatic() {
    return metadata.instanceId().isPresent();
  }

  /** Whether the member speaks the classic protocol. */
  boolean isClassic() {
    return metadata.classic().isPresent();
  }

  ConsumerMember with(MemberMetadata said) {
    return new ConsumerMember(id, said, current, ownedPartitions);
  }

  ConsumerMember with(CurrentAssignment next) {
    return new ConsumerMember(id, metadata, next, ownedPartitions);
  }

  ConsumerMember with(OwnedPartitions newest) {
    return new ConsumerMember(id, metadata, current, newest);
  }
}
