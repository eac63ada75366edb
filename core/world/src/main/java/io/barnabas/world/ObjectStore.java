package io.barnabas.world;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * A store of named objects outside the node, such as an S3 bucket. An object appears completely or
 * not at all. Keys consist of letters, digits and {@code -_./}. Thread-safe.
 *
 * <p>All calls block, so they are for platform threads. A write or deletion that has failed may
 * still take effect, even later. Reading a missing object throws {@link
 * java.nio.file.NoSuchFileException}.
 */
public interface ObjectStore extends AutoCloseable {
  /** Stores the regions, one after the other, durably as one object. */
  void put(String key, List<FileRegion> content) throws IOException;

  /**
   * Stores the remaining bytes of a buffer durably as one object, without changing the buffer's
   * position.
   */
  default void put(String key, ByteBuffer content) throws IOException {
    put(key, List.of(new FileRegion(new MemoryFile(content), 0, content.remaining())));
  }

  /** Reads a whole object into the heap. Fails if it is longer than the limit. */
  ByteBuffer get(String key, int maxBytes) throws IOException;

  /**
   * Fills the buffers with an object's bytes from a position on. Fails if the object ends first.
   */
  void read(String key, long position, ByteBuffer... targets) throws IOException;

  /** Deletes an object, if it exists. */
  void delete(String key) throws IOException;

  /**
   * One page of the keys that begin with a prefix, sorted. Only an empty page ends the list.
   *
   * @param after only greater keys are returned; empty for the first page
   */
  List<String> list(String prefix, String after) throws IOException;

  /**
   * Closes the client, so that calls which are waiting for a response fail. A {@link #read} may
   * still wait until its timeout.
   */
  @Override
  void close();
}
