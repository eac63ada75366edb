package io.barnabas.log;

/**
 * A partition's log was in a data directory that the node no longer has, and no other directory has
 * it.
 */
public final class MissingDirectoryException extends OfflineDirectoryException {
  MissingDirectoryException(String message) {
    super(message);
  }
}
