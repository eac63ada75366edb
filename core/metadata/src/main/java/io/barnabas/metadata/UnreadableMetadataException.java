package io.barnabas.metadata;

/**
 * Thrown if stored metadata records or an image are corrupt, or contain a kind of record that this
 * release does not know. A node must not continue without that record.
 */
public final class UnreadableMetadataException extends RuntimeException {
  public UnreadableMetadataException(String message) {
    super(message);
  }

  public UnreadableMetadataException(String message, Throwable cause) {
    super(message, cause);
  }
}
