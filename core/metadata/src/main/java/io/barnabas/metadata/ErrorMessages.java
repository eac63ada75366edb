package io.barnabas.metadata;

import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.KafkaStorageException;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/** The texts of refusals for clients. */
public final class ErrorMessages {
  /** Far less than a string of the protocol can be, however many bytes each character takes. */
  private static final int MAX_CHARACTERS = 1_000;

  private static final String CUT = "...";

  private ErrorMessages() {}

  /**
   * The reason, truncated if it is very long: it may repeat a client's text of any length. For a
   * failed disk it gives no details, because they name files.
   *
   * @return null if the exception gives none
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
