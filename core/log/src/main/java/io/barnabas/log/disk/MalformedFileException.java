package io.barnabas.log.disk;

import java.io.IOException;

/**
 * Thrown when an auxiliary file, such as a checkpoint or an index, does not have its expected
 * format.
 */
public final class MalformedFileException extends IOException {
  public MalformedFileException(String message) {
    super(message);
  }
}
