package io.barnabas.api;

/** A node cannot start. The message is one sentence that tells the operator the reason. */
public final class StartupException extends Exception {
  /** Takes the sentence for the operator. */
  public StartupException(String sentence) {
    super(sentence);
  }

  /** Takes the sentence for the operator, and the cause with its details. */
  public StartupException(String sentence, Throwable cause) {
    super(sentence, cause);
  }

  /** The message of a failure, with exactly one full stop. */
  public static String sentence(Exception failure) {
    String message = failure.getMessage() == null ? failure.toString() : failure.getMessage();
    return message.endsWith(".") ? message : message + ".";
  }
}
