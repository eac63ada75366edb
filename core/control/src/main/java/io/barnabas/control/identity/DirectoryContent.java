package io.barnabas.control.identity;

import io.barnabas.world.Disk;
import io.barnabas.world.DiskFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/**
 * Describes what kinds of data a data directory contains. Finding this out changes and creates no
 * file.
 *
 * @param folders the names of all folders, such as partitions, except those of the cluster metadata
 * @param hasMetadata whether the directory has cluster metadata, of a standalone node or a cluster;
 *     an empty folder does not count
 * @param isKafkas whether an Apache Kafka broker has used the directory, and no Barnabas node since
 */
public record DirectoryContent(List<String> folders, boolean hasMetadata, boolean isKafkas) {
  /**
   * The names of the folders that can hold cluster metadata: for a standalone node, for a cluster
   * and for a takeover.
   */
  private static final Set<String> METADATA =
      Set.of("quorum", "raft", TakeoverStage.INITIAL_METADATA);

  private static final String KAFKAS_METADATA = "__cluster_metadata-0";
  private static final String RECOVERY_POINTS = "recovery-point-offset-checkpoint";

  /**
   * The name of a checkpoint copy that only Barnabas writes. Like the checksum mark in the recovery
   * point checkpoint, it tells a Barnabas directory from Kafka's.
   */
  private static final String STARTS_COPY = "log-start-offset-checkpoint.copy";

  private static final String CHECKSUM = "#crc32c#";
  private static final int TAIL_BYTES = 64;

  public static DirectoryContent of(Disk disk, Path directory) throws IOException {
    List<String> all = new ArrayList<>();
    for (Path name : disk.list(directory)) {
      if (!isHiddenOrLostAndFound(name.toString()) && disk.isDirectory(directory.resolve(name))) {
        all.add(name.toString());
      }
    }
    boolean hasMetadata = false;
    for (String name : METADATA) {
      hasMetadata |= all.contains(name) && hasFiles(disk, directory.resolve(name));
    }
    boolean isKafkas =
        all.contains(KAFKAS_METADATA) && isKafkasMetadata(disk, directory.resolve(KAFKAS_METADATA));
    if (!isKafkas && !hasMetadata && !all.isEmpty()) {
      isKafkas = hasKafkasCheckpoint(disk, directory);
    }
    return new DirectoryContent(
        all.stream().filter(name -> !METADATA.contains(name)).toList(), hasMetadata, isKafkas);
  }

  /**
   * Returns whether the name is that of a hidden entry or {@code lost+found}. New file systems have
   * such folders, so they do not count as data.
   */
  private static boolean isHiddenOrLostAndFound(String name) {
    return name.startsWith(".") || name.equals("lost+found");
  }

  private static boolean hasFiles(Disk disk, Path folder) throws IOException {
    return disk.list(folder).stream().anyMatch(name -> !isHiddenOrLostAndFound(name.toString()));
  }

  /**
   * Returns whether a folder holds Kafka's KRaft metadata log. A topic's partition could have the
   * same folder name, but would have no quorum-state or snapshot file.
   */
  private static boolean isKafkasMetadata(Disk disk, Path folder) throws IOException {
    return disk.list(folder).stream()
        .map(Path::toString)
        .anyMatch(name -> name.equals("quorum-state") || name.endsWith(".checkpoint"));
  }

  /**
   * Returns whether the directory's recovery point checkpoint was written by Kafka. This recognises
   * a Kafka broker whose metadata.log.dir is elsewhere.
   */
  private static boolean hasKafkasCheckpoint(Disk disk, Path directory) throws IOException {
    Path checkpoint = directory.resolve(RECOVERY_POINTS);
    if (!disk.exists(checkpoint) || disk.exists(directory.resolve(STARTS_COPY))) {
      return false;
    }
    try (DiskFile file = disk.openForRead(checkpoint)) {
      ByteBuffer tail = ByteBuffer.allocate(TAIL_BYTES);
      file.read(tail, Math.max(0, file.size() - TAIL_BYTES));
      return !StandardCharsets.ISO_8859_1.decode(tail.flip()).toString().contains(CHECKSUM);
    }
  }
}
