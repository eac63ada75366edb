package io.barnabas.replica.remote;

import io.barnabas.metadata.PartitionImage;
import io.barnabas.replica.isr.Role;
import java.util.Optional;

/**
 * What a replica knows about its partition in tiered storage. Immutable.
 *
 * @param elected this node's role in the metadata, if that is to lead a tiered partition
 * @param rangeEpoch the leader epoch in which the range was last confirmed, or -1 if it is
 *     unconfirmed
 * @param range the committed range of tiered offsets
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

  /**
   * Returns this state with a newly committed range, or unchanged if it already has a later range
   * of the same leader epoch.
   */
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

  /**
   * Whether this node is the elected leader and has got the range in its current leader epoch, so
   * that no other node can have changed the range.
   */
  public boolean hasRangeOfCurrentEpoch() {
    return isElectedIn(rangeEpoch);
  }

  /**
   * Returns the role that the replica may take now. If another node may have led in between, it may
   * have uploaded records that this log lacks. An elected leader therefore acts as a follower
   * without a leader until it has compared its log with the tiered range.
   */
  public Role allowedRole(Role present, Role assigned) {
    boolean continues =
        present instanceof Role.Leader && assigned.leaderEpoch() <= present.leaderEpoch() + 1;
    return elected.isEmpty() || continues
        ? assigned
        : new Role.Follower(
            PartitionImage.NO_LEADER, assigned.leaderEpoch(), assigned.partitionEpoch(), true);
  }
}
