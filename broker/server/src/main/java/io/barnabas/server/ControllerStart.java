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

  /**
   * A standalone node cannot tell that all its files are an older snapshot, so each restart skips
   * the producer IDs that it may have given out since. The repairs of older metadata do that too.
   */
  private List<MetadataRecord> skippedProducerIds(ClusterImage image) {
    return settings.cluster().hasQuorum() || image.version() == 0
        ? List.of()
        : List.of(
            SkippedEpochsAndIds.ofProducers(
                image.nextProducerId(), world.clock().wallTimeMillis()));
  }

  /** A standalone node repairs older metadata in its first entry, and waits for that. */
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
                            firstDecisions(image).stream())
                        .toList();
              },
              cause ->
                  onFailure.accept("The cluster's metadata log has failed: " + cause.getMessage()));
    } catch (IOException e) {
      throw ofQuorum(e);
    }
    if (!repairs.isEmpty()) {
      awaitFirstEntry(controller);
    }
    return controller;
  }

  /** With the image from before it, the replicas would set newer partitions aside. */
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
