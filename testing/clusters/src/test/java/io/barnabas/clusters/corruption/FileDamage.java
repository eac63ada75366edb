package io.barnabas.clusters.corruption;

import static java.util.Objects.requireNonNull;

import io.barnabas.api.simulated.DirectoryCopy;
import io.barnabas.world.Disk;
import io.barnabas.world.DiskFile;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.random.RandomGenerator;

/** The ways in which a file or a folder of a stopped node is damaged. */
enum FileDamage {
  MISSING,
  EMPTY,
  /** A folder lacks some of its files. */
  SHORTER,
  /** In a folder, one of its files. */
  ONE_BIT_OFF,
  OLDER_COPY;

  /** All files below a folder. */
  static SortedMap<Path, byte[]> read(Disk disk, Path folder) throws IOException {
    SortedMap<Path, byte[]> files = new TreeMap<>();
    for (Path name : disk.isDirectory(folder) ? disk.list(folder) : List.<Path>of()) {
      Path path = folder.resolve(name);
      if (disk.isDirectory(path)) {
        files.putAll(read(disk, path));
      } else {
        contentOf(disk, path).ifPresent(content -> files.put(path, content));
      }
    }
    return files;
  }

  /** The bytes of all segments in a folder, in the order of their offsets. */
  static byte[] segmentBytes(Disk disk, Path folder) throws IOException {
    ByteArrayOutputStream all = new ByteArrayOutputStream();
    read(disk, folder).entrySet().stream()
        .filter(file -> file.getKey().toString().endsWith(".log"))
        .forEach(file -> all.writeBytes(file.getValue()));
    return all.toByteArray();
  }

  /** The files that mark a node's losses of records as not accepted yet. */
  static List<Path> lossMarkers(Disk disk) throws IOException {
    List<Path> markers = new ArrayList<>();
    for (Path name : disk.list(DataFile.DATA)) {
      Path marker = DataFile.DATA.resolve(name).resolve("unaccepted-loss");
      if (name.toString().endsWith("-damaged") && disk.exists(marker)) {
        markers.add(marker);
      }
    }
    return markers;
  }

  /** Empty if a running node has renamed or deleted the file since its folder was listed. */
  private static Optional<byte[]> contentOf(Disk disk, Path path) throws IOException {
    try (DiskFile file = disk.openForRead(path)) {
      ByteBuffer content = ByteBuffer.allocate((int) file.size());
      file.read(content, 0);
      return Optional.of(content.array());
    } catch (NoSuchFileException e) {
      return Optional.empty();
    }
  }

  /**
   * Damages a file or a folder, durably.
   *
   * @param now all files of the node
   * @param earlier copies of all files; the first one that has this path is taken
   * @return false if that is impossible, as for a bit of an empty file
   */
  boolean apply(
      Disk disk,
      Path target,
      Map<Path, byte[]> now,
      List<? extends Map<Path, byte[]>> earlier,
      RandomGenerator random)
      throws IOException {
    List<Path> files = now.keySet().stream().filter(each -> each.startsWith(target)).toList();
    List<Path> filled =
        files.stream().filter(each -> requireNonNull(now.get(each)).length > 0).toList();
    if (filled.isEmpty() && this != MISSING) {
      return false;
    }
    boolean isFolder = disk.isDirectory(target);
    switch (this) {
      case MISSING -> remove(disk, target);
      case EMPTY -> {
        if (isFolder) {
          DirectoryCopy.clear(disk, target);
        } else {
          write(disk, target, new byte[0]);
        }
      }
      case SHORTER -> {
        if (isFolder) {
          for (Path file : files.subList(0, random.nextInt(1, Math.max(2, files.size())))) {
            remove(disk, file);
          }
        } else {
          byte[] content = requireNonNull(now.get(target));
          write(disk, target, Arrays.copyOf(content, random.nextInt(usedBytes(content))));
        }
      }
      case ONE_BIT_OFF -> {
        Path file = filled.get(random.nextInt(filled.size()));
        write(disk, file, flipped(file, requireNonNull(now.get(file)), random));
      }
      case OLDER_COPY -> {
        return putBack(disk, target, now, earlier);
      }
    }
    return true;
  }

  /** A journal's file is mostly zeros. */
  private static int usedBytes(byte[] content) {
    int end = content.length;
    while (end > 1 && content[end - 1] == 0) {
      end--;
    }
    return end;
  }

  /** In a segment, every other bit is one of those of a batch that its checksum leaves out. */
  private static byte[] flipped(Path file, byte[] content, RandomGenerator random) {
    int position = random.nextInt(usedBytes(content));
    if (file.toString().matches(".*/t-0/.*\\.log") && random.nextBoolean()) {
      List<Integer> batches = new ArrayList<>();
      for (int at = 0; at < content.length; at += 12 + ByteBuffer.wrap(content).getInt(at + 8)) {
        batches.add(at);
      }
      position = batches.get(random.nextInt(batches.size())) + random.nextInt(17);
    }
    byte[] changed = content.clone();
    changed[position] ^= (byte) (1 << random.nextInt(8));
    return changed;
  }

  private static boolean putBack(
      Disk disk, Path target, Map<Path, byte[]> now, List<? extends Map<Path, byte[]>> earlier)
      throws IOException {
    Optional<? extends Map<Path, byte[]>> copy =
        earlier.stream()
            .filter(files ->
                files.entrySet().stream()
                    .filter(file -> file.getKey().startsWith(target))
                    .anyMatch(file -> !Arrays.equals(file.getValue(), now.get(file.getKey()))))
            .findFirst();
    if (copy.isPresent()) {
      remove(disk, target);
      for (Map.Entry<Path, byte[]> file : copy.get().entrySet()) {
        if (file.getKey().startsWith(target)) {
          write(disk, file.getKey(), file.getValue());
        }
      }
    }
    return copy.isPresent();
  }

  private static void remove(Disk disk, Path path) throws IOException {
    if (disk.isDirectory(path)) {
      DirectoryCopy.clear(disk, path);
    }
    disk.delete(path);
    disk.fsyncDirectory(path.resolveSibling(""));
  }

  private static void write(Disk disk, Path path, byte[] content) throws IOException {
    disk.createDirectories(path.resolveSibling(""));
    disk.delete(path);
    try (DiskFile file = disk.openForAppend(path)) {
      file.append(ByteBuffer.wrap(content));
      file.fsync();
    }
    disk.fsyncDirectory(path.resolveSibling(""));
  }
}
