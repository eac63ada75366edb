package io.barnabas.log;

import java.io.Serial;

/**
 * A partition's log was in a data directory that the node no longer has, and no other directory has
 * it.
 */
public final class GoneDirectoryException extends OfflineDirectoryException {
  @Serial private static final long serialVersionUID = 1;

  GoneDirectoryException(String message) {
    super(message);
  }
}
