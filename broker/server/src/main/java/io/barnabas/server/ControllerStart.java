package io.barnabas.server;

import io.barnabas.api.StartupException;
import io.barnabas.control.Controller;
import io.barnabas.log.LogDirectories;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.Decision;
import io.barnabas.metadata.MetadataRecord;
import io.barnabas.metadata.cluster.SkippedEpochsAndIds;
import io.barnabas.security.NodeSecurity;
import io.barnabas.server.membership.OlderMetadata;
import io.barnabas.settings.NodeSettings;
import io.barnabas.settings.SettingsException;
import io.barnabas.world.World;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;
import java.util.stream.Stream;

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
      throw toStartupException(e);
    }
    boolean belongs = false;
    try {
      data.assignToCluster(opened.clusterId());
      belongs = true;
      return opened;
    } finally {
      if (!belongs) {
        opened.quorum().close();
      }
    }
  }

  /**
   * Returns the metadata records that this node writes first when it becomes the active controller:
   * initial security entries, and cluster-wide topic defaults.
   */
  private List<MetadataRecord> activationRecords(ClusterImage image) {
    List<MetadataRecord> records = new ArrayList<>(security.initialRecords(image));
    if (settings.cluster().hasQuorum()) {
      records.addAll(TopicDefaultSettings.ofCluster(settings, image));
    }
    return records;
  }

  /**
   * Returns the record with which a restarted standalone node skips ahead in its producer IDs. The
   * node cannot detect that all its files are an older snapshot, so it avoids the IDs that it may
   * have issued since. Empty for a cluster or a new node.
   */
  private List<MetadataRecord> skippedProducerIds(ClusterImage image) {
    return settings.cluster().hasQuorum() || image.version() == 0
        ? List.of()
        : List.of(
            SkippedEpochsAndIds.skipProducerIdsRecord(
                image.nextProducerId(), world.clock().wallTimeMillis()));
  }

  /**
   * Starts the controller on the opened quorum. If a standalone node's metadata is older than its
   * logs, the first entry repairs that, and this method waits until it is committed.
   */
  Controller start(
      QuorumFactory.Opened opened, LogDirectories directories, Consumer<String> onFailure)
      throws IOException, StartupException {
    List<MetadataRecord> repairs = new ArrayList<>();
    Controller controller;
    try {
      controller =
          Controller.start(
              world,
              opened.quorum(),
              opened.clusterId(),
              replayed -> {
                if (!settings.cluster().hasQuorum()) {
                  repairs.addAll(
                      new OlderMetadata(world, settings, directories, replayed).repairs());
                }
                return image ->
                    Stream.concat(
                            (repairs.isEmpty() ? skippedProducerIds(image) : repairs).stream(),
                            activationRecords(image).stream())
                        .toList();
              },
              cause ->
                  onFailure.accept("The cluster's metadata log has failed: " + cause.getMessage()));
    } catch (IOException e) {
      throw toStartupException(e);
    }
    if (!repairs.isEmpty()) {
      awaitFirstEntry(controller);
    }
    return controller;
  }

  /**
   * Waits until the entry that repairs outdated metadata is committed. With the image from before
   * that entry, the replicas would set newer partitions aside as strays.
   */
  private static void awaitFirstEntry(Controller controller) throws IOException, StartupException {
    try {
      controller.submit((_, _) -> new Decision<>(List.of(), true)).join();
    } catch (CompletionException e) {
      controller.close();
      throw new StartupException(
          "The older metadata could not be repaired: %s.".formatted(e.getMessage()), e);
    }
  }

  /**
   * Converts a failure of the Raft quorum, whose message is meant for operators, into a startup
   * failure. Disk errors, and all errors of a standalone node, are rethrown for the caller to
   * explain.
   */
  private StartupException toStartupException(IOException failure) throws IOException {
    if (!settings.cluster().hasQuorum() || failure instanceof FileSystemException) {
      throw failure;
    }
    return new StartupException(StartupException.sentence(failure), failure);
  }
}
