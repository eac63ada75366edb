package io.barnabas.log.directory;

import io.barnabas.world.Disk;
import java.io.IOException;
import java.nio.file.Path;

/** A data directory that was restored from a backup and that no node uses. */
public final class RestoredCopy {
  /**
   * The name of a file that exists from the restore until all replicas in the directory are in
   * sync.
   */
  public static final String MARK = "restored-partitions";

  private RestoredCopy() {}

  /**
   * Marks a directory durably as an older copy. The broker's next registration then says that its
   * data are old, even if the broker was not registered since the backup.
   */
  public static void declare(Disk disk, Path directory) throws IOException {
    new BrokerEpochs(disk, directory).becomeCopy();
  }
}
