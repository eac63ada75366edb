package io.barnabas.api;

import java.util.ArrayDeque;
import java.util.Deque;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The running parts of a node, to be stopped in the opposite order of their start. Not thread-safe.
 */
public final class Lifecycle {
  private static final Logger LOG = LoggerFactory.getLogger(Lifecycle.class);

  private record Started(String what, AutoCloseable part) {}

  private final Deque<Started> started = new ArrayDeque<>();

  /**
   * Registers a part that has been started, so that {@link #stopAll} closes it, and returns the
   * part.
   */
  public <P extends AutoCloseable> P add(String what, P part) {
    started.push(new Started(what, part));
    return part;
  }

  /** Stops all parts. A part that fails to stop does not keep the others running. */
  public void stopAll() {
    while (!started.isEmpty()) {
      Started last = started.pop();
      try {
        last.part().close();
      } catch (Exception e) {
        LOG.error("{} did not stop cleanly", last.what(), e);
      }
    }
  }
}
