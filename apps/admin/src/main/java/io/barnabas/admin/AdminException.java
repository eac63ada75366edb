package io.barnabas.admin;

/** An operation has failed or was refused. The message is one sentence for the user. */
public sealed class AdminException extends RuntimeException permits InvalidArgumentException {
  private static final long serialVersionUID = 1L;

  /** Refuses with a sentence. */
  public AdminException(String sentence) {
    super(sentence);
  }

  /** Refuses with a sentence, and keeps the cause. */
  public AdminException(String sentence, Throwable cause) {
    super(sentence, cause);
  }
}
