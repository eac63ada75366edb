package io.barnabas.quorum.ratis;

import io.barnabas.quorum.QuorumLogger;
import io.barnabas.quorum.ratis.group.RatisGroup;
import io.barnabas.quorum.ratis.storage.DiskReserve;
import io.barnabas.world.DiskFile.DiskFullException;
import io.barnabas.world.World;
import java.io.IOException;
import java.nio.file.Path;
import java.util.function.BooleanSupplier;

/**
 * Handles a full metadata disk. Ratis accepts no entry after a write has failed, so the Raft group
 * is stopped and restarted once there is space. Not thread-safe.
 */
final class FullDisk {
  private static final long PAUSE_NANOS = 100_000_000L;

  private final World world;
  private final Path directory;
  private final DiskReserve reserve;
  private final WaitWarnings warnings;

  FullDisk(World world, Path directory) {
    this.world = world;
    this.directory = directory;
    reserve = new DiskReserve(world, directory);
    warnings = new WaitWarnings(world.clock());
  }

  /**
   * Starts the Raft group for the first time in this process. If the disk is full, retries when
   * there is space.
   *
   * @param votes whether this node is a voter according to its files
   * @param isClosed ends the wait for space when it returns true
   */
  void startGroupWhenSpaceAllows(RatisGroup group, boolean votes, BooleanSupplier isClosed)
      throws IOException {
    while (true) {
      try {
        group.start(votes);
        return;
      } catch (IOException e) {
        if (!DiskFullException.isCauseOf(e) || group.node().division() != null) {
          throw e;
        }
        while (!makeSpace()) {
          if (isClosed.getAsBoolean()) {
            throw e;
          }
          world.threads().sleep(PAUSE_NANOS);
        }
      }
    }
  }

  /**
   * Suspends the Raft group after a write has failed on a full disk, and resumes it once there is
   * space. Returns whether it is still suspended. The supervisor calls this in each round.
   */
  boolean suspendWhileDiskFull(RatisGroup group) throws IOException {
    if (!group.lacksSpace()) {
      reserve.replenish();
      return false;
    }
    group.suspend();
    if (!makeSpace()) {
      return true;
    }
    QuorumLogger.LOG.info("The disk of {} has free space: Raft restarts on this node", directory);
    group.resume();
    return false;
  }

  private boolean makeSpace() throws IOException {
    boolean hasSpace = reserve.makeSpace();
    if (!hasSpace) {
      warnings.logWaitReason(
          "Waiting for free disk space",
          "the disk of %s is full, so this node takes no part in the cluster until space is freed"
              .formatted(directory));
    }
    return hasSpace;
  }

  /** Waits until any running write of the file that reserves disk space has finished. */
  void close() {
    reserve.awaitWriter();
  }
}
