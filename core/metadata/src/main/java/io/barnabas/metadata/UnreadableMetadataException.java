package io.barnabas.metadata;

/**
 * Bytes that should hold metadata records or an image do not, or hold a kind of metadata record
 * that this release does not know. A node must not go on without that metadata record.
 */
public final class UnreadableMetadataException extends RuntimeException {
  public UnreadableMetadataException(String message) {
    super(message);
  }

  public UnreadableMetadataException(String message, Throwable cause) {
    super(message, cause);
  }
}
