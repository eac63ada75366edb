package io.barnabas.quorum.ratis.group;

import io.barnabas.quorum.Leadership;
import io.barnabas.quorum.QuorumMember;
import io.barnabas.quorum.QuorumStatus;
import io.barnabas.quorum.ratis.rpc.VoterAddresses;
import io.barnabas.quorum.ratis.transport.PeerNames;
import io.barnabas.world.Clock;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.proto.RaftProtos.RoleInfoProto;
import org.apache.ratis.proto.RaftProtos.ServerRpcProto;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.RaftServer;
import org.jspecify.annotations.Nullable;

/**
 * Reports the replication progress of the quorum's members. Only a leader has this information
 * about other members. Thread-safe.
 */
public final class ReplicationProgress {
  private final RaftNode node;
  private final QuorumMember self;
  private final VoterAddresses addresses;
  private final Clock clock;
  private final int electionTimeoutMaxMs;
  private final Map<RaftPeerId, Long> caughtUpMs = new ConcurrentHashMap<>();
  private final LocalProgress own;

  public ReplicationProgress(
      RaftNode node,
      QuorumMember self,
      VoterAddresses addresses,
      Clock clock,
      int electionTimeoutMaxMs) {
    this.node = node;
    this.self = self;
    this.addresses = addresses;
    this.clock = clock;
    this.electionTimeoutMaxMs = electionTimeoutMaxMs;
    own = new LocalProgress(clock);
  }

  /**
   * What the leader knows of a follower.
   *
   * @param matchIndex the last Raft entry that it is known to have
   * @param silentMs since its last response
   */
  private record Follower(long matchIndex, long silentMs) {}

  private Map<RaftPeerId, Follower> followers() {
    RaftServer.Division division = node.division();
    return division == null ? Map.of() : followers(division);
  }

  /**
   * Returns the index of the last Raft entry that a follower is known to have, or -1 if that is
   * unknown.
   */
  static long matchIndex(RaftServer.Division division, RaftPeerId id) {
    Follower follower = followers(division).get(id);
    return follower == null ? -1 : follower.matchIndex();
  }

  /**
   * Whether the other voters that have a Raft entry on their disks are a majority by themselves.
   */
  public static boolean isOnMajorityOfOthers(RaftServer.Division division, long index) {
    Collection<RaftPeer> voters = division.getRaftConf().getCurrentPeers();
    return 2 * voters.stream().filter(voter -> matchIndex(division, voter.getId()) >= index).count()
        > voters.size();
  }

  private static Map<RaftPeerId, Follower> followers(RaftServer.Division division) {
    Map<RaftPeerId, Follower> followers = new HashMap<>();
    if (!division.getInfo().isLeader()) {
      return followers;
    }
    RoleInfoProto role = division.getInfo().getRoleInfoProto();
    long[] matches = division.getInfo().getFollowerMatchIndices();
    List<ServerRpcProto> infos = role.getLeaderInfo().getFollowerInfoList();
    // Both lists come from the same senders in the same order. If the senders changed between the
    // two reads, this call reports no followers.
    if (matches != null && matches.length == infos.size()) {
      for (int i = 0; i < matches.length; i++) {
        followers.put(
            RaftPeerId.valueOf(infos.get(i).getId().getId()),
            new Follower(matches[i], infos.get(i).getLastRpcElapsedTimeMs()));
      }
    }
    return followers;
  }

  /**
   * Returns whether this node leads and Ratis has stopped replicating to some member. When a change
   * of members fails, Ratis stops the senders of all members that it does not consider caught up,
   * which always includes observers that were added at run time.
   */
  public boolean isAnyMemberWithoutSender() {
    RaftServer.Division division = node.division();
    if (division == null || !node.isReadyLeader()) {
      return false;
    }
    RaftConfiguration members = division.getRaftConf();
    Set<RaftPeerId> served = new HashSet<>();
    for (ServerRpcProto info :
        division.getInfo().getRoleInfoProto().getLeaderInfo().getFollowerInfoList()) {
      served.add(RaftPeerId.valueOf(info.getId().getId()));
    }
    return members.getPreviousPeers().isEmpty()
        && Stream.concat(
                members.getCurrentPeers().stream(),
                members.getCurrentPeers(RaftPeerRole.LISTENER).stream())
            .map(RaftPeer::getId)
            .anyMatch(id -> !id.equals(node.id()) && !served.contains(id));
  }

  /**
   * Records the current time for each member that is caught up with the commit index. Must be
   * called periodically.
   */
  public void updateCaughtUpTimes() {
    RaftServer.Division division = node.division();
    if (division != null) {
      own.updateCaughtUpTime(division);
    }
    if (division == null || !division.getInfo().isLeader()) {
      caughtUpMs.clear();
      return;
    }
    long committed = division.getRaftLog().getLastCommittedIndex();
    long nowMs = clock.wallTimeMillis();
    Map<RaftPeerId, Follower> followers = followers();
    caughtUpMs.keySet().retainAll(followers.keySet());
    followers.forEach((id, follower) -> {
      if (follower.matchIndex() >= committed && follower.silentMs() <= electionTimeoutMaxMs) {
        caughtUpMs.put(id, nowMs - follower.silentMs());
      }
    });
  }

  /**
   * Returns whether a member has responded within an election timeout, and is at most 100 Raft
   * entries behind the commit index.
   */
  public boolean isCaughtUp(QuorumMember member) {
    Follower follower = followers().get(PeerNames.peerId(member));
    RaftServer.Division division = node.division();
    return follower != null
        && division != null
        && follower.silentMs() <= electionTimeoutMaxMs
        && follower.matchIndex() + 100 >= division.getRaftLog().getLastCommittedIndex();
  }

  /** Whether a member has responded in the last seconds. */
  public boolean isReachable(QuorumMember member) {
    Follower follower = followers().get(PeerNames.peerId(member));
    return follower != null && follower.silentMs() <= 10L * electionTimeoutMaxMs;
  }

  public QuorumStatus status(
      Leadership leadership, @Nullable QuorumStateMachine machine, long index) {
    RaftServer.Division division = node.division();
    if (division == null || machine == null) {
      return new QuorumStatus(
          leadership, index, List.of(), List.of(), own.currentVoteAndLag(division));
    }
    QuorumStateMachine.Settled members = machine.committedMembers();
    if (members == null) {
      members =
          new QuorumStateMachine.Settled(
              PeerNames.members(division.getRaftConf().getCurrentPeers()),
              PeerNames.members(division.getRaftConf().getCurrentPeers(RaftPeerRole.LISTENER)));
    }
    Map<RaftPeerId, Follower> followers = followers();
    return new QuorumStatus(
        leadership,
        index,
        progress(addresses.withCurrentAddress(members.voters()), followers, machine, index),
        progress(members.listeners(), followers, machine, index),
        own.currentVoteAndLag(division));
  }

  private List<QuorumStatus.Progress> progress(
      List<QuorumMember> members,
      Map<RaftPeerId, Follower> followers,
      QuorumStateMachine machine,
      long index) {
    long nowMs = clock.wallTimeMillis();
    List<QuorumStatus.Progress> progress = new ArrayList<>();
    for (QuorumMember member : members) {
      Follower follower = followers.get(PeerNames.peerId(member));
      if (PeerNames.isSameMember(member, self)) {
        progress.add(new QuorumStatus.Progress(self, index, nowMs, nowMs));
      } else if (follower == null || follower.matchIndex() < 0) {
        progress.add(new QuorumStatus.Progress(member, -1, -1, -1));
      } else {
        progress.add(
            new QuorumStatus.Progress(
                member,
                machine.toQuorumIndex(follower.matchIndex()),
                nowMs - follower.silentMs(),
                caughtUpMs.getOrDefault(PeerNames.peerId(member), -1L)));
      }
    }
    return progress;
  }
}
