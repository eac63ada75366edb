package io.barnabas.world.simulated;

import io.barnabas.world.DiskFile;
import io.barnabas.world.simulated.filesystem.FileNode;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.NonWritableChannelException;
import java.nio.file.Path;
import java.util.Arrays;

/** An open file. It keeps its content when its name is changed or removed. */
final class SimulatedFile implements DiskFile {
  private final SimulatedDisk disk;
  private final FileNode node;
  private final Path path;
  private final boolean writable;
  private boolean closed;

  SimulatedFile(SimulatedDisk disk, FileNode node, Path path, boolean writable) {
    this.disk = disk;
    this.node = node;
    this.path = path;
    this.writable = writable;
    disk.opened();
  }

  @Override
  public long size() throws IOException {
    checkOpen();
    disk.enter();
    return node.content().size();
  }

  @Override
  public int read(ByteBuffer target, long position) throws IOException {
    checkOpen();
    disk.beginRead(path);
    if (position >= node.content().size()) {
      return -1;
    }
    return node.content().read(target, position);
  }

  /** False for some positions, so that tests also run the code for data that is not in memory. */
  @Override
  public boolean isInMemory(long position, long count) throws IOException {
    checkOpen();
    disk.recordPageCacheCheck(position, count);
    return position % 3 != 0;
  }

  @Override
  public void append(ByteBuffer... sources) throws IOException {
    checkWritable();
    beginChange();
    try {
      disk.change(DiskOperation.APPEND, path, () -> appendAll(drain(sources)));
    } finally {
      node.endChange();
    }
  }

  private static byte[] drain(ByteBuffer... sources) {
    byte[] bytes = new byte[Arrays.stream(sources).mapToInt(ByteBuffer::remaining).sum()];
    int position = 0;
    for (ByteBuffer source : sources) {
      int count = source.remaining();
      source.get(bytes, position, count);
      position += count;
    }
    return bytes;
  }

  private void appendAll(byte[] bytes) throws IOException {
    disk.trace("bytes", Arrays.hashCode(bytes));
    int room = disk.reserve(node, bytes.length);
    if (bytes.length > 0) {
      // A full disk takes the bytes that still fit and then refuses, as a real disk may.
      node.append(Arrays.copyOf(bytes, room), disk.nowMillis());
    }
    if (room < bytes.length) {
      throw DiskFaults.noSpace();
    }
  }

  @Override
  public void overwrite(ByteBuffer source, long position) throws IOException {
    checkWritable();
    if (position > node.content().size()) {
      throw new IllegalArgumentException("past the end: " + position);
    }
    beginChange();
    try {
      disk.change(
          DiskOperation.APPEND, path, () -> overwrite(Math.toIntExact(position), drain(source)));
    } finally {
      node.endChange();
    }
  }

  private void overwrite(int position, byte[] bytes) throws IOException {
    disk.checkSpaceForCopy(bytes.length);
    int more = Math.max(0, position + bytes.length - node.content().size());
    if (disk.reserve(node, more) < more) {
      throw DiskFaults.noSpace();
    }
    node.overwrite(position, bytes, disk.nowMillis());
  }

  @Override
  public void truncate(long size) throws IOException {
    checkWritable();
    if (size < 0) {
      throw new IllegalArgumentException("negative size: " + size);
    }
    beginChange();
    try {
      disk.change(DiskOperation.TRUNCATE, path, () -> cut(size));
    } finally {
      node.endChange();
    }
  }

  private void cut(long size) {
    int before = node.content().size();
    if (size < before) {
      node.truncate((int) size, disk.nowMillis());
      disk.release(node, before - (int) size);
    }
  }

  @Override
  public void rewrite(long from) throws IOException {
    checkWritable();
    disk.checkSpaceForCopy(node.content().size() - from);
    beginChange();
    try {
      disk.change(
          DiskOperation.APPEND, path, () -> node.rewrite(Math.toIntExact(from), disk.nowMillis()));
    } finally {
      node.endChange();
    }
  }

  @Override
  public void fsync() throws IOException {
    checkOpen();
    long changes = node.changes();
    try {
      disk.change(DiskOperation.FSYNC, path, () -> node.fsync(changes));
    } catch (IOException e) {
      node.forgetUnflushed();
      throw e;
    }
  }

  @Override
  public void close() {
    if (!closed) {
      closed = true;
      disk.closed();
    }
  }

  private void beginChange() {
    if (!node.beginChange()) {
      throw new IllegalStateException("two threads change the file at once: " + path);
    }
  }

  private void checkOpen() throws ClosedChannelException {
    if (closed) {
      throw new ClosedChannelException();
    }
  }

  private void checkWritable() throws ClosedChannelException {
    checkOpen();
    if (!writable) {
      throw new NonWritableChannelException();
    }
  }
}
