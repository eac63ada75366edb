package io.barnabas.log.directory;

import io.barnabas.world.Disk;
import java.io.IOException;
import java.nio.file.Path;

/**
 * The files that Apache Kafka had in a data directory before it was taken over. A node never opens
 * them. Its segments are hard links to them, so deleting those frees no space while they are kept.
 */
public final class KafkaFiles {
  public static final String FOLDER = ".kafka";

  private KafkaFiles() {}

  public static boolean areIn(Disk disk, Path directory) throws IOException {
    return disk.exists(directory.resolve(FOLDER));
  }
}
