package io.barnabas.log.disk;

import java.io.IOException;

/** A file beside the records, such as a checkpoint, is not in its format. */
public final class MalformedFileException extends IOException {
  public MalformedFileException(String message) {
    super(message);
  }
}
