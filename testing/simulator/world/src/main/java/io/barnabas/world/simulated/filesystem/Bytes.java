package io.barnabas.world.simulated.filesystem;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.TreeMap;

/** Bytes that grow and are truncated at the end. */
public final class Bytes {
  /** The masks of the flipped bits, by position. A later write at a position removes its entry. */
  private final TreeMap<Integer, Integer> flips = new TreeMap<>();

  private byte[] array;
  private int size;

  Bytes() {
    this(new byte[0]);
  }

  Bytes(byte[] content) {
    this.array = content;
    this.size = content.length;
  }

  public int size() {
    return size;
  }

  /** Writes at a position, with zeros in the gap if it is past the end. */
  void write(int position, byte[] source, int count) {
    int end = position + count;
    if (end > array.length) {
      array = Arrays.copyOf(array, Math.max(end, 2 * array.length));
    }
    System.arraycopy(source, 0, array, position, count);
    size = Math.max(size, end);
    forgetFlips(position, end);
  }

  void truncate(int newSize) {
    if (newSize < size) {
      Arrays.fill(array, newSize, size, (byte) 0);
      forgetFlips(newSize, size);
      size = newSize;
    }
  }

  private void forgetFlips(int from, int to) {
    if (!flips.isEmpty()) {
      flips.subMap(from, to).clear();
    }
  }

  /** Reads up to the space in the buffer; 0 at or past the end. */
  public int read(ByteBuffer target, long position) {
    if (position >= size) {
      return 0;
    }
    int count = Math.min(target.remaining(), size - (int) position);
    target.put(array, (int) position, count);
    return count;
  }

  void flip(int position, int mask) {
    if (position < size) {
      array[position] ^= (byte) mask;
      flips.merge(position, mask, (earlier, later) -> earlier ^ later);
    }
  }

  /** A range without the flipped bits. The result is shorter if the bytes end within the range. */
  public byte[] asWritten(int from, int to) {
    int end = Math.clamp(size, from, to);
    byte[] range = from < end ? Arrays.copyOfRange(array, from, end) : new byte[0];
    flips.subMap(from, end).forEach((position, mask) -> range[position - from] ^= mask.byteValue());
    return range;
  }

  Bytes duplicate() {
    Bytes duplicate = new Bytes(copy());
    duplicate.flips.putAll(flips);
    return duplicate;
  }

  public byte[] copy() {
    return Arrays.copyOf(array, size);
  }
}
