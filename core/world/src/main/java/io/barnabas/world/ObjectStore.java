package io.barnabas.world;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * Named objects outside the node, as in an S3 bucket. An object appears whole or not at all. Keys
 * consist of letters, digits and {@code -_./}. Thread-safe.
 *
 * <p>All calls block, and are for platform threads. A write or deletion that has failed may still
 * take effect, also later. Reading a missing object throws {@link
 * java.nio.file.NoSuchFileException}.
 */
public interface ObjectStore extends AutoCloseable {
  /** Stores the regions, one after the other, durably as one object. */
  void put(String key, List<FileRegion> content) throws IOException;

  /** Stores the remaining bytes of a buffer, whose position stays. */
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

  /** Makes the calls fail that wait for a response. A {@link #read} may wait for its timeout. */
  @Override
  void close();
}
