package io.barnabas.replica.remote;

import io.barnabas.metadata.PartitionImage;
import io.barnabas.replica.isr.Role;
import java.util.Optional;

/**
 * What a replica knows of its partition in tiered storage. Immutable.
 *
 * @param elected this node's role in the metadata, if that is to lead a tiered partition
 * @param rangeEpoch the leader epoch in which the range was last taken; -1 if never
 */
public record TieredLeadership(Optional<Role.Leader> elected, int rangeEpoch, TieredRange range) {
  public static final TieredLeadership NONE =
      new TieredLeadership(Optional.empty(), -1, TieredRange.NONE);

  public TieredLeadership with(Role assigned) {
    return new TieredLeadership(
        assigned instanceof Role.Leader leader ? Optional.of(leader) : Optional.empty(),
        rangeEpoch,
        range);
  }

  /** Takes a committed range, unless it was overtaken by a newer one. */
  public TieredLeadership with(int leaderEpoch, TieredRange committed) {
    boolean isOlder =
        leaderEpoch == rangeEpoch
            && (committed.startOffset() < range.startOffset()
                || committed.endOffset() < range.endOffset());
    return isOlder ? this : new TieredLeadership(elected, leaderEpoch, committed);
  }

  public boolean isElectedIn(int leaderEpoch) {
    return elected.isPresent() && elected.get().leaderEpoch() == leaderEpoch;
  }

  /** Whether this node is elected, and no other can have changed the range. */
  public boolean isCurrent() {
    return isElectedIn(rangeEpoch);
  }

  /**
   * The role that the replica takes. If another node may have led, it may have uploaded records
   * that this log lacks. The elected leader then serves no client until it has compared the two.
   */
  public Role admit(Role present, Role assigned) {
    boolean continues =
        present instanceof Role.Leader && assigned.leaderEpoch() <= present.leaderEpoch() + 1;
    return elected.isEmpty() || continues
        ? assigned
        : new Role.Follower(
            PartitionImage.NO_LEADER, assigned.leaderEpoch(), assigned.partitionEpoch(), true);
  }
}
