package io.barnabas.server;

import io.barnabas.api.StartupException;
import io.barnabas.control.StoredMetadata;
import io.barnabas.control.identity.DirectoryIdentity;
import io.barnabas.control.identity.ForeignDirectoryException;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.TopicImage;
import io.barnabas.quorum.ratis.LostMajority;
import io.barnabas.settings.NodeSettings;
import io.barnabas.settings.SettingsException;
import io.barnabas.world.World;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Re-bootstraps a cluster that has permanently lost the majority of its controllers, from the
 * metadata of one stopped node. Holds the lock on the metadata directory until it is closed. Not
 * thread-safe.
 */
public final class ClusterRecovery implements AutoCloseable {
  private final NodeSettings settings;
  private final Closeable lock;
  private final LostMajority quorum;
  private final Report report;

  private ClusterRecovery(
      NodeSettings settings, Closeable lock, LostMajority quorum, Report report) {
    this.settings = settings;
    this.lock = lock;
    this.quorum = quorum;
    this.report = report;
  }

  /**
   * The state of another controller of the cluster.
   *
   * @param hasMetadata whether it is running and may have cluster metadata
   * @param waits whether it is running with an empty metadata directory
   */
  public record Other(int nodeId, String address, boolean hasMetadata, boolean waits) {
    @Override
    public String toString() {
      return nodeId + "@" + address;
    }
  }

  /**
   * Describes this node's metadata and the other controllers, so that an operator can choose the
   * node to recover from.
   *
   * @param lastEpoch the epoch of this node's last metadata entry. The node with the highest epoch
   *     has the newest metadata
   * @param lastEntry the index of that entry, which decides between nodes with the same epoch
   * @param elsewhere the partitions without an in-sync replica on this node. They have no leader
   *     until a broker with one returns, or until all those brokers are known to be lost
   */
  public record Report(
      String clusterId,
      int nodeId,
      Path directory,
      long lastEpoch,
      long lastEntry,
      int topics,
      int partitions,
      List<String> elsewhere,
      List<Other> others) {
    public Report {
      elsewhere = List.copyOf(elsewhere);
      others = List.copyOf(others);
    }

    /** The other controllers that run and may have cluster metadata. */
    public List<Other> running() {
      return others.stream().filter(other -> other.hasMetadata()).toList();
    }
  }

  /**
   * Locks and reads the node's metadata directory, and probes the other controllers. Changes
   * nothing.
   *
   * @throws StartupException if the cluster cannot be recovered from this node; the message is for
   *     the operator
   */
  public static ClusterRecovery open(World world, NodeSettings settings) throws StartupException {
    Path directory = settings.metadataLogDir();
    if (!settings.cluster().hasQuorum()) {
      throw new StartupException(
          "These settings have no controller.quorum.voters: a node alone needs no others to"
              + " start.");
    }
    if (!settings.cluster().isController()) {
      throw new StartupException(
          "Node "
              + settings.nodeId()
              + " is none of the controllers in controller.quorum.voters. Run this command on one"
              + " that still has its data; if there is none, add this node to the setting.");
    }
    try {
      if (!DirectoryIdentity.existsIn(world.disk(), directory)) {
        throw new StartupException("There is no data of a node in %s.".formatted(directory));
      }
      Closeable lock =
          world
              .disk()
              .tryLock(directory.resolve(".lock"))
              .orElseThrow(() ->
                  new StartupException(
                      "The node that uses %s still runs: stop it first.".formatted(directory)));
      boolean opened = false;
      try {
        ClusterRecovery recovery = inspectMetadata(world, settings, directory, lock);
        opened = true;
        return recovery;
      } finally {
        if (!opened) {
          lock.close();
        }
      }
    } catch (IOException | ForeignDirectoryException | SettingsException e) {
      throw new StartupException(StartupException.sentence(e), e);
    }
  }

  private static ClusterRecovery inspectMetadata(
      World world, NodeSettings settings, Path directory, Closeable lock)
      throws IOException, ForeignDirectoryException, SettingsException, StartupException {
    StartupException nothing =
        new StartupException(
            ("%s has no metadata of a cluster of several nodes: run this command on a node that"
                    + " has.")
                .formatted(directory));
    DirectoryIdentity identity =
        DirectoryIdentity.readAndCheck(
                world.disk(), directory, settings.nodeId(), settings.clusterId())
            .filter(found -> found.clusterId().isPresent())
            .orElseThrow(() -> nothing);
    LostMajority quorum =
        LostMajority.read(world, Quorums.forRecovery(world, settings, identity, Set.of()))
            .orElseThrow(() -> nothing);
    String clusterId = identity.clusterId().orElseThrow();
    ClusterImage image = StoredMetadata.read(world, clusterId, quorum.stored());
    if (image.version() == 0) {
      // The node had joined with an empty disk and has not received the metadata yet.
      throw nothing;
    }
    List<Other> others = quorum.probeOtherVoters().stream().map(ClusterRecovery::other).toList();
    if (others.isEmpty()) {
      throw new StartupException("This node is the only controller: it needs no others to start.");
    }
    Set<Integer> givenUp = others.stream().map(Other::nodeId).collect(Collectors.toSet());
    return new ClusterRecovery(
        settings,
        lock,
        LostMajority.read(world, Quorums.forRecovery(world, settings, identity, givenUp))
            .orElseThrow(() -> nothing),
        new Report(
            clusterId,
            settings.nodeId(),
            directory,
            quorum.lastEpoch(),
            quorum.lastEntryIndex(),
            image.topics().size(),
            image.topics().values().stream().mapToInt(topic -> topic.partitions().size()).sum(),
            partitionsWithoutLocalReplica(image, settings.nodeId()),
            others));
  }

  private static List<String> partitionsWithoutLocalReplica(ClusterImage image, int nodeId) {
    List<String> elsewhere = new ArrayList<>();
    for (TopicImage topic : image.topics().values()) {
      topic
          .partitions()
          .forEach((number, state) -> {
            if (!state.isr().contains(nodeId) && !state.elr().contains(nodeId)) {
              elsewhere.add(topic.name() + "-" + number);
            }
          });
    }
    // List the users' topics first, so that internal topics with 50 partitions do not bury them.
    elsewhere.sort(
        Comparator.comparing((String name) -> name.startsWith("__")).thenComparing(name -> name));
    return elsewhere;
  }

  private static Other other(LostMajority.Other voter) {
    return new Other(
        voter.nodeId(),
        voter.host() + ":" + voter.port(),
        voter.state() == LostMajority.State.RUNNING,
        voter.state() == LostMajority.State.EMPTY);
  }

  /**
   * Returns the state of the metadata and of the other controllers, as read when the recovery was
   * opened.
   */
  public Report report() {
    return report;
  }

  /**
   * Re-bootstraps the quorum with this node's metadata. The other controllers join it when they
   * start, whatever their disks contain. A crash during this call changes nothing.
   *
   * @return the sequence number of the new bootstrap
   * @throws StartupException if another controller with metadata is running, or if the disk fails
   */
  public int rebootstrap() throws StartupException {
    if (!report.running().isEmpty()) {
      throw new StartupException(
          "Controllers of the cluster can be reached: " + report.running() + ".");
    }
    try {
      return quorum.rebootstrap();
    } catch (IOException e) {
      throw new StartupException(
          "The data directory %s cannot be used: %s."
              .formatted(settings.metadataLogDir(), DiskErrors.reason(e)),
          e);
    }
  }

  @Override
  public void close() throws IOException {
    lock.close();
  }
}
