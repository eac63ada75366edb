package io.barnabas.api.simulated;

import io.barnabas.world.Disk;
import io.barnabas.world.DiskFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/** All files below a directory at one moment, to be restored later. */
public final class DirectoryCopy {
  private final Path root;
  private final Map<Path, byte[]> files = new TreeMap<>();

  private DirectoryCopy(Path root) {
    this.root = root;
  }

  public static DirectoryCopy of(Disk disk, Path root) throws IOException {
    DirectoryCopy copy = new DirectoryCopy(root);
    copy.read(disk, root);
    return copy;
  }

  private void read(Disk disk, Path folder) throws IOException {
    for (Path name : disk.list(folder)) {
      Path path = folder.resolve(name);
      if (disk.isDirectory(path)) {
        read(disk, path);
      } else {
        try (DiskFile file = disk.openForRead(path)) {
          ByteBuffer content = ByteBuffer.allocate((int) file.size());
          file.read(content, 0);
          files.put(path, content.array());
        } catch (NoSuchFileException e) {
          // A running node has given a temporary file its final name meanwhile.
          if (!name.toString().endsWith(".tmp")) {
            throw e;
          }
        }
      }
    }
  }

  /** Replaces the directory's content by the copy. */
  public void restore(Disk disk) throws IOException {
    clear(disk, root);
    restoreIn(disk, root);
  }

  /** Puts the copy into another directory. */
  public void restoreIn(Disk disk, Path directory) throws IOException {
    for (Map.Entry<Path, byte[]> each : files.entrySet()) {
      Path path = directory.resolve(root.relativize(each.getKey()));
      Path folder = Objects.requireNonNull(path.getParent(), "below the root");
      disk.createDirectories(folder);
      try (DiskFile file = disk.openForAppend(path)) {
        file.append(ByteBuffer.wrap(each.getValue()));
        file.fsync();
      }
      disk.fsyncDirectory(folder);
    }
  }

  /** Removes everything in a directory. */
  public static void clear(Disk disk, Path folder) throws IOException {
    for (Path name : disk.list(folder)) {
      Path path = folder.resolve(name);
      if (disk.isDirectory(path)) {
        clear(disk, path);
      }
      disk.delete(path);
    }
    disk.fsyncDirectory(folder);
  }
}
