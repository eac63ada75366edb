package io.barnabas.quorum;

import java.io.IOException;

/** The snapshot and the entries that a node has on disk while no quorum runs there. */
@FunctionalInterface
public interface StoredEntries {
  /**
   * Passes the stored snapshot and all entries to the listener, in order. No leadership is
   * reported.
   *
   * @throws IOException if they cannot be read; the message is for the operator
   */
  void replay(CommitListener listener) throws IOException;
}
