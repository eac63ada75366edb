package io.barnabas.log.batch;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.Optional;
import org.apache.kafka.common.InvalidRecordException;
import org.apache.kafka.common.errors.RecordTooLargeException;
import org.jspecify.annotations.Nullable;

/**
 * Parses a batch's records one after the other, without keeping them in memory. Not thread-safe.
 */
abstract class RecordWalker implements RecordCheck.Bytes {
  private static final int BITS_AFTER_HEAD = Byte.SIZE * (Long.BYTES - RecordCheck.HEAD_BYTES);

  private @Nullable RecordCheck check;
  private long consumed;
  private long keyHead;
  private long valueHead;
  private long timestampDelta;
  private int offsetDelta;

  /** Reads the next byte, or throws an {@code InvalidRecordException} if the batch has ended. */
  protected abstract int nextByte() throws IOException;

  protected abstract void skipBytes(int count) throws IOException;

  abstract boolean atEnd() throws IOException;

  /**
   * Returns whether the next eight bytes are already buffered, so that {@link #peek} can read them.
   */
  protected abstract boolean canPeek();

  /** Returns the next eight bytes as a big-endian number, without consuming them. */
  protected abstract long peek();

  /** Sets a check that receives the headers, keys and values of all following records. */
  void setRecordCheck(RecordCheck reader) {
    check = reader;
  }

  @Override
  public int next() throws IOException {
    return readByte();
  }

  @Override
  public long nextLong() throws IOException {
    if (!canPeek()) {
      return readBigEndian(Long.BYTES);
    }
    long number = peek();
    skipTo(consumed + Long.BYTES);
    return number;
  }

  boolean hasKey() {
    return keyHead != RecordCheck.NULL;
  }

  /**
   * Returns why the record check refuses the last record that was read. Empty if it accepts the
   * record, or if no check is set.
   */
  Optional<String> recordCheckError() {
    return check == null ? Optional.empty() : check.endRecord(keyHead, valueHead);
  }

  long timestampDelta() {
    return timestampDelta;
  }

  int offsetDelta() {
    return offsetDelta;
  }

  /** Parses the next record, and throws if it is malformed. */
  void advance() throws IOException {
    int length = varint();
    if (length < 0) {
      throw malformed("its length is " + length);
    }
    long end = consumed + length;
    readByte();
    timestampDelta = varlong();
    offsetDelta = varint();
    keyHead = skipField(end);
    valueHead = skipField(end);
    int headers = varint();
    if (headers < 0 || headers > end - consumed) {
      throw malformed("it has " + headers + " headers");
    }
    for (int i = 0; i < headers; i++) {
      skipHeaderField(true, end);
      skipHeaderField(false, end);
    }
    if (consumed != end) {
      throw malformed("its length field is wrong");
    }
  }

  /**
   * Skips a key or a value, and returns its head as {@code RecordCheck} defines it. If no check is
   * set, the result only shows whether the field is null.
   */
  private long skipField(long end) throws IOException {
    int length = length(-1, end);
    if (length < 0) {
      return RecordCheck.NULL;
    }
    long fieldEnd = consumed + length;
    long head =
        check == null || length < RecordCheck.HEAD_BYTES ? RecordCheck.SHORT : readFieldHead();
    skipTo(fieldEnd);
    return head;
  }

  private long readFieldHead() throws IOException {
    return canPeek() ? peek() >>> BITS_AFTER_HEAD : readBigEndian(RecordCheck.HEAD_BYTES);
  }

  private long readBigEndian(int bytes) throws IOException {
    long number = 0;
    for (int i = 0; i < bytes; i++) {
      number = (number << Byte.SIZE) | (readByte() & 0xff);
    }
    return number;
  }

  private void skipHeaderField(boolean isName, long end) throws IOException {
    int length = length(isName ? 0 : -1, end);
    long fieldEnd = consumed + length;
    if (check != null && isName) {
      check.headerName(length, this);
    } else if (check != null) {
      check.headerValue(length, this);
    }
    skipTo(fieldEnd);
  }

  private int length(int least, long end) throws IOException {
    int length = varint();
    if (length > end - consumed || length < least) {
      throw malformed("a field's length is " + length);
    }
    return length;
  }

  private void skipTo(long fieldEnd) throws IOException {
    if (fieldEnd > consumed) {
      skipBytes((int) (fieldEnd - consumed));
      consumed = fieldEnd;
    }
  }

  private int readByte() throws IOException {
    consumed++;
    return nextByte();
  }

  private int varint() throws IOException {
    long value = varlong(35);
    return (int) (value >>> 1) ^ -(int) (value & 1);
  }

  private long varlong() throws IOException {
    long value = varlong(70);
    return (value >>> 1) ^ -(value & 1);
  }

  /**
   * Reads an unsigned variable-length number. The loop deliberately ends on the data and not on a
   * counter: the JIT compiler would unroll a counted loop ten times at each call, and spend more
   * time on this class than on any other.
   */
  private long varlong(int maxShift) throws IOException {
    long value = 0;
    int shift = 0;
    int b;
    do {
      if (shift >= maxShift) {
        throw malformed("a number is too long");
      }
      b = readByte();
      value |= (b & 0x7fL) << shift;
      shift += 7;
    } while ((b & 0x80) != 0);
    return maxShift == 35 ? value & 0xffff_ffffL : value;
  }

  static InvalidRecordException malformed(String why) {
    return new InvalidRecordException("Found an invalid record: " + why);
  }

  static final class OfBuffer extends RecordWalker {
    private final ByteBuffer buffer;
    private final int end;
    private int at;

    OfBuffer(ByteBuffer buffer, int start, int end) {
      this.buffer = buffer;
      this.end = end;
      at = start;
    }

    @Override
    protected int nextByte() {
      if (at >= end) {
        throw malformed("the batch ends in it");
      }
      return buffer.get(at++);
    }

    @Override
    protected void skipBytes(int count) {
      if (count > end - at) {
        throw malformed("the batch ends in it");
      }
      at += count;
    }

    @Override
    protected boolean canPeek() {
      return end - at >= Long.BYTES;
    }

    @Override
    protected long peek() {
      return buffer.getLong(at);
    }

    @Override
    boolean atEnd() {
      return at == end;
    }
  }

  /**
   * Parses the records of a compressed batch, which it decompresses in chunks up to a size limit.
   */
  static final class OfStream extends RecordWalker {
    private final InputStream stream;
    private final ByteBuffer chunk;
    private final int maxBytes;
    private long total;
    private int at;
    private int limit;

    /** Creates a walker that decompresses into the chunk, which must be a heap buffer. */
    OfStream(InputStream stream, ByteBuffer chunk, int maxBytes) {
      this.chunk = chunk;
      this.stream = stream;
      this.maxBytes = maxBytes;
    }

    private boolean fill() throws IOException {
      at = 0;
      limit = Math.max(0, stream.read(chunk.array(), chunk.arrayOffset(), chunk.capacity()));
      total += limit;
      if (total > maxBytes) {
        throw new RecordTooLargeException(
            "A batch decompresses to more than " + maxBytes + " bytes, which is the limit");
      }
      return limit > 0;
    }

    @Override
    protected int nextByte() throws IOException {
      if (at == limit && !fill()) {
        throw malformed("the batch ends in it");
      }
      return chunk.get(at++);
    }

    @Override
    protected void skipBytes(int count) throws IOException {
      int left = count;
      while (left > 0) {
        if (at == limit && !fill()) {
          throw malformed("the batch ends in it");
        }
        int step = Math.min(left, limit - at);
        at += step;
        left -= step;
      }
    }

    @Override
    protected boolean canPeek() {
      return limit - at >= Long.BYTES;
    }

    @Override
    protected long peek() {
      return chunk.getLong(at);
    }

    @Override
    boolean atEnd() throws IOException {
      return at == limit && !fill();
    }
  }
}
