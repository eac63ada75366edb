package io.barnabas.control.identity;

import io.barnabas.world.Disk;
import io.barnabas.world.World;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import org.apache.kafka.common.Uuid;

/**
 * The node and cluster that a data directory belongs to. Kept in Kafka's {@code meta.properties} in
 * the directory, so that a node never starts on the data of another node or cluster.
 *
 * @param clusterId empty until the node has first reached its cluster
 */
public record DirectoryIdentity(Optional<String> clusterId, int nodeId, Uuid directoryId) {
  /**
   * Returns the identity of a data directory, and writes one if the directory is empty. An empty
   * directory is assigned to this node, and to a new cluster if the settings name none. The
   * identity is durable when this method returns. Must run on a platform thread while the directory
   * is locked.
   *
   * @param directory must exist
   * @param clusterId the cluster that the node must belong to, if the settings name one
   * @throws ForeignDirectoryException if the directory belongs to another node or cluster
   * @throws IOException if the directory has data but no identity, or if the disk fails; the
   *     message is for the operator
   */
  public static DirectoryIdentity establish(
      World world, Path directory, int nodeId, Optional<String> clusterId)
      throws IOException, ForeignDirectoryException {
    Optional<MetaProperties> found = findFsynced(world.disk(), directory, nodeId, clusterId);
    if (found.flatMap(MetaProperties::clusterId).isEmpty()
        && world.disk().exists(directory.resolve("quorum"))) {
      throw MetaProperties.damaged(
          directory.resolve(MetaProperties.NAME), "it has no cluster.id", null);
    }
    String cluster =
        found
            .flatMap(MetaProperties::clusterId)
            .or(() -> clusterId)
            .orElseGet(() -> NewIds.generate(world.randomness()).toString());
    return writeIfChanged(world, directory, nodeId, found, Optional.of(cluster));
  }

  /**
   * Returns the identity of a data directory, and writes one if the directory is empty, for a node
   * that learns its cluster ID from other nodes. A new identity has no cluster ID; {@link
   * #joinCluster} adds it later.
   */
  public static DirectoryIdentity establishMember(
      World world, Path directory, int nodeId, Optional<String> clusterId)
      throws IOException, ForeignDirectoryException {
    Optional<MetaProperties> found = findFsynced(world.disk(), directory, nodeId, clusterId);
    return writeIfChanged(
        world, directory, nodeId, found, found.flatMap(MetaProperties::clusterId));
  }

  /**
   * Reads and checks a data directory's identity without changing anything; empty if the directory
   * is new. Throws if the directory belongs to another node or cluster, or has data but no
   * identity. The directory ID is {@link Uuid#ZERO_UUID} if an old release of Kafka wrote none.
   */
  public static Optional<DirectoryIdentity> readAndCheck(
      Disk disk, Path directory, int nodeId, Optional<String> clusterId)
      throws IOException, ForeignDirectoryException {
    return find(disk, directory, nodeId, clusterId).map(DirectoryIdentity::of);
  }

  /** Reads the identity without checking the node or the cluster; empty if there is none. */
  public static Optional<DirectoryIdentity> read(Disk disk, Path directory) throws IOException {
    return MetaProperties.read(disk, directory).map(DirectoryIdentity::of);
  }

  private static DirectoryIdentity of(MetaProperties found) {
    return new DirectoryIdentity(
        found.clusterId(), found.nodeId(), found.directoryId().orElse(Uuid.ZERO_UUID));
  }

  /**
   * Returns whether Apache Kafka wrote the directory's meta.properties, and no Barnabas node has
   * changed the file since.
   */
  public static boolean isWrittenByKafka(Disk disk, Path directory) throws IOException {
    return MetaProperties.hasDate(disk, directory);
  }

  /**
   * Returns whether the directory's meta.properties belongs to a Kafka broker whose cluster
   * metadata is in ZooKeeper.
   */
  public static boolean isOfZooKeeper(Disk disk, Path directory) throws IOException {
    return MetaProperties.load(disk, directory.resolve(MetaProperties.NAME))
        .containsKey("broker.id");
  }

  public static boolean existsIn(Disk disk, Path directory) throws IOException {
    return disk.exists(directory.resolve(MetaProperties.NAME));
  }

  private static Optional<MetaProperties> findFsynced(
      Disk disk, Path directory, int nodeId, Optional<String> clusterId)
      throws IOException, ForeignDirectoryException {
    // After a crash the file may be visible but not yet durable.
    disk.fsyncDirectory(directory);
    return find(disk, directory, nodeId, clusterId);
  }

  private static Optional<MetaProperties> find(
      Disk disk, Path directory, int nodeId, Optional<String> clusterId)
      throws IOException, ForeignDirectoryException {
    Optional<MetaProperties> found = MetaProperties.read(disk, directory);
    if (found.isPresent()) {
      check(directory, found.get(), nodeId, clusterId);
    } else {
      refuseIfDataIsThere(disk, directory);
    }
    return found;
  }

  private static DirectoryIdentity writeIfChanged(
      World world,
      Path directory,
      int nodeId,
      Optional<MetaProperties> found,
      Optional<String> cluster)
      throws IOException {
    Uuid id =
        found
            .flatMap(MetaProperties::directoryId)
            .orElseGet(() -> NewIds.generate(world.randomness()));
    int format =
        Math.max(
            MetaProperties.PLAIN,
            found.map(MetaProperties::format).orElse(MetaProperties.UNSTATED));
    MetaProperties wanted = new MetaProperties(cluster, nodeId, Optional.of(id), format);
    if (!found.equals(Optional.of(wanted))) {
      wanted.write(world.disk(), directory);
    }
    return new DirectoryIdentity(cluster, nodeId, id);
  }

  /**
   * Returns this identity with the given cluster ID, and writes the ID to meta.properties if the
   * identity had none yet.
   *
   * @throws ForeignDirectoryException if the directory belongs to another cluster
   */
  public DirectoryIdentity joinCluster(Disk disk, Path directory, String cluster)
      throws IOException, ForeignDirectoryException {
    if (clusterId.isPresent()) {
      if (!clusterId.get().equals(cluster)) {
        throw new ForeignDirectoryException(
            ("The data in %s is of cluster %s, but the other nodes are of cluster %s. If it is"
                    + " theirs, correct cluster.id in its meta.properties.")
                .formatted(directory, clusterId.get(), cluster));
      }
      return this;
    }
    int format =
        MetaProperties.read(disk, directory)
            .map(MetaProperties::format)
            .orElse(MetaProperties.PLAIN);
    new MetaProperties(Optional.of(cluster), nodeId, Optional.of(directoryId), format)
        .write(disk, directory);
    return new DirectoryIdentity(Optional.of(cluster), nodeId, directoryId);
  }

  private static void check(
      Path directory, MetaProperties found, int nodeId, Optional<String> clusterId)
      throws ForeignDirectoryException {
    if (found.nodeId() != nodeId) {
      throw new ForeignDirectoryException(
          ("The setting node.id is %s, but the data in %s is that of node %s,"
                  + " by its meta.properties.")
              .formatted(nodeId, directory, found.nodeId()));
    }
    Optional<String> kept = found.clusterId();
    if (clusterId.isPresent() && kept.isPresent() && !clusterId.equals(kept)) {
      throw new ForeignDirectoryException(
          "The setting cluster.id is %s, but the data in %s is of cluster %s."
              .formatted(clusterId.get(), directory, kept.get()));
    }
  }

  /**
   * Throws if a directory without meta.properties contains data. Only folders count as data:
   * partitions and the metadata log are folders, while locks and checkpoints are files.
   */
  private static void refuseIfDataIsThere(Disk disk, Path directory) throws IOException {
    DirectoryContent content = DirectoryContent.of(disk, directory);
    if (content.hasMetadata() || !content.folders().isEmpty()) {
      throw new UnusableDirectoryException(
          ("%s holds data (%s), but its file %s is missing; restore that file, or set log.dirs"
                  + " to an empty directory")
              .formatted(
                  directory,
                  content.folders().stream().findFirst().orElse("the cluster's metadata"),
                  MetaProperties.NAME));
    }
  }
}
