package io.barnabas.net.http;

/** The body of a request is too long, or its end cannot be found. */
public final class BadBodyException extends RuntimeException {
  private final boolean isTooLong;

  BadBodyException(String sentence, boolean isTooLong) {
    super(sentence);
    this.isTooLong = isTooLong;
  }

  public boolean isTooLong() {
    return isTooLong;
  }
}
