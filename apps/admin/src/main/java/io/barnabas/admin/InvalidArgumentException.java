package io.barnabas.admin;

/** An argument has a wrong form. The message is one sentence for the user. */
public final class InvalidArgumentException extends AdminException {
  public InvalidArgumentException(String sentence) {
    super(sentence);
  }
}
