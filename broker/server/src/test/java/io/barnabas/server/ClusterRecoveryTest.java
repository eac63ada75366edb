package io.barnabas.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.barnabas.api.StartupException;
import io.barnabas.control.identity.DirectoryIdentity;
import io.barnabas.control.membership.RestoreMark;
import io.barnabas.quorum.CommitListener;
import io.barnabas.quorum.Leadership;
import io.barnabas.quorum.ratis.RatisQuorum;
import io.barnabas.quorum.ratis.config.RatisOptions;
import io.barnabas.server.ClusterRecovery.Report;
import io.barnabas.settings.NodeSettings;
import io.barnabas.world.real.RealWorld;
import io.barnabas.world.simulated.fixtures.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(600)
@Tag("slow")
class ClusterRecoveryTest {
  private final RealWorld world = RealWorld.create();

  @TempDir Path data;

  /** A listener that ignores everything. */
  private static final class Deaf implements CommitListener {
    @Override
    public void committed(long index, byte[] entry) {}

    @Override
    public void loadSnapshot(long index, byte[] state) {}

    @Override
    public byte[] snapshot() {
      return new byte[0];
    }

    @Override
    public void onLeadershipChanged(Leadership leadership) {}

    @Override
    public void failed(IOException cause) {}
  }

  private NodeSettings settings(int node, int port, String voters) throws Exception {
    return NodeCatalog.SETTINGS.parse(
        Map.of(
            "log.dirs",
            Files.createDirectories(data.resolve("n" + node)).toString(),
            "node.id",
            String.valueOf(node),
            "listeners",
            "PLAINTEXT://127.0.0.1:%s,CONTROLLER://127.0.0.1:%s".formatted(FreePorts.one(), port),
            "controller.listener.names",
            "CONTROLLER",
            "controller.quorum.voters",
            voters));
  }

  /** The quorum without a node around it, so Ratis binds the port itself. */
  private RatisQuorum openQuorum(NodeSettings settings, DirectoryIdentity identity)
      throws Exception {
    RatisOptions usual = Quorums.forRecovery(world, settings, identity, Set.of());
    return RatisQuorum.open(
        world,
        new RatisOptions(
            usual.directory(),
            usual.nodeId(),
            usual.directoryId(),
            usual.newClusterId(),
            usual.clusterId(),
            usual.host(),
            usual.port(),
            usual.host(),
            usual.port(),
            usual.voters(),
            usual.tls(),
            usual.tuning()));
  }

  @Test
  void aStoppedNodeWithMetadataRebootstrapsTheCluster() throws Exception {
    int port = FreePorts.one();
    String self = "1@127.0.0.1:" + port;
    NodeSettings alone = settings(1, port, self);
    // No process listens at port 1.
    NodeSettings three = settings(1, port, self + ",2@127.0.0.1:1,3@127.0.0.1:1");
    String clusterId;
    try (Node node = Node.start(world, alone)) {
      clusterId = node.clusterId();
      assertThatThrownBy(() -> ClusterRecovery.open(world, three))
          .isInstanceOf(StartupException.class)
          .hasMessageContaining("still runs: stop it first.");
    }
    assertThatThrownBy(() -> ClusterRecovery.open(world, alone))
        .isInstanceOf(StartupException.class)
        .hasMessageContaining("the only controller");
    // The mark that ./barnabas restore makes. With it the node waits for the other two.
    RestoreMark.METADATA.put(world, three.metadataLogDir());
    try (ClusterRecovery recovery = ClusterRecovery.open(world, three)) {
      Report report = recovery.report();
      assertThat(report.clusterId()).isEqualTo(clusterId);
      assertThat(report.others()).extracting(ClusterRecovery.Other::nodeId).containsExactly(2, 3);
      assertThat(report.running()).isEmpty();
      assertThat(recovery.rebootstrap()).isEqualTo(1);
    }
    try (Node node = Node.start(world, three)) {
      assertThat(node.clusterId()).isEqualTo(clusterId);
    }
  }

  /**
   * Otherwise the cluster would begin again without topics, and the nodes that have them would
   * follow.
   */
  @Test
  void aNodeThatHasHeardNothingOfItsClusterIsRefused() throws Exception {
    int[] ports = {FreePorts.one(), FreePorts.one()};
    String voters = "1@127.0.0.1:%s,2@127.0.0.1:%s".formatted(ports[0], ports[1]);
    NodeSettings first = settings(1, ports[0], voters);
    Path directory = first.metadataLogDir();
    DirectoryIdentity identity =
        DirectoryIdentity.establishMember(world, directory, 1, Optional.empty());
    NodeSettings second = settings(2, ports[1], voters);
    DirectoryIdentity other =
        DirectoryIdentity.establishMember(world, second.metadataLogDir(), 2, Optional.empty());
    try (RatisQuorum quorum = openQuorum(first, identity);
        RatisQuorum _ = openQuorum(second, other)) {
      UUID id = quorum.bootstrapped().join();
      // The second node has no vote yet, so there is no leader.
      quorum.start(new Deaf());
      identity.joinCluster(
          world.disk(),
          directory,
          new Uuid(id.getMostSignificantBits(), id.getLeastSignificantBits()).toString());
    }
    assertThatThrownBy(() -> ClusterRecovery.open(world, first))
        .isInstanceOf(StartupException.class)
        .hasMessageContaining("has no metadata of a cluster of several nodes");
  }
}
