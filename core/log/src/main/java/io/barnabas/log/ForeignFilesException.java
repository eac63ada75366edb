package io.barnabas.log;

import java.io.IOException;

/**
 * Thrown when a partition's folder contains the files of another partition, or of an unknown
 * partition.
 */
final class ForeignFilesException extends IOException {
  ForeignFilesException(String message) {
    super(message);
  }
}
