package io.barnabas.quorum.ratis;

import io.barnabas.quorum.MembershipException;
import io.barnabas.quorum.MembershipException.Reason;
import io.barnabas.quorum.NotLeadingException;
import io.barnabas.quorum.Quorum;
import io.barnabas.quorum.QuorumLogger;
import io.barnabas.quorum.QuorumMember;
import io.barnabas.quorum.ratis.group.PeerAddresses;
import io.barnabas.quorum.ratis.group.RaftNode;
import io.barnabas.quorum.ratis.group.RatisGroup;
import io.barnabas.quorum.ratis.group.ReplicationProgress;
import io.barnabas.quorum.ratis.transport.PeerNames;
import io.barnabas.world.Clock;
import io.barnabas.world.World;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletionException;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.SetConfigurationRequest;
import org.apache.ratis.protocol.exceptions.NotLeaderException;
import org.apache.ratis.protocol.exceptions.ReconfigurationInProgressException;
import org.apache.ratis.protocol.exceptions.ReconfigurationTimeoutException;
import org.apache.ratis.protocol.exceptions.SetConfigurationException;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.util.JavaUtils;
import org.slf4j.Logger;

/**
 * Changes the quorum's members on the leader, one change at a time. Each is a compare-and-set of
 * Raft's configuration, and calls block until it is committed.
 *
 * <p>No single change turns a voter into an observer (a listener in Ratis) or the reverse. During
 * such a change a newly elected node could not lead: Ratis (3.3.0) tries to replicate to that
 * member in both roles, and fails. So the node is removed between its two roles. A node that has
 * lost its vote, or is between roles when the leader changes, requests to join as an observer (see
 * {@link QuorumSupervisor}).
 *
 * <p>A leader may keep replicating to a removed member, because Ratis (3.3.0) restarts a sender
 * that fails during the removal. That leader then fails to add the member again, and every later
 * change too, since the failed one is never rolled back. So it transfers its leadership, or
 * restarts Raft if there is no other voter.
 */
final class MemberChanges {
  private static final Logger LOG = QuorumLogger.LOG;

  /**
   * The time after which an unfinished change of members restarts Raft. A new member that restarts
   * while catching up can leave the change pending forever, which blocks all others. The limit is
   * longer than sending the cluster's state takes.
   */
  private static final long CHANGE_LIMIT_NANOS = 60_000_000_000L;

  private final World world;
  private final RaftNode node;
  private final ReplicationProgress progress;
  private final Supplier<RatisGroup> group;
  private final ClientId clientId = ClientId.randomId();
  private final ReentrantLock changing = new ReentrantLock();

  // The following fields are guarded by the lock that serialises changes.
  private long lastCallId;
  private boolean stuck;

  /**
   * Creates the object through which this node changes the members while it leads.
   *
   * @param group supplies the Raft group, which exists by the time that a change is requested
   */
  MemberChanges(
      World world, RaftNode node, ReplicationProgress progress, Supplier<RatisGroup> group) {
    this.world = world;
    this.node = node;
    this.progress = progress;
    this.group = group;
  }

  private record Configuration(List<QuorumMember> voters, List<QuorumMember> listeners) {
    boolean hasVoter(QuorumMember member) {
      return voters.stream().anyMatch(voter -> PeerNames.isSameMember(voter, member));
    }

    boolean hasListener(QuorumMember member) {
      return listeners.stream().anyMatch(listener -> PeerNames.isSameMember(listener, member));
    }

    Optional<QuorumMember> voter(int nodeId) {
      return voters.stream().filter(voter -> voter.nodeId() == nodeId).findFirst();
    }
  }

  /**
   * Handles a node's request to join. A new node becomes an observer, and an observer may change
   * its address. An observer that asks for a vote is promoted once it has caught up, if it was
   * invited or replaces the same node's voter with another directory.
   *
   * @param invited whether the node is entitled to a vote without replacing a former voter
   */
  void join(QuorumMember member, boolean vote, boolean invited) throws IOException {
    lockForChange();
    try {
      Configuration now = configuration();
      if (now.hasVoter(member)) {
        return;
      }
      checkNoDuplicateNodeRunning(now, member);
      if (!now.listeners().contains(member)) {
        addListener(now, member);
      } else if (vote && (invited || now.voter(member.nodeId()).isPresent())) {
        promote(now, member);
      }
    } finally {
      changing.unlock();
    }
  }

  /** Adds an observer. Removes the node's earlier entry, which has another disk or address. */
  private void addListener(Configuration now, QuorumMember member) throws IOException {
    Configuration others =
        new Configuration(
            now.voters(), without(now.listeners(), other -> other.nodeId() == member.nodeId()));
    boolean hasMoved = now.hasListener(member);
    if (hasMoved) {
      // Ratis ignores a change of only the address, so the member leaves first.
      LOG.info("Node {} has the new address {}:{}", member.nodeId(), member.host(), member.port());
      commitConfiguration(now, others);
    }
    PeerAddresses.updateAddress(world, node, PeerNames.peer(member, RaftPeerRole.LISTENER));
    List<QuorumMember> listeners = new ArrayList<>(others.listeners());
    listeners.add(member);
    commitConfiguration(hasMoved ? others : now, new Configuration(now.voters(), listeners));
  }

  /**
   * Throws if a member with the joining node's id still responds at another address, because two
   * machines with one node id would replace each other forever. A member at the same address is
   * ignored: that is the joining node itself, with its former disk.
   */
  private void checkNoDuplicateNodeRunning(Configuration now, QuorumMember member)
      throws MembershipException {
    Stream<QuorumMember> sameNode =
        Stream.concat(now.voters().stream(), now.listeners().stream())
            .filter(other ->
                other.nodeId() == member.nodeId()
                    && (other.port() != member.port() || !other.host().equals(member.host())));
    Optional<QuorumMember> running = sameNode.filter(progress::isReachable).findFirst();
    if (running.isPresent() && PeerNames.isSameMember(running.get(), member)) {
      throw new MembershipException(
          Reason.NOT_NOW,
          "node %s gets its new address when %s:%s has been silent for some seconds"
              .formatted(member.nodeId(), running.get().host(), running.get().port()));
    }
    if (running.isPresent()) {
      throw new MembershipException(
          Reason.NOT_NOW,
          ("Another node %s, at %s:%s with directory id %s, is running or was until a moment ago;"
                  + " each node needs a node.id of its own")
              .formatted(
                  member.nodeId(),
                  running.get().host(),
                  running.get().port(),
                  running.get().directoryId()));
    }
  }

  /**
   * Promotes a caught-up observer to a voter, and blocks until the change is committed. It replaces
   * the voter with the same node id and another directory, if there is one.
   */
  void addVoter(QuorumMember member) throws IOException {
    lockForChange();
    try {
      Configuration now = configuration();
      if (now.hasVoter(member)) {
        throw new MembershipException(
            Reason.DUPLICATE_VOTER, "Node %s is a voter already".formatted(member.nodeId()));
      }
      promote(now, member);
    } finally {
      changing.unlock();
    }
  }

  private void promote(Configuration now, QuorumMember member) throws IOException {
    Optional<QuorumMember> replaced = now.voter(member.nodeId());
    if (replaced.isEmpty() && now.voters().size() >= Quorum.MAX_VOTERS) {
      throw new MembershipException(
          Reason.BOUNDS, "There are %s voters already".formatted(now.voters().size()));
    }
    Optional<QuorumMember> follower =
        now.listeners().stream()
            .filter(listener -> PeerNames.isSameMember(listener, member))
            .findFirst();
    if (follower.isEmpty()) {
      throw new MembershipException(
          Reason.NOT_NOW,
          "Node %s with directory id %s does not follow the quorum yet"
              .formatted(member.nodeId(), member.directoryId()));
    }
    if (!progress.isCaughtUp(follower.get())) {
      throw new MembershipException(
          Reason.NOT_NOW, "Node %s has not caught up yet".formatted(member.nodeId()));
    }
    List<QuorumMember> voters =
        new ArrayList<>(without(now.voters(), voter -> voter.nodeId() == member.nodeId()));
    voters.add(follower.get());
    Configuration between =
        new Configuration(
            now.voters(),
            without(now.listeners(), listener -> PeerNames.isSameMember(listener, member)));
    commitConfiguration(now, between);
    commitConfiguration(between, new Configuration(voters, between.listeners()));
  }

  /**
   * Removes a voter other than this node, and blocks until the change is committed. If the removed
   * node is running, it then requests to join as an observer.
   */
  void removeVoter(int nodeId, UUID directoryId) throws IOException {
    lockForChange();
    try {
      Configuration now = configuration();
      QuorumMember removed = requireRemovableVoter(now, nodeId, directoryId);
      commitConfiguration(
          now,
          new Configuration(
              without(now.voters(), voter -> PeerNames.isSameMember(voter, removed)),
              now.listeners()));
    } finally {
      changing.unlock();
    }
  }

  /**
   * Returns the voter with this node id and directory id. Throws if there is no such voter, or if
   * it is the only one and so cannot be removed.
   */
  QuorumMember requireRemovableVoter(int nodeId, UUID directoryId) throws IOException {
    return requireRemovableVoter(configuration(), nodeId, directoryId);
  }

  private static QuorumMember requireRemovableVoter(Configuration now, int nodeId, UUID directoryId)
      throws MembershipException {
    QuorumMember voter =
        now.voter(nodeId)
            .filter(found -> found.directoryId().equals(directoryId))
            .orElseThrow(() ->
                new MembershipException(
                    Reason.VOTER_NOT_FOUND,
                    "Node %s with directory id %s is no voter".formatted(nodeId, directoryId)));
    if (now.voters().size() == 1) {
      throw new MembershipException(Reason.BOUNDS, "Node %s is the only voter".formatted(nodeId));
    }
    return voter;
  }

  private void lockForChange() throws IOException {
    if (!node.isReadyLeader()) {
      throw new NotLeadingException("This node does not lead the quorum");
    }
    if (!changing.tryLock()) {
      throw new MembershipException(
          Reason.NOT_NOW, "Another change of the quorum's members is under way");
    }
  }

  private Configuration configuration() throws IOException {
    RaftConfiguration raft = node.configuration();
    if (raft == null || !raft.getPreviousPeers().isEmpty()) {
      throw new MembershipException(
          Reason.NOT_NOW, "Another change of the quorum's members is under way");
    }
    return new Configuration(
        PeerNames.members(raft.getCurrentPeers()),
        PeerNames.members(raft.getCurrentPeers(RaftPeerRole.LISTENER)));
  }

  private static List<QuorumMember> without(
      List<QuorumMember> members, Predicate<QuorumMember> dropped) {
    return members.stream().filter(dropped.negate()).toList();
  }

  private void commitConfiguration(Configuration from, Configuration to) throws IOException {
    SetConfigurationRequest.Arguments arguments =
        SetConfigurationRequest.Arguments.newBuilder()
            .setServersInCurrentConf(peers(from.voters(), RaftPeerRole.FOLLOWER))
            .setListenersInCurrentConf(peers(from.listeners(), RaftPeerRole.LISTENER))
            .setServersInNewConf(peers(to.voters(), RaftPeerRole.FOLLOWER))
            .setListenersInNewConf(peers(to.listeners(), RaftPeerRole.LISTENER))
            .setMode(SetConfigurationRequest.Mode.COMPARE_AND_SET)
            .build();
    RaftClientReply reply;
    Clock.Timer limit = group.get().restartIn(CHANGE_LIMIT_NANOS);
    try {
      reply =
          node.server()
              .setConfigurationAsync(
                  new SetConfigurationRequest(
                      clientId,
                      node.id(),
                      java.util.Objects.requireNonNull(node.division()).getGroup().getGroupId(),
                      ++lastCallId,
                      arguments))
              .join();
    } catch (CompletionException e) {
      throw translateFailure(JavaUtils.unwrapCompletionException(e));
    } catch (RuntimeException e) {
      throw translateFailure(e);
    } finally {
      limit.cancel();
    }
    if (!reply.isSuccess()) {
      throw translateFailure(reply.getException());
    }
    stuck = false;
  }

  private IOException translateFailure(Throwable failure) {
    if (failure instanceof ReconfigurationInProgressException) {
      return new MembershipException(
          Reason.NOT_NOW, "Another change of the quorum's members is under way");
    }
    if (failure instanceof ReconfigurationTimeoutException) {
      return new MembershipException(
          Reason.NOT_NOW, "The new member cannot be reached, or does not catch up");
    }
    if (failure instanceof SetConfigurationException) {
      return new MembershipException(
          Reason.NOT_NOW, "The members have changed meanwhile, or too many would change at once");
    }
    if (failure instanceof NotLeaderException) {
      return new IOException("This node lost its leadership during the change", failure);
    }
    if (failure instanceof RuntimeException defect) {
      return new MembershipException(Reason.NOT_NOW, stepDownAfterFailedChange(defect));
    }
    return new IOException("The change of members failed: " + failure.getMessage(), failure);
  }

  /**
   * Ends this node's leadership after Ratis failed to change the members, by a transfer or, for an
   * only voter, a restart of Raft. Returns the message for the requester.
   */
  private String stepDownAfterFailedChange(RuntimeException failure) {
    if (stuck) {
      LOG.info("The quorum's members can still not be changed: {}", failure.getMessage());
    } else {
      // This is common when two nodes join at once, and the next leader completes the change.
      LOG.info("This leader cannot change the quorum's members, so its leadership ends");
      LOG.debug("The failure of Ratis", failure);
    }
    stuck = true;
    RaftConfiguration members = node.configuration();
    if (members != null && members.getCurrentPeers().size() == 1) {
      group.get().restartSoon();
      return "This leader could not change the members, and restarts Raft";
    }
    return group.get().transferLeadership()
        ? "This leader could not change the members, and leads no longer"
        : "This leader cannot change the members, and no other voter is ready to lead";
  }

  private static List<RaftPeer> peers(List<QuorumMember> members, RaftPeerRole role) {
    return members.stream().map(member -> PeerNames.peer(member, role)).toList();
  }
}
