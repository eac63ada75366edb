package io.barnabas.reports.json;

/** A text is not the JSON of the expected record. The message is one sentence for its sender. */
public final class InvalidJsonException extends RuntimeException {
  InvalidJsonException(String sentence) {
    super(sentence);
  }

  InvalidJsonException(String sentence, Throwable cause) {
    super(sentence, cause);
  }
}
