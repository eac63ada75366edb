package io.barnabas.quorum.ratis.group;

import io.barnabas.quorum.QuorumLogger;
import io.barnabas.quorum.QuorumMember;
import io.barnabas.quorum.ratis.transport.PeerNames;
import io.barnabas.world.World;
import java.io.Closeable;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.apache.ratis.grpc.server.GrpcServicesImpl;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.util.PeerProxyMap;
import org.apache.ratis.util.function.CheckedSupplier;

/**
 * Updates the addresses to which Ratis sends. Ratis (3.3.0) would otherwise keep the first address
 * that it has seen for a member until the process ends. Thread-safe.
 */
public final class PeerAddresses {
  private PeerAddresses() {}

  /**
   * Makes Ratis use the current addresses of the given voters, and of the observers in the given
   * Raft configuration.
   */
  public static void updateMemberAddresses(
      World world, RaftNode node, RaftConfiguration members, List<QuorumMember> voters) {
    members
        .getCurrentPeers(RaftPeerRole.LISTENER)
        .forEach(observer -> updateAddress(world, node, observer));
    voters.forEach(
        voter -> updateAddress(world, node, PeerNames.peer(voter, RaftPeerRole.FOLLOWER)));
  }

  /**
   * Makes Ratis use this address for a member, and closes the connection to its former address. A
   * sender reconnects after its next failure.
   */
  public static void updateAddress(World world, RaftNode node, RaftPeer member) {
    PeerProxyMap<?> connections = ((GrpcServicesImpl) node.server().getServerRpc()).getProxies();
    CheckedSupplier<? extends Closeable, IOException> former;
    synchronized (PrivateFields.read(connections, "resetLock")) {
      Map<?, ?> byId = (Map<?, ?>) PrivateFields.read(connections, "peers");
      Object known = byId.get(member.getId());
      if (known == null
          || ((RaftPeer) PrivateFields.read(known, "peer"))
              .getAddress()
              .equals(member.getAddress())) {
        return;
      }
      former = connections.computeIfAbsent(member);
      byId.remove(member.getId());
      connections.addRaftPeers(member);
    }
    // Closing a connection to a silent address takes seconds.
    world.threads().startPlatform("barnabas-former-address", () -> close(former));
  }

  private static void close(CheckedSupplier<? extends Closeable, IOException> former) {
    try {
      former.get().close();
    } catch (IOException e) {
      QuorumLogger.LOG.debug("Ratis has closed the connection to the former address already", e);
    }
  }
}
