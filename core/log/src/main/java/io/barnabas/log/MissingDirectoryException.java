package io.barnabas.log;

import java.io.Serial;

/**
 * A partition's log was in a data directory that the node no longer has, and no other directory has
 * it.
 */
public final class MissingDirectoryException extends OfflineDirectoryException {
  @Serial private static final long serialVersionUID = 1;

  MissingDirectoryException(String message) {
    super(message);
  }
}
