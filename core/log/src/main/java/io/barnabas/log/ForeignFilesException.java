package io.barnabas.log;

import java.io.IOException;

/** A partition's folder has files of another partition, or of an unknown one. */
final class ForeignFilesException extends IOException {
  ForeignFilesException(String message) {
    super(message);
  }
}
