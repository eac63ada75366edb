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
 * Takes a node through a full disk. Ratis accepts no entry after a write has failed, so its group
 * is stopped, and started again once there is space. For one thread at a time.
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
   * Starts a group for the first time in this process, and waits for space if it has to.
   *
   * @param votes whether this node has a vote, as far as its disk says
   * @param isClosed ends the wait
   */
  void start(RatisGroup group, boolean votes, BooleanSupplier isClosed) throws IOException {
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

  /** To be called in each round. Returns whether the group is stopped for lack of space. */
  boolean suspends(RatisGroup group) throws IOException {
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
      warnings.tell(
          "Waiting for free disk space",
          "the disk of %s is full, so this node takes no part in the cluster until space is freed"
              .formatted(directory));
    }
    return hasSpace;
  }

  /** Waits for a write of the reserve that is under way. */
  void close() {
    reserve.awaitWriter();
  }
}
