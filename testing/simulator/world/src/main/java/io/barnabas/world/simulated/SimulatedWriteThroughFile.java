package io.barnabas.world.simulated;

import io.barnabas.world.WriteThroughFile;
import io.barnabas.world.simulated.filesystem.FileNode;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.file.Path;

/** An open file of fixed length. Refuses the direct writes that a real disk refuses. */
final class SimulatedWriteThroughFile implements WriteThroughFile {
  private final SimulatedDisk disk;
  private final FileNode node;
  private final Path path;
  private boolean closed;

  SimulatedWriteThroughFile(SimulatedDisk disk, FileNode node, Path path) {
    this.disk = disk;
    this.node = node;
    this.path = path;
    disk.opened();
  }

  @Override
  public void write(ByteBuffer source, long position) throws IOException {
    if (closed) {
      throw new ClosedChannelException();
    }
    int from = Math.toIntExact(position);
    byte[] bytes = new byte[source.remaining()];
    if (from % BLOCK_BYTES != 0
        || source.position() % BLOCK_BYTES != 0
        || bytes.length % BLOCK_BYTES != 0
        || source.alignmentOffset(0, BLOCK_BYTES) != 0
        || from + bytes.length > node.content().size()) {
      throw new IllegalArgumentException(
          "%s: %s bytes at %s are not whole blocks of it".formatted(path, bytes.length, position));
    }
    source.get(bytes);
    if (!node.beginChange()) {
      throw new IllegalStateException("two threads change the file at once: " + path);
    }
    try {
      disk.change(
          DiskOperation.WRITE_THROUGH,
          path,
          () -> node.writeThrough(from, bytes, disk.nowMillis()),
          () -> node.writeTorn(from, bytes, disk.random()));
    } finally {
      node.endChange();
    }
  }

  @Override
  public void close() {
    if (!closed) {
      closed = true;
      disk.closed();
    }
  }
}
