package io.barnabas.harness.faults;

import io.barnabas.harness.Commands;
import java.io.Closeable;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;

/** An ext4 file system in a file for the data of each node. Any thread. */
public final class Disks implements Closeable {
  private static final int FILL_TRIES = 5;
  private static final long FULL_BYTES = 16 << 10;
  private static final int UNMOUNT_TRIES = 50;
  private static final long UNMOUNT_PAUSE_MS = 100;

  /** The size of each file system, and how it is mounted. */
  public record Kind(int sizeMiB, String mountOptions) {
    /** With the defaults of ext4. */
    public static Kind usual(int sizeMiB) {
      return new Kind(sizeMiB, "loop");
    }

    /** Commits its journal every ten minutes only, so a power cut loses most data without fsync. */
    public static Kind lazy(int sizeMiB) {
      return new Kind(sizeMiB, "loop,commit=600,noatime");
    }
  }

  private final Path directory;
  private final Kind kind;
  private final Map<Integer, Path> mounts = new ConcurrentSkipListMap<>();
  private final Set<Integer> frozen = ConcurrentHashMap.newKeySet();
  private final Set<Integer> full = ConcurrentHashMap.newKeySet();

  private Disks(Path directory, Kind kind) {
    this.kind = kind;
    this.directory = directory;
  }

  /**
   * Makes and mounts them.
   *
   * @param directory below which the data of node n is in {@code node-n/data}
   */
  static Disks create(Path directory, int nodes, Kind kind)
      throws IOException, InterruptedException {
    Disks disks = new Disks(Files.createDirectories(directory), kind);
    try {
      for (int node = 1; node <= nodes; node++) {
        disks.make(node);
      }
      return disks;
    } catch (IOException | InterruptedException e) {
      disks.close();
      throw e;
    }
  }

  private void make(int node) throws IOException, InterruptedException {
    Path image = image(node);
    try (RandomAccessFile file = new RandomAccessFile(image.toFile(), "rw")) {
      file.setLength((long) kind.sizeMiB() << 20);
    }
    Commands.run(List.of("mkfs.ext4", "-q", "-F", "-m", "0", image.toString()));
    Path mount = directory.resolve("node-" + node).resolve("data");
    Files.createDirectories(mount);
    mount(node, mount);
    mounts.put(node, mount);
    Files.delete(mount.resolve("lost+found"));
  }

  private Path image(int node) {
    return directory.resolve("disk-" + node + ".img");
  }

  private void mount(int node, Path mount) throws IOException, InterruptedException {
    Commands.run(
        List.of("mount", "-o", kind.mountOptions(), image(node).toString(), mount.toString()));
  }

  private Path mountOf(int node) {
    Path mount = mounts.get(node);
    if (mount == null) {
      throw new IllegalArgumentException("node " + node + " has no disk of its own");
    }
    return mount;
  }

  /** Leaves no free space on a node's disk. */
  public void fill(int node) throws IOException, InterruptedException {
    Path mount = mountOf(node);
    full.add(node);
    for (int i = 0; i < FILL_TRIES && freeBytes(node) > FULL_BYTES; i++) {
      try {
        Commands.run(
            List.of(
                "fallocate",
                "-l",
                Long.toString(freeBytes(node)),
                mount.resolve("filler-" + i).toString()));
      } catch (IOException e) {
        // The node was faster; it is tried again with what is left.
        if (i == FILL_TRIES - 1 && freeBytes(node) > 1 << 20) {
          throw e;
        }
      }
    }
  }

  /** The free space. */
  public long freeBytes(int node) throws IOException {
    return Files.getFileStore(mountOf(node)).getUsableSpace();
  }

  /** Ends {@link #fill}. */
  public void free(int node) throws IOException {
    full.remove(node);
    for (int i = 0; i < FILL_TRIES; i++) {
      Files.deleteIfExists(mountOf(node).resolve("filler-" + i));
    }
  }

  /** Whoever writes to a node's disk waits from now on. */
  public void hang(int node) throws IOException {
    frozen.add(node);
    Ioctl.freeze(mountOf(node));
  }

  /** Ends {@link #hang}. */
  public void release(int node) throws IOException {
    Ioctl.thaw(mountOf(node));
    frozen.remove(node);
  }

  /**
   * Drops the writes without fsync from the disks of nodes that are dead.
   *
   * @throws StillShutDownException if a file system does not come back
   */
  public void cutPower(List<Integer> nodes) throws IOException, InterruptedException {
    for (int node : nodes) {
      Ioctl.shutDown(mountOf(node));
    }
    for (int node : nodes) {
      remount(node);
      if (!full.contains(node)) {
        // That its filler was deleted was not fsynced, either.
        free(node);
      }
    }
  }

  /** Each {@code ip -n} of a network fault holds all file systems for a moment. */
  private void remount(int node) throws IOException, InterruptedException {
    for (int i = 1; true; i++) {
      unmount(mountOf(node));
      mount(node, mountOf(node));
      try {
        checkBack(node, mountOf(node));
        return;
      } catch (StillShutDownException e) {
        if (i == UNMOUNT_TRIES) {
          throw e;
        }
        Thread.sleep(UNMOUNT_PAUSE_MS);
      }
    }
  }

  /**
   * Linux keeps a file system that is also mounted elsewhere. Then umount and mount succeed, and
   * the file system stays shut down. An empty file shows that, and needs no space.
   */
  static void checkBack(int node, Path mount) throws StillShutDownException {
    Path probe = mount.resolve("probe");
    try {
      Files.write(probe, new byte[0]);
      Files.delete(probe);
    } catch (IOException e) {
      throw new StillShutDownException(node, mount, e);
    }
  }

  private static void unmount(Path mount) throws IOException, InterruptedException {
    for (int i = 1; true; i++) {
      try {
        Commands.run(List.of("umount", mount.toString()));
        return;
      } catch (IOException e) {
        // Busy until the last file of a killed process is closed.
        if (i == UNMOUNT_TRIES) {
          throw e;
        }
        Thread.sleep(UNMOUNT_PAUSE_MS);
      }
    }
  }

  /** Lets every frozen disk go on, so that processes that wait for one can end. */
  void releaseAll() throws IOException {
    for (int node : List.copyOf(frozen)) {
      release(node);
    }
  }

  @Override
  public void close() throws IOException {
    IOException failure = null;
    for (int node : List.copyOf(mounts.keySet())) {
      try {
        unmount(mountOf(node));
        mounts.remove(node);
        Files.deleteIfExists(image(node));
      } catch (IOException e) {
        failure = e;
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        failure = new IOException(e);
      }
    }
    if (failure != null) {
      throw failure;
    }
  }
}
