package io.barnabas.log.directory;

import io.barnabas.world.Disk;
import java.io.IOException;
import java.nio.file.Path;

/** Marks a data directory as restored from a backup, while no node uses it. */
public final class RestoredCopy {
  /**
   * The name of a marker file that exists from a restore until all replicas in the data directory
   * are in sync.
   */
  public static final String MARK = "restored-partitions";

  private RestoredCopy() {}

  /**
   * Durably marks a data directory as an older copy. The broker's next registration then reports
   * that its data is old, even if the broker has not registered since the backup.
   */
  public static void markAsOlderCopy(Disk disk, Path directory) throws IOException {
    new BrokerEpochs(disk, directory).markAsOlderCopy();
  }
}
