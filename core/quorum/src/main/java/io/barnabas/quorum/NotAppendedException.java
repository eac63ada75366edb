package io.barnabas.quorum;

import java.io.IOException;

/**
 * Signals that an entry was not appended to the metadata log, for example because the disk or a
 * queue is full. Nothing has changed, and the quorum keeps running.
 */
public final class NotAppendedException extends IOException {
  public NotAppendedException(String message) {
    super(message);
  }

  public NotAppendedException(String message, IOException cause) {
    super(message, cause);
  }
}
