package io.barnabas.log;

import java.io.Serial;
import org.apache.kafka.common.errors.KafkaStorageException;

/** A partition's log is, or may be, in a data directory that cannot be used. */
public sealed class OfflineDirectoryException extends KafkaStorageException
    permits MissingDirectoryException {
  @Serial private static final long serialVersionUID = 1;

  OfflineDirectoryException(String message) {
    super(message);
  }
}
