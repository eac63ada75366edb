package io.barnabas.quorum.ratis.transport;

import io.barnabas.world.Clock;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.leader.LogAppender;

/**
 * Confirms that this node is still the quorum's leader: a majority must respond to heartbeats that
 * were sent after the check began. Ratis (3.3.0) does this only once for each committed index, so a
 * leader that was frozen and replaced would serve a stale read. Thread-safe.
 */
public final class LeadershipCheck {
  /** The maximum number of leadership checks in progress. Further ones fail at once. */
  private static final int MAX_OPEN = 1_000;

  private static final long TIMEOUT_NANOS = 2_000_000_000L;

  /** One pending leadership check, with the followers that have confirmed it so far. */
  private static final class MembershipQuery {
    private final RaftServer.Division division;
    private final CompletableFuture<Void> confirmed = new CompletableFuture<>();

    /**
     * For each follower, the call id of the first heartbeat sent after this check began. Only
     * responses from that id on count.
     */
    private final Map<RaftPeerId, Long> firstCallIds = new HashMap<>();

    private final Set<RaftPeerId> followers = new HashSet<>();

    MembershipQuery(RaftServer.Division division) {
      this.division = division;
    }

    boolean isVoter(RaftPeerId id) {
      RaftConfiguration members = division.getRaftConf();
      return Stream.concat(members.getCurrentPeers().stream(), members.getPreviousPeers().stream())
          .anyMatch(voter -> voter.getId().equals(id));
    }

    boolean isConfirmed() {
      RaftConfiguration members = division.getRaftConf();
      Collection<RaftPeer> previous = members.getPreviousPeers();
      return isMajority(members.getCurrentPeers()) && (previous.isEmpty() || isMajority(previous));
    }

    private boolean isMajority(Collection<RaftPeer> voters) {
      Predicate<RaftPeerId> agrees = id -> id.equals(division.getId()) || followers.contains(id);
      return 2 * voters.stream().map(RaftPeer::getId).filter(agrees).count() > voters.size();
    }
  }

  private final Clock clock;

  // Under this object's lock.
  private final Map<RaftPeerId, LogAppender> senders = new HashMap<>();
  private final List<MembershipQuery> open = new ArrayList<>();

  public LeadershipCheck(Clock clock) {
    this.clock = clock;
  }

  /**
   * Registers the sender through which Ratis now replicates to a follower, replacing any previous
   * sender for it.
   */
  synchronized void registerSender(LogAppender sender) {
    // Drop stopped senders, because each keeps its former server and that server's in-memory log
    // alive.
    senders.values().removeIf(former -> !former.isRunning());
    senders.put(sender.getFollowerId(), sender);
    open.forEach(query -> query.firstCallIds.put(sender.getFollowerId(), sender.getCallId()));
  }

  /**
   * Sends heartbeats to all voters to confirm that this node still leads.
   *
   * @param division the Raft group in which this node is the leader, according to its own state
   * @return completes once a majority has responded; fails with an {@link IOException} if that
   *     takes more than two seconds
   */
  public CompletableFuture<Void> confirmLeadership(RaftServer.Division division) {
    MembershipQuery query = new MembershipQuery(division);
    synchronized (this) {
      if (open.size() >= MAX_OPEN) {
        return CompletableFuture.failedFuture(new IOException("Too many readers wait"));
      }
      for (LogAppender sender : senders.values()) {
        if (query.isVoter(sender.getFollowerId())) {
          query.firstCallIds.put(sender.getFollowerId(), sender.getCallId());
          sender.triggerHeartbeat();
        }
      }
      open.add(query);
    }
    completeConfirmed();
    Clock.Timer timer = clock.schedule(TIMEOUT_NANOS, () -> failAfterTimeout(query));
    return query.confirmed.whenComplete((none, failure) -> timer.cancel());
  }

  @SuppressWarnings(
      "ReferenceEquality") // Senders are compared by identity, because a former sender to the same
  // follower does not count.
  void onFollowerResponse(LogAppender sender, AppendEntriesReplyProto response) {
    synchronized (this) {
      RaftPeerId follower = sender.getFollowerId();
      if (open.isEmpty()
          || senders.get(follower) != sender
          || !response.getServerReply().getSuccess()) {
        return;
      }
      long callId = response.getServerReply().getCallId();
      for (MembershipQuery query : open) {
        Long first = query.firstCallIds.get(follower);
        if (first == null) {
          continue;
        }
        if (sender.getCallIdComparator().compare(callId, first) >= 0) {
          query.followers.add(follower);
        } else {
          // Trigger again, because Ratis drops a heartbeat that is requested while it sends another
          // one.
          sender.triggerHeartbeat();
        }
      }
    }
    completeConfirmed();
  }

  private void completeConfirmed() {
    List<MembershipQuery> confirmed;
    synchronized (this) {
      confirmed = open.stream().filter(MembershipQuery::isConfirmed).toList();
      open.removeAll(confirmed);
    }
    confirmed.forEach(query -> query.confirmed.complete(null));
  }

  private void failAfterTimeout(MembershipQuery query) {
    synchronized (this) {
      open.remove(query);
    }
    query.confirmed.completeExceptionally(
        new IOException("Most voters of the quorum do not respond to this node"));
  }
}
