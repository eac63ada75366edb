package io.barnabas.reports.json;

/**
 * Thrown if a text is not valid JSON for the expected record. The message is one sentence for the
 * text's sender.
 */
public final class InvalidJsonException extends RuntimeException {
  InvalidJsonException(String sentence) {
    super(sentence);
  }

  InvalidJsonException(String sentence, Throwable cause) {
    super(sentence, cause);
  }
}
