package io.barnabas.control.identity;

import java.io.IOException;

/**
 * The content of a data directory is unusable, although its disk works. The message is for the
 * operator.
 */
public final class UnusableDirectoryException extends IOException {
  UnusableDirectoryException(String sentence) {
    super(sentence);
  }

  UnusableDirectoryException(String sentence, Throwable cause) {
    super(sentence, cause);
  }
}
