package io.barnabas.quorum.ratis;

import io.barnabas.quorum.QuorumLogger;
import io.barnabas.quorum.ratis.group.RatisGroup;
import io.barnabas.quorum.ratis.rpc.MembershipMessage.Claim;
import io.barnabas.quorum.ratis.rpc.MembershipMessage.Comparison;
import io.barnabas.world.Clock;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;

/**
 * The leader's side of a {@link ConflictCheck}: it compares the members' committed entries with its
 * log, and remembers the nodes that have one which it lacks. Thread-safe.
 */
final class ConflictingMembers {
  private static final int MAX_NODES = 1_000;

  /**
   * How long the leader keeps reporting a conflict after the node last mentioned it. Both remedies
   * begin with stopping that node, and the report must outlast that.
   */
  private static final long KEEP_NANOS = TimeUnit.MINUTES.toNanos(30);

  private record Report(int epoch, long atNanos) {}

  private final Clock clock;
  private final ReadIndex readIndex;

  // Guarded by this.
  private final Map<Integer, Report> reports = new TreeMap<>();

  ConflictingMembers(Clock clock, ReadIndex readIndex) {
    this.clock = clock;
    this.readIndex = readIndex;
  }

  /**
   * Checks whether this leader's log contains another node's last committed entry, and records the
   * result. Returns NONE if this node does not lead. May block while the other voters confirm the
   * leadership.
   *
   * @throws IOException if this node cannot confirm that it leads, or cannot read its log
   */
  Comparison compare(RatisGroup group, int nodeId, Claim claim) throws IOException {
    if (!group.node().isReadyLeader()) {
      return Comparison.NONE;
    }
    int epoch = group.leadership().epoch();
    if (claim.isKnownConflict() || lacksClaimedEntry(group, claim)) {
      if (add(nodeId, epoch)) {
        QuorumLogger.LOG.warn(
            "Node {} has committed metadata that this quorum lacks, and does not join. Run"
                + " \"barnabas explain cluster\"",
            nodeId);
      }
      return Comparison.CONFLICT;
    }
    remove(nodeId);
    return Comparison.NO_CONFLICT;
  }

  /**
   * Returns whether this leader's log lacks the entry that a member has committed. Before returning
   * true it has a majority confirm its leadership, because a deposed leader may legitimately lack
   * committed entries.
   */
  private boolean lacksClaimedEntry(RatisGroup group, Claim claim) throws IOException {
    try {
      var log = Objects.requireNonNull(group.node().division()).getRaftLog();
      if (!claim.entry().isMissingFrom(log)) {
        return false;
      }
      long _ = readIndex.confirmCommittedIndexAsLeader(group).join();
      return claim.entry().isMissingFrom(log);
    } catch (CompletionException | IllegalStateException e) {
      throw new IOException("This node may not lead the quorum any more: " + e.getMessage(), e);
    }
  }

  /**
   * Records that a node's committed entries conflict with this leader's log. Returns whether the
   * conflict was not recorded before.
   */
  private synchronized boolean add(int nodeId, int epoch) {
    List<Integer> known = conflictingNodeIds(epoch);
    if (known.size() >= MAX_NODES && !known.contains(nodeId)) {
      return false;
    }
    return reports.put(nodeId, new Report(epoch, clock.nanoTime())) == null;
  }

  private synchronized void remove(int nodeId) {
    reports.remove(nodeId);
  }

  /**
   * Returns the sorted IDs of the nodes whose committed entries conflict with the leader's log.
   * Discards expired reports and those from before the given epoch; such nodes report again.
   */
  synchronized List<Integer> conflictingNodeIds(int epoch) {
    long nowNanos = clock.nanoTime();
    reports.values().removeIf(it -> it.epoch() < epoch || nowNanos - it.atNanos() > KEEP_NANOS);
    return List.copyOf(reports.keySet());
  }
}
