package io.barnabas.control.identity;

import java.io.IOException;

/**
 * The content of a data directory is unusable, although its disk works. The message is for the
 * operator.
 */
public final class UnusableDirectoryException extends IOException {
  private static final long serialVersionUID = 1L;

  UnusableDirectoryException(String sentence) {
    super(sentence);
  }

  UnusableDirectoryException(String sentence, Throwable cause) {
    super(sentence, cause);
  }
}
