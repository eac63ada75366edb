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
   * Opens this node's part of the quorum without starting it. May wait until enough other nodes run
   * to know the cluster. Must run on a platform thread.
   *
   * @param identity the identity of the metadata directory
   * @throws IOException with a message for the operator
   * @throws StartupException if the data directory does not fit the settings
   */
  Opened open(World world, NodeSettings settings, DirectoryIdentity identity)
      throws IOException, StartupException;

  /** As {@link #open}, but only joins the cluster of these partitions, and bootstraps none. */
  default Opened join(
      World world, NodeSettings settings, DirectoryIdentity identity, OrphanedPartitions orphans)
      throws IOException, StartupException {
    return open(world, settings, identity);
  }

  /**
   * The connections over which the quorum will run, if the node is to bind the controller listener
   * and serve it. Called before {@link #open}; the caller closes the result after the quorum.
   */
  default Optional<ControllerPort> port(World world, NodeSettings settings)
      throws StartupException {
    return Optional.empty();
  }

  /** Whether the node's part of the quorum is entirely in the metadata directory. */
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
