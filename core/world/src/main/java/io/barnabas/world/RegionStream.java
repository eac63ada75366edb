package io.barnabas.world;

import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.List;

/** An input stream that reads several file regions one after the other. Not thread-safe. */
public final class RegionStream extends InputStream {
  private final List<FileRegion> regions;
  private int index;
  private int doneBytes;

  public RegionStream(List<FileRegion> regions) {
    this.regions = regions.stream().filter(region -> region.length() > 0).toList();
  }

  @Override
  public int read() throws IOException {
    byte[] one = new byte[1];
    return read(one, 0, 1) < 0 ? -1 : Byte.toUnsignedInt(one[0]);
  }

  @Override
  public int read(byte[] target, int offset, int length) throws IOException {
    if (index == regions.size()) {
      return length == 0 ? 0 : -1;
    }
    FileRegion region = regions.get(index);
    int count = Math.min(length, region.length() - doneBytes);
    long position = region.position() + doneBytes;
    if (region.file().read(ByteBuffer.wrap(target, offset, count), position) < count) {
      throw new EOFException("the file ends before position " + (position + count));
    }
    doneBytes += count;
    if (doneBytes == region.length()) {
      index++;
      doneBytes = 0;
    }
    return count;
  }
}
