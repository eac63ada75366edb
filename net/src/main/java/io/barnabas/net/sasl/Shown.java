package io.barnabas.net.sasl;

/** Makes a client's text safe for a log line: a client may send anything. */
final class Shown {
  private static final int MAX_LENGTH = 100;

  private Shown() {}

  /** The beginning of the text, without control characters. */
  static String of(String text) {
    return text.substring(0, Math.min(text.length(), MAX_LENGTH)).replaceAll("\\p{Cntrl}", "?");
  }
}
