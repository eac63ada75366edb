package io.barnabas.log.directory;

import static java.lang.Integer.parseInt;

import io.barnabas.log.disk.AtomicFiles;
import io.barnabas.world.Disk;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Distinguishes a new data directory from one whose disk is not mounted. Both are empty, but the
 * second is on the parent file system, which the node would fill with its replicas.
 *
 * <p>The evidence cannot be on the missing disk. Each data directory therefore records the mount
 * points of all directories, and {@code /etc/fstab} covers a node with only one. A replaced disk or
 * volume has the same mount point as its predecessor, and is accepted. Not thread-safe.
 */
public final class MountPoints {
  /**
   * The name of the file with one line for each data directory on a mounted disk: its path, a tab,
   * and its mount point.
   */
  private static final String NOTE = "mount-points";

  /**
   * The name of the file that an operator creates in an empty data directory to allow its use on
   * the current file system.
   */
  private static final String ACCEPTANCE = "accept-file-system";

  private static final Logger LOG = LoggerFactory.getLogger(MountPoints.class);
  private static final Path FSTAB = Path.of("/etc/fstab");
  private static final Pattern OCTAL_ESCAPE = Pattern.compile("\\\\([0-3][0-7]{2})");
  private static final int MAX_FILE_BYTES = 1 << 20;

  private final Disk disk;
  private final Collection<Path> directories;

  /** The recorded mount points, by the absolute paths of their data directories. */
  private final Map<Path, Path> noted = new TreeMap<>();

  /**
   * Reads the recorded mount points, without changing any file.
   *
   * @param directories all data directories of the node, usable or not
   * @param used the readable data directories that a node has used before
   */
  public MountPoints(Disk disk, Collection<Path> directories, Collection<Path> used) {
    this.disk = disk;
    this.directories = directories;
    for (Path directory : used) {
      for (String line : readLinesOrEmpty(directory.resolve(NOTE))) {
        String[] fields = line.split("\t", -1);
        if (fields.length == 2 && isAbsolutePath(fields[0]) && isAbsolutePath(fields[1])) {
          noted.put(Path.of(fields[0]), Path.of(fields[1]));
        }
      }
    }
    noted.keySet().retainAll(directories.stream().map(MountPoints::absolute).toList());
  }

  /**
   * Checks that a data directory which no node has used is not empty merely because its disk is not
   * mounted.
   *
   * @throws IOException if the disk is not mounted, with a message for the operator
   */
  public void checkNewDirectoryIsMounted(Path directory) throws IOException {
    if (disk.exists(directory.resolve(ACCEPTANCE))) {
      return;
    }
    Path location = disk.realPath(directory);
    Path present = disk.mountPoint(directory);
    List<Path> expected = new ArrayList<>();
    Optional.ofNullable(noted.get(absolute(directory))).ifPresent(expected::add);
    expected.addAll(fstabMountPoints());
    for (Path mountPoint : expected) {
      if (location.startsWith(mountPoint) && !present.startsWith(mountPoint)) {
        throw new IOException(
            ("it is empty, and no disk is mounted at %s. Mount the disk and restart the node. To"
                    + " use the directory on the file system of %s instead, create the empty file"
                    + " %s")
                .formatted(mountPoint, present, directory.resolve(ACCEPTANCE)));
      }
    }
  }

  /**
   * Returns the mount points in {@code /etc/fstab}. It omits tmpfs, which is not a disk, and bind
   * mounts, which may be on their parent's device.
   */
  private List<Path> fstabMountPoints() {
    return readLinesOrEmpty(FSTAB).stream()
        .map(line -> line.strip().split("\\s+", -1))
        .filter(fields -> fields.length > 3 && !fields[0].startsWith("#"))
        .filter(fields -> !fields[2].equals("tmpfs") && !fields[3].matches("(.*,)?r?bind(,.*)?"))
        .map(fields -> unescaped(fields[1]))
        .filter(MountPoints::isAbsolutePath)
        .map(Path::of)
        .toList();
  }

  private static String unescaped(String field) {
    return OCTAL_ESCAPE
        .matcher(field)
        .replaceAll(
            found -> Matcher.quoteReplacement(Character.toString(parseInt(found.group(1), 8))));
  }

  private static boolean isAbsolutePath(String text) {
    try {
      return Path.of(text).isAbsolute();
    } catch (InvalidPathException _) {
      return false;
    }
  }

  private static Path absolute(Path directory) {
    return directory.toAbsolutePath().normalize();
  }

  /**
   * Returns the lines of a small file, or an empty list if the file is missing, unreadable or too
   * large.
   */
  private List<String> readLinesOrEmpty(Path file) {
    try {
      return disk.exists(file) && disk.size(file) <= MAX_FILE_BYTES
          ? StandardCharsets.UTF_8.decode(Disk.read(disk, file)).toString().lines().toList()
          : List.of();
    } catch (IOException e) {
      LOG.warn(
          "{} cannot be read, so an unmounted disk may pass for a new one: {}",
          file,
          e.getMessage());
      return List.of();
    }
  }

  /**
   * Records the current mount points in each data directory that is in use, and deletes the
   * operator's acceptance file, which counts only once. A directory that is not in use keeps its
   * entry. An error is only logged, because a node must start on a full disk.
   */
  public void recordMountPoints(Collection<Path> inUse) {
    for (Path directory : inUse) {
      try {
        disk.delete(directory.resolve(ACCEPTANCE));
        noted.put(absolute(directory), disk.mountPoint(directory));
      } catch (IOException e) {
        LOG.warn("The mount point of {} could not be recorded: {}", directory, e.getMessage());
      }
    }
    List<String> entries =
        noted.entrySet().stream()
            .filter(entry -> directories.size() > 1 && entry.getValue().getParent() != null)
            .map(entry -> entry.getKey() + "\t" + entry.getValue())
            .toList();
    for (Path directory : inUse) {
      Path file = directory.resolve(NOTE);
      try {
        if (!readLinesOrEmpty(file).equals(entries)) {
          AtomicFiles.replace(
              disk, file, entries.stream().map(line -> line + "\n").collect(Collectors.joining()));
        }
      } catch (IOException e) {
        LOG.warn(
            "{} is not written, so an unmounted disk may pass for a new one: {}",
            file,
            e.getMessage());
      }
    }
  }
}
