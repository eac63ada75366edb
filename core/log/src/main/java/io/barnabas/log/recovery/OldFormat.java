package io.barnabas.log.recovery;

import io.barnabas.log.batch.BatchFormat;
import io.barnabas.world.DiskFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.zip.CRC32;
import org.apache.kafka.common.record.internal.LegacyRecord;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.record.internal.Records;

/**
 * Recognizes the record formats v0 and v1, which Kafka wrote before 0.11, and later if it was
 * configured to.
 */
public final class OldFormat {
  /** The text that follows a file's name in a message about records in the formats v0 or v1. */
  public static final String PROBLEM = "has records in Kafka's format v0 or v1";

  private static final int CHUNK_BYTES = 64 << 10;

  private OldFormat() {}

  /**
   * Returns whether a complete message of format v0 or v1 begins at a file position, and matches
   * its checksum.
   */
  public static boolean isAt(DiskFile file, long position) throws IOException {
    ByteBuffer header = ByteBuffer.allocate(BatchFormat.MAGIC + 1);
    file.read(header, position);
    int size = header.getInt(Records.SIZE_OFFSET);
    long end = position + Records.LOG_OVERHEAD + size;
    byte magic = header.get(BatchFormat.MAGIC);
    if (header.hasRemaining()
        || (magic != RecordBatch.MAGIC_VALUE_V0 && magic != RecordBatch.MAGIC_VALUE_V1)
        || size < LegacyRecord.RECORD_OVERHEAD_V0
        || end > file.size()) {
      return false;
    }
    CRC32 crc = new CRC32();
    ByteBuffer chunk = ByteBuffer.allocate(Math.min(size, CHUNK_BYTES));
    for (long at = position + BatchFormat.MAGIC; at < end; at += CHUNK_BYTES) {
      file.read(chunk.clear().limit((int) Math.min(CHUNK_BYTES, end - at)), at);
      crc.update(chunk.flip());
    }
    return (int) crc.getValue() == header.getInt(Records.LOG_OVERHEAD);
  }
}
