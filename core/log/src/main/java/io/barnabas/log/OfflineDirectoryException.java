package io.barnabas.log;

import org.apache.kafka.common.errors.KafkaStorageException;

/** A partition's log is, or may be, in a data directory that cannot be used. */
public sealed class OfflineDirectoryException extends KafkaStorageException
    permits MissingDirectoryException {
  OfflineDirectoryException(String message) {
    super(message);
  }
}
