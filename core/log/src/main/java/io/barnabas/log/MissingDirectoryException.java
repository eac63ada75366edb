package io.barnabas.log;

/**
 * Thrown when a partition's log was in a data directory that the node no longer has, and no other
 * directory has the log.
 */
public final class MissingDirectoryException extends OfflineDirectoryException {
  MissingDirectoryException(String message) {
    super(message);
  }
}
