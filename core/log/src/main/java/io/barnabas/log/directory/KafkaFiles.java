package io.barnabas.log.directory;

import io.barnabas.world.Disk;
import java.io.IOException;
import java.nio.file.Path;

/**
 * The folder that keeps Apache Kafka's original files after a takeover of a data directory. A node
 * never opens them. Its segments are hard links to them, so deleting segments frees no space while
 * the folder exists.
 */
public final class KafkaFiles {
  public static final String FOLDER = ".kafka";

  private KafkaFiles() {}

  public static boolean existIn(Disk disk, Path directory) throws IOException {
    return disk.exists(directory.resolve(FOLDER));
  }
}
