package io.barnabas.console.metrics;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.barnabas.world.Disk;
import io.barnabas.world.DiskFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.OptionalLong;

/**
 * Reads statistics about this process from Linux's {@code /proc}. On other systems the results are
 * empty.
 */
public final class ProcessFiles {
  private static final Path IO = Path.of("/proc/self/io");
  private static final Path STATUS = Path.of("/proc/self/status");
  private static final int MAX_BYTES = 8 * 1024;
  private static final int KIB = 1024;

  private final Disk disk;

  public ProcessFiles(Disk disk) {
    this.disk = disk;
  }

  /** The bytes that the process has caused to be read from disks. */
  public OptionalLong diskReadBytes() {
    return find(IO, "read_bytes:");
  }

  /** The bytes that the process has caused to be written to disks. */
  public OptionalLong diskWriteBytes() {
    return find(IO, "write_bytes:");
  }

  /** The memory of the process that is not swapped out. */
  OptionalLong residentBytes() {
    OptionalLong kib = find(STATUS, "VmRSS:");
    return kib.isPresent() ? OptionalLong.of(kib.getAsLong() * KIB) : kib;
  }

  /**
   * Whether the process is in the process group of another, as a command of a script is. A shell
   * gives a command that is typed at its prompt a group of its own.
   */
  public boolean isInAnotherProcessGroup() {
    OptionalLong group = find(STATUS, "NSpgid:");
    return group.isPresent() && !group.equals(find(STATUS, "NSpid:"));
  }

  /**
   * Returns the number that follows the given key at the start of a line in the file, or empty if
   * there is none.
   */
  private OptionalLong find(Path path, String word) {
    return read(path)
        .lines()
        .filter(line -> line.startsWith(word))
        .map(line -> line.substring(word.length()).strip().split("\\s", 2)[0])
        .mapToLong(Long::parseLong)
        .findFirst();
  }

  private String read(Path path) {
    ByteBuffer bytes = ByteBuffer.allocate(MAX_BYTES);
    try (DiskFile file = disk.openForRead(path)) {
      int read = 0;
      while (read >= 0 && bytes.hasRemaining()) {
        read = file.read(bytes, bytes.position());
      }
    } catch (IOException e) {
      // This system has no such file.
      return "";
    }
    return new String(bytes.array(), 0, bytes.position(), ISO_8859_1);
  }
}
