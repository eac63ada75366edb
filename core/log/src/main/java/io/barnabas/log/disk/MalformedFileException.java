package io.barnabas.log.disk;

import java.io.IOException;

/** A file beside the records, such as a checkpoint, is not in its format. */
public final class MalformedFileException extends IOException {
  private static final long serialVersionUID = 1;

  public MalformedFileException(String message) {
    super(message);
  }
}
