package io.barnabas.admin;

/** An operation has failed or was refused. The message is one sentence for the user. */
public sealed class AdminException extends RuntimeException permits InvalidArgumentException {
  public AdminException(String sentence) {
    super(sentence);
  }

  public AdminException(String sentence, Throwable cause) {
    super(sentence, cause);
  }
}
