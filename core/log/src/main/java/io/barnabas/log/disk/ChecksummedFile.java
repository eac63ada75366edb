package io.barnabas.log.disk;

import io.barnabas.world.Disk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Optional;
import java.util.zip.CRC32C;

/** A small binary file that ends with the CRC-32C of its content. */
public final class ChecksummedFile {
  private ChecksummedFile() {}

  public static ByteBuffer allocate(int contentBytes) {
    return ByteBuffer.allocate(contentBytes + Integer.BYTES);
  }

  /** Adds the checksum behind the content, and flips the buffer. */
  public static ByteBuffer complete(ByteBuffer file) {
    return file.putInt(crc(file, file.position())).flip();
  }

  /** The content of a file; empty if the file is missing or corrupt. */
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
