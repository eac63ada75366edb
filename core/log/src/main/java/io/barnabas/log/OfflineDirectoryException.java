package io.barnabas.log;

import org.apache.kafka.common.errors.KafkaStorageException;

/**
 * Thrown when a partition's log is, or may be, in a data directory that has failed or could not be
 * opened.
 */
public sealed class OfflineDirectoryException extends KafkaStorageException
    permits MissingDirectoryException {
  OfflineDirectoryException(String message) {
    super(message);
  }
}
