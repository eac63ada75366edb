package io.barnabas.quorum;

import io.barnabas.world.Disk;
import io.barnabas.world.DiskFile;
import io.barnabas.world.DiskFile.DiskFullException;
import io.barnabas.world.TooManyFilesException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.zip.CRC32C;

/**
 * Reads and writes a standalone node's metadata snapshot. The layout is: magic, CRC-32C of the
 * state, index of the last included entry, and the state. The file gets its final name only after
 * it is complete and fsynced, so an invalid one is corrupt and not torn.
 */
final class SnapshotFile {
  private static final int HEADER_BYTES = 16;
  private static final int MAGIC = 0x42515331;

  private SnapshotFile() {}

  /**
   * Writes a snapshot; when this returns, it survives a power loss.
   *
   * @throws NotAppendedException if there was no space, and nothing changed
   */
  static void write(Disk disk, Path directory, long index, byte[] state) throws IOException {
    Path target = directory.resolve(QuorumFileNames.snapshotFileName(index));
    Path temporary =
        directory.resolve(QuorumFileNames.snapshotFileName(index) + QuorumFileNames.TEMPORARY);
    disk.delete(temporary);
    ByteBuffer header = ByteBuffer.allocate(HEADER_BYTES);
    header.putInt(MAGIC).putInt(checksum(ByteBuffer.wrap(state))).putLong(index).flip();
    try (DiskFile file = disk.openForAppend(temporary)) {
      append(file, header, ByteBuffer.wrap(state));
      file.fsync();
    } catch (NotAppendedException e) {
      disk.delete(temporary);
      throw e;
    } catch (TooManyFilesException e) {
      throw new NotAppendedException(String.valueOf(e.getMessage()), e);
    }
    disk.rename(temporary, target);
    disk.fsyncDirectory(directory);
  }

  private static void append(DiskFile file, ByteBuffer... content) throws IOException {
    try {
      file.append(content);
    } catch (DiskFullException e) {
      throw new NotAppendedException("The snapshot could not be written: " + e.getMessage(), e);
    }
  }

  /**
   * Reads a snapshot file and returns the state in it.
   *
   * @throws IOException if its checksum or its index is wrong
   */
  static byte[] read(Disk disk, Path path, long index) throws IOException {
    ByteBuffer content = Disk.read(disk, path);
    if (content.remaining() < HEADER_BYTES
        || content.getInt() != MAGIC
        || content.getInt() != checksum(content.slice(HEADER_BYTES, content.limit() - HEADER_BYTES))
        || content.getLong() != index) {
      throw new IOException("The snapshot " + path + " is corrupt; restore it from a backup");
    }
    byte[] state = new byte[content.remaining()];
    content.get(state);
    return state;
  }

  private static int checksum(ByteBuffer state) {
    CRC32C crc = new CRC32C();
    crc.update(state);
    return (int) crc.getValue();
  }
}
