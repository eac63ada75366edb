package io.barnabas.world;

import java.io.Closeable;
import java.io.IOException;

/**
 * A directory that holds its file descriptor until it is closed. Its fsyncs therefore succeed even
 * if the process reaches its limit of open files meanwhile.
 */
public interface OpenDirectory extends Closeable {
  /** Does the same as {@link Disk#fsyncDirectory}. */
  void fsync() throws IOException;
}
