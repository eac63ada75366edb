package io.barnabas.tiering.format;

import io.barnabas.log.batch.BatchCursor;
import io.barnabas.world.FileRegion;
import io.barnabas.world.RegionStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.CRC32C;

/**
 * Consecutive whole batches of a remote segment, which are downloaded and checked together.
 *
 * @param position in the segment's object
 * @param lastOffset of the last batch
 * @param checksum the CRC-32C of all bytes. A batch's own does not cover its offset and epoch.
 */
public record Chunk(
    long position, int sizeBytes, long lastOffset, long maxTimestampMs, int checksum) {
  /** The maximum size of a chunk, unless it consists of a single larger batch. */
  public static final int MAX_BYTES = 4 << 20;

  private static final int READ_BYTES = 256 << 10;

  /** Divides batches into chunks. The log has verified their checksums. */
  static List<Chunk> divide(List<FileRegion> batches) throws IOException {
    List<Chunk> chunks = new ArrayList<>();
    long position = 0;
    long nextOffset = 0;
    for (FileRegion region : batches) {
      for (int done = 0; done < region.length(); done += chunks.getLast().sizeBytes) {
        FileRegion rest =
            new FileRegion(region.file(), region.position() + done, region.length() - done);
        Chunk chunk = first(rest, position, nextOffset);
        chunks.add(chunk);
        position += chunk.sizeBytes;
        nextOffset = chunk.lastOffset + 1;
      }
    }
    return chunks;
  }

  private static Chunk first(FileRegion batches, long position, long minOffset) throws IOException {
    int start = Math.toIntExact(batches.position());
    BatchCursor batch = new BatchCursor(batches.file(), start, start + batches.length());
    int size = 0;
    long nextOffset = minOffset;
    long maxTimestampMs = -1;
    while (batch.advance()
        && (size == 0 || batch.size() <= MAX_BYTES - size)
        && batch.isHeaderPlausible(nextOffset)) {
      size += batch.size();
      nextOffset = batch.lastOffset() + 1;
      maxTimestampMs = Math.max(maxTimestampMs, batch.maxTimestamp());
    }
    if (size == 0) {
      throw new IOException("the local segment is corrupt at position " + start);
    }
    int checksum = checksum(new FileRegion(batches.file(), start, size));
    return new Chunk(position, size, nextOffset - 1, maxTimestampMs, checksum);
  }

  private static int checksum(FileRegion region) throws IOException {
    CRC32C crc = new CRC32C();
    InputStream bytes = new RegionStream(List.of(region));
    byte[] part = new byte[Math.min(READ_BYTES, region.length())];
    for (int count = bytes.read(part); count >= 0; count = bytes.read(part)) {
      crc.update(part, 0, count);
    }
    return (int) crc.getValue();
  }
}
