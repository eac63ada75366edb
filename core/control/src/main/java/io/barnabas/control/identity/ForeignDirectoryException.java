package io.barnabas.control.identity;

/** A data directory belongs to another node or cluster; the message is for the operator. */
public final class ForeignDirectoryException extends Exception {
  public ForeignDirectoryException(String message) {
    super(message);
  }
}
