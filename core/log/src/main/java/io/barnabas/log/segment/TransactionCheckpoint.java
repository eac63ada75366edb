package io.barnabas.log.segment;

import io.barnabas.log.disk.ChecksummedFile;
import io.barnabas.log.segment.TransactionIndex.Checksum;
import io.barnabas.world.Disk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * The checksums of a log's transaction indexes. Without them, a missing or outdated index file
 * would look like that of a segment with fewer aborted transactions.
 *
 * @param belowOffset the offset below which the indexes have an entry for every abort marker
 * @param checksums the checksums of the indexes that have entries, by segment base offset
 */
public record TransactionCheckpoint(long belowOffset, Map<Long, Checksum> checksums) {
  public static final String FILE = "transaction-index-checkpoint";
  private static final TransactionCheckpoint NONE = new TransactionCheckpoint(0, Map.of());
  private static final int ENTRY_BYTES = 16;

  /**
   * Reads the transaction checkpoint of a log's folder. A missing or corrupt file gives a
   * checkpoint that covers no offsets.
   */
  public static TransactionCheckpoint read(Disk disk, Path folder) throws IOException {
    Optional<ByteBuffer> content = ChecksummedFile.read(disk, folder.resolve(FILE));
    if (content.isEmpty() || content.get().remaining() % ENTRY_BYTES != Long.BYTES) {
      return NONE;
    }
    ByteBuffer file = content.get();
    long belowOffset = file.getLong();
    Map<Long, Checksum> checksums = new HashMap<>();
    while (file.hasRemaining()) {
      checksums.put(file.getLong(), new Checksum(file.getInt(), file.getInt()));
    }
    return new TransactionCheckpoint(belowOffset, checksums);
  }

  public Checksum checksumOf(Segment segment) {
    return checksums.getOrDefault(segment.baseOffset, Checksum.NONE);
  }

  public ByteBuffer encode() {
    ByteBuffer file = ChecksummedFile.allocate(Long.BYTES + ENTRY_BYTES * checksums.size());
    file.putLong(belowOffset);
    checksums.forEach((base, sum) -> file.putLong(base).putInt(sum.entries()).putInt(sum.crc()));
    return ChecksummedFile.appendChecksum(file);
  }
}
