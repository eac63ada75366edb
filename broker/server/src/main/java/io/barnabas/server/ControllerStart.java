package io.barnabas.server;

import io.barnabas.api.StartupException;
import io.barnabas.control.Controller;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.MetadataRecord;
import io.barnabas.security.NodeSecurity;
import io.barnabas.settings.NodeSettings;
import io.barnabas.settings.SettingsException;
import io.barnabas.world.World;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/** Opens a node's quorum, and starts its controller. */
record ControllerStart(World world, NodeSettings settings, NodeSecurity security) {
  QuorumFactory.Opened openQuorum(DataDirectories data, QuorumFactory quorums)
      throws IOException, SettingsException, StartupException {
    QuorumFactory.Opened opened;
    try {
      opened =
          data.orphans().isPresent()
              ? quorums.join(world, settings, data.metadata(), data.orphans().orElseThrow())
              : quorums.open(world, settings, data.metadata());
    } catch (IOException e) {
      throw ofQuorum(e);
    }
    boolean belongs = false;
    try {
      data.belongTo(opened.clusterId());
      belongs = true;
      return opened;
    } finally {
      if (!belongs) {
        opened.quorum().close();
      }
    }
  }

  /**
   * The records that this node proposes first when it becomes the active controller of a cluster.
   */
  private List<MetadataRecord> firstDecisions(ClusterImage image) {
    List<MetadataRecord> records = new ArrayList<>(security.initialRecords(image));
    if (settings.cluster().hasQuorum()) {
      records.addAll(TopicDefaultSettings.ofCluster(settings, image));
    }
    return records;
  }

  Controller start(QuorumFactory.Opened opened, Consumer<String> onFailure)
      throws IOException, StartupException {
    try {
      return Controller.start(
          world,
          opened.quorum(),
          opened.clusterId(),
          this::firstDecisions,
          cause ->
              onFailure.accept("The cluster's metadata log has failed: " + cause.getMessage()));
    } catch (IOException e) {
      throw ofQuorum(e);
    }
  }

  /**
   * The quorum's own errors are sentences for the operator. Disk errors are not; the caller
   * explains them.
   */
  private StartupException ofQuorum(IOException failure) throws IOException {
    if (!settings.cluster().hasQuorum() || failure instanceof FileSystemException) {
      throw failure;
    }
    return new StartupException(StartupException.sentence(failure), failure);
  }
}
