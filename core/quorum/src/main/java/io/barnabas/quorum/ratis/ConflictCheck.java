package io.barnabas.quorum.ratis;

import io.barnabas.quorum.Leadership;
import io.barnabas.quorum.QuorumLogger;
import io.barnabas.quorum.ratis.group.RatisGroup;
import io.barnabas.quorum.ratis.rpc.MembershipMessage.Claim;
import io.barnabas.quorum.ratis.rpc.MembershipMessage.Comparison;
import io.barnabas.quorum.ratis.rpc.MembershipMessage.Response;
import io.barnabas.quorum.ratis.storage.CommittedEntry;
import io.barnabas.world.Clock;
import java.io.IOException;
import java.util.Collection;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.apache.ratis.server.raftlog.RaftLogIOException;
import org.jspecify.annotations.Nullable;

/**
 * Detects that the quorum's leader lacks an entry that this node has committed. That happens if a
 * voter has returned with an older copy of its directory, and formed a majority with a voter that
 * was behind. Either side may have acknowledged records since, so only an operator can choose
 * between them. Only the supervisor's thread may use this class.
 */
final class ConflictCheck {
  private static final long ASK_AGAIN_NANOS = 1_000_000_000L;

  /**
   * The interval at which the logs are compared again under an unchanged leader. A voter with an
   * older copy of its disk can lead again in an epoch that it has led before, which does not look
   * like a leader change.
   */
  private static final long COMPARE_AGAIN_NANOS = 10_000_000_000L;

  /**
   * Sends this node's last committed entry to the voters for comparison with the leader's log, and
   * returns their responses.
   */
  interface Voters extends Function<Claim, CompletableFuture<Collection<Response>>> {}

  private record Conflict(CommittedEntry entry, int leaderId) {}

  private record Request(
      Leadership leadership, Claim claim, CompletableFuture<Collection<Response>> responses) {}

  private final Clock clock;
  private final WaitWarnings warnings;

  /**
   * The committed entry that a leader was found to lack, if any. It is kept until the node stops,
   * because the leader may purge the part of its log that proves the conflict.
   */
  private Optional<Conflict> conflict = Optional.empty();

  private Leadership compared = Leadership.NONE;
  private @Nullable Request request;
  private long askAtNanos;

  ConflictCheck(Clock clock) {
    this.clock = clock;
    warnings = new WaitWarnings(clock);
    askAtNanos = clock.nanoTime();
  }

  /**
   * Builds the claim that the leader is to compare with its log: this node's last committed entry,
   * or the conflicting entry if a conflict is already known.
   */
  Claim buildClaim(CommittedEntry last) {
    return new Claim(conflict.map(Conflict::entry).orElse(last), conflict.isPresent());
  }

  /**
   * Records a conflict if a leader's response reports that it lacks the claimed entry. Returns
   * whether any leader compared the claim with its log.
   */
  boolean recordComparison(Claim claim, Collection<Response> responses) {
    responses.stream()
        .filter(response -> response.comparison() == Comparison.CONFLICT)
        .findFirst()
        .ifPresent(
            leader -> conflict = Optional.of(new Conflict(claim.entry(), leader.self().nodeId())));
    return responses.stream().anyMatch(response -> response.comparison() != Comparison.NONE);
  }

  /**
   * Has each new leader compare this node's last committed entry with its log, and suspends the
   * Raft group on this node if they conflict. The requests continue afterwards, so that every later
   * leader reports the conflict too. The supervisor calls this in each round.
   *
   * @return whether the group is suspended
   */
  boolean suspendIfLogConflicts(RatisGroup group, Voters voters) throws IOException {
    if (!group.leadership().equals(compared)
        || clock.nanoTime() - askAtNanos >= COMPARE_AGAIN_NANOS) {
      compared = Leadership.NONE;
    }
    Request open = request;
    if (open != null && open.responses().isDone()) {
      request = null;
      if (recordComparison(open.claim(), open.responses().join())) {
        compared = open.leadership();
      }
    } else if (open == null && clock.nanoTime() - askAtNanos >= 0) {
      Leadership leadership = group.leadership();
      entryToCompare(group, leadership)
          .map(this::buildClaim)
          .ifPresent(claim -> {
            askAtNanos = clock.nanoTime() + ASK_AGAIN_NANOS;
            request = new Request(leadership, claim, voters.apply(claim));
          });
    }
    Optional<String> obstacle = conflictMessage();
    if (obstacle.isPresent()) {
      group.suspend();
      warnings.logWaitReason("Waiting for the cluster", obstacle.get());
    }
    return obstacle.isPresent();
  }

  private Optional<CommittedEntry> entryToCompare(RatisGroup group, Leadership leadership) {
    if (conflict.isPresent()) {
      return conflict.map(Conflict::entry);
    }
    boolean isDue =
        leadership.leaderId().isPresent() && !leadership.equals(compared) && group.isFollowing();
    try {
      return isDue
          ? CommittedEntry.lastIn(Objects.requireNonNull(group.node().division()))
          : Optional.empty();
    } catch (RaftLogIOException | IllegalStateException e) {
      // Ratis can purge the segment or close the log at any time.
      QuorumLogger.LOG.debug("The last committed entry is read again in the next round", e);
      return Optional.empty();
    }
  }

  /**
   * Returns a message for the operator that describes the conflict with the leader's log and its
   * remedies, or empty if there is no conflict.
   */
  Optional<String> conflictMessage() {
    return conflict.map(found ->
        ("this node has committed metadata that the active controller, node %s, lacks (entry %s of"
                + " epoch %s). A controller has probably returned with an older copy of its data."
                + " Do not empty or remove this node. To keep its metadata and records, stop all"
                + " nodes, run \"barnabas cluster recover\" here, and start this node first: that"
                + " loses what the others have changed and acknowledged without it. To keep theirs"
                + " instead, stop this node, run \"barnabas restore\" with its data directories,"
                + " and start it: that loses the topics, settings and acknowledged records that"
                + " only this node has")
            .formatted(found.leaderId(), found.entry().index(), found.entry().term()));
  }
}
