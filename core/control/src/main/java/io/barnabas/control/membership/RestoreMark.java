package io.barnabas.control.membership;

import io.barnabas.log.directory.RestoredCopy;
import io.barnabas.world.Disk;
import io.barnabas.world.DiskFile;
import io.barnabas.world.World;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Instant;

/**
 * A marker file by which an operator declares that a data directory is an older copy, and that
 * newer files no longer exist. The file contains the time of the declaration, only for people to
 * read.
 */
public enum RestoreMark {
  /** The partitions in the directory must be compared with their other replicas. */
  PARTITIONS(RestoredCopy.MARK),
  /** The cluster metadata in the directory must be compared with the other voters'. */
  METADATA("restored-metadata");

  private final String file;

  RestoreMark(String file) {
    this.file = file;
  }

  public boolean isIn(Disk disk, Path directory) throws IOException {
    return disk.exists(directory.resolve(file));
  }

  /** Durably creates this marker file in a data directory. No node may be using the directory. */
  public void put(World world, Path directory) throws IOException {
    Disk disk = world.disk();
    if (this == PARTITIONS) {
      RestoredCopy.markAsOlderCopy(disk, directory);
    }
    Path temporary = directory.resolve(file + ".tmp");
    String now = Instant.ofEpochMilli(world.clock().wallTimeMillis()) + "\n";
    disk.delete(temporary);
    try (DiskFile written = disk.openForAppend(temporary)) {
      written.append(ByteBuffer.wrap(now.getBytes(StandardCharsets.US_ASCII)));
      written.fsync();
    }
    disk.rename(temporary, directory.resolve(file));
    disk.fsyncDirectory(directory);
  }

  /** Durably deletes this marker file from a data directory, if it exists. */
  public void remove(Disk disk, Path directory) throws IOException {
    if (isIn(disk, directory)) {
      disk.delete(directory.resolve(file));
      disk.fsyncDirectory(directory);
    }
  }
}
