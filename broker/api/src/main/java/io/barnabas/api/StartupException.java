package io.barnabas.api;

/** A node cannot start. The message is one sentence that tells the operator the reason. */
public final class StartupException extends Exception {
  public StartupException(String sentence) {
    super(sentence);
  }

  public StartupException(String sentence, Throwable cause) {
    super(sentence, cause);
  }

  /** Returns an exception's message as a sentence that ends with one full stop. */
  public static String sentence(Exception failure) {
    String message = failure.getMessage() == null ? failure.toString() : failure.getMessage();
    return message.endsWith(".") ? message : message + ".";
  }
}
