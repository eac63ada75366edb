package io.barnabas.metadata;

import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.KafkaStorageException;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/** Produces the error messages that are sent to clients. */
public final class ErrorMessages {
  /**
   * The maximum length of an error message. It is far below the protocol's limit for strings,
   * however many bytes each character takes.
   */
  private static final int MAX_CHARACTERS = 1_000;

  private static final String CUT = "...";

  private ErrorMessages() {}

  /**
   * Returns an exception's message for a client, truncated if it is very long, since it may repeat
   * a client's text of any length. A storage error gets Kafka's generic text, because its details
   * name files.
   *
   * @return null if the exception has no message
   */
  public static @Nullable String messageOf(ApiException reason) {
    if (reason instanceof KafkaStorageException) {
      return Errors.KAFKA_STORAGE_ERROR.message();
    }
    String message = reason.getMessage();
    return message == null || message.length() <= MAX_CHARACTERS ? message : cut(message);
  }

  private static String cut(String message) {
    int end = MAX_CHARACTERS - CUT.length();
    return message.substring(0, Character.isHighSurrogate(message.charAt(end - 1)) ? end - 1 : end)
        + CUT;
  }
}
