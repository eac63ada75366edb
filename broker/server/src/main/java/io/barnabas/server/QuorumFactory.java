package io.barnabas.server;

import io.barnabas.api.StartupException;
import io.barnabas.control.identity.DirectoryIdentity;
import io.barnabas.quorum.Quorum;
import io.barnabas.security.controller.ControllerPort;
import io.barnabas.settings.NodeSettings;
import io.barnabas.world.World;
import java.io.IOException;
import java.util.Optional;

/** Makes the metadata quorum of a node. */
@FunctionalInterface
public interface QuorumFactory {
  /**
   * Opens this node's member of the quorum without starting it. May block until enough other nodes
   * run to determine the cluster ID. Must run on a platform thread.
   *
   * @param identity the identity of the metadata directory
   * @throws IOException with a message for the operator
   * @throws StartupException if the data directory does not fit the settings
   */
  Opened open(World world, NodeSettings settings, DirectoryIdentity identity)
      throws IOException, StartupException;

  /**
   * Opens this node's member of the quorum, but only to join the existing cluster to which the
   * given partitions belong. Never bootstraps a new cluster.
   */
  default Opened join(
      World world, NodeSettings settings, DirectoryIdentity identity, OrphanedPartitions orphans)
      throws IOException, StartupException {
    return open(world, settings, identity);
  }

  /**
   * Returns the quorum's connections if the node must bind the controller listener for them, and
   * otherwise empty. Called before {@link #open}; the caller closes the result after the quorum.
   */
  default Optional<ControllerPort> port(World world, NodeSettings settings)
      throws StartupException {
    return Optional.empty();
  }

  /**
   * Returns whether the quorum keeps all of this node's state in the metadata directory. Simulated
   * quorums do not.
   */
  default boolean isOnDisk() {
    return false;
  }

  /**
   * An opened quorum.
   *
   * @param clusterId the id of its cluster
   */
  record Opened(Quorum quorum, String clusterId) {}
}
