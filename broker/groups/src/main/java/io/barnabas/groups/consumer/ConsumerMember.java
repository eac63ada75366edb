package io.barnabas.groups.consumer;

import io.barnabas.groups.assignor.PartitionId;
import io.barnabas.groups.epoch.CurrentAssignment;
import io.barnabas.groups.epoch.EpochMember;
import io.barnabas.groups.history.GroupTrigger;
import io.barnabas.reports.groups.MemberName;
import java.util.Optional;

/** A member of a consumer group: its metadata and its current assignment. */
public record ConsumerMember(
    String id,
    MemberMetadata metadata,
    CurrentAssignment<PartitionId> current,
    OwnedPartitions ownedPartitions)
    implements EpochMember<ConsumerMember, PartitionId> {
  /** Creates a member that has not yet reported its owned partitions to this coordinator. */
  ConsumerMember(String id, MemberMetadata metadata, CurrentAssignment<PartitionId> current) {
    this(id, metadata, current, OwnedPartitions.NONE);
  }

  static ConsumerMember named(String id) {
    return new ConsumerMember(id, MemberMetadata.NONE, CurrentAssignment.none());
  }

  @Override
  public Optional<String> instanceId() {
    return metadata.instanceId();
  }

  @Override
  public MemberName name() {
    return GroupTrigger.name(id, metadata.clientId(), metadata.clientHost());
  }

  @Override
  public int rebalanceTimeoutMs() {
    return metadata.rebalanceTimeoutMs();
  }

  @Override
  public ConsumerMember successor(String newId, CurrentAssignment<PartitionId> next) {
    return new ConsumerMember(newId, metadata, next);
  }

  @Override
  public boolean isClassic() {
    return metadata.classic().isPresent();
  }

  public ConsumerMember with(MemberMetadata said) {
    return new ConsumerMember(id, said, current, ownedPartitions);
  }

  @Override
  public ConsumerMember with(CurrentAssignment<PartitionId> next) {
    return new ConsumerMember(id, metadata, next, ownedPartitions);
  }

  public ConsumerMember with(OwnedPartitions newest) {
    return new ConsumerMember(id, metadata, current, newest);
  }
}
