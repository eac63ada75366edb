package io.barnabas.log.disk;

import io.barnabas.world.Disk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Optional;
import java.util.zip.CRC32C;

/** Encodes and reads small binary files that end with the CRC-32C of their content. */
public final class ChecksummedFile {
  private ChecksummedFile() {}

  public static ByteBuffer allocate(int contentBytes) {
    return ByteBuffer.allocate(contentBytes + Integer.BYTES);
  }

  /**
   * Appends the checksum of the buffer's content, and flips the buffer so that it can be written.
   */
  public static ByteBuffer appendChecksum(ByteBuffer file) {
    return file.putInt(crc(file, file.position())).flip();
  }

  /** Returns a file's content without its checksum, or empty if the file is missing or corrupt. */
  public static Optional<ByteBuffer> read(Disk disk, Path path) throws IOException {
    if (!disk.exists(path)) {
      return Optional.empty();
    }
    ByteBuffer file = Disk.read(disk, path);
    int bytes = file.remaining() - Integer.BYTES;
    return bytes >= 0 && file.getInt(bytes) == crc(file, bytes)
        ? Optional.of(file.limit(bytes))
        : Optional.empty();
  }

  private static int crc(ByteBuffer file, int bytes) {
    CRC32C crc = new CRC32C();
    crc.update(file.slice(0, bytes));
    return (int) crc.getValue();
  }
}
