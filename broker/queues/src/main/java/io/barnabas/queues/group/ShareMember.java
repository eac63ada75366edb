package io.barnabas.queues.group;

import io.barnabas.groups.assignor.PartitionId;
import io.barnabas.groups.epoch.CurrentAssignment;
import io.barnabas.groups.epoch.EpochMember;
import io.barnabas.groups.history.GroupTrigger;
import io.barnabas.reports.groups.MemberName;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * A member of a share group. It is never static, and never has to revoke partitions before others
 * get them.
 */
record ShareMember(String id, Metadata metadata, CurrentAssignment<PartitionId> current)
    implements EpochMember<ShareMember, PartitionId> {
  /** What a member has sent about itself. */
  record Metadata(
      Optional<String> rackId, String clientId, String clientHost, SortedSet<String> topics) {}

  static ShareMember named(String id) {
    return new ShareMember(
        id, new Metadata(Optional.empty(), "", "", new TreeSet<>()), CurrentAssignment.none());
  }

  @Override
  public MemberName name() {
    return GroupTrigger.name(id, metadata.clientId(), metadata.clientHost());
  }

  @Override
  public Optional<String> instanceId() {
    return Optional.empty();
  }

  @Override
  public int rebalanceTimeoutMs() {
    return 0;
  }

  @Override
  public ShareMember with(CurrentAssignment<PartitionId> next) {
    return successor(id, next);
  }

  ShareMember with(Metadata sent) {
    return new ShareMember(id, sent, current);
  }

  @Override
  public ShareMember successor(String newId, CurrentAssignment<PartitionId> next) {
    return new ShareMember(newId, metadata, next);
  }
}
