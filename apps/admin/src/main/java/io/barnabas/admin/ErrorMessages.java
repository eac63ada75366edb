package io.barnabas.admin;

import io.barnabas.net.sasl.KerberosFailure;
import io.barnabas.world.Printable;
import java.nio.file.AccessDeniedException;
import java.nio.file.NoSuchFileException;
import java.security.cert.CertPathBuilderException;
import java.security.cert.CertPathValidatorException;
import java.security.cert.CertificateExpiredException;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.SslAuthenticationException;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.apache.kafka.common.protocol.Errors;

/** Turns exceptions into error messages for users. */
public final class ErrorMessages {
  private ErrorMessages() {}

  /**
   * Returns a sentence for the user that describes the failure. Control characters are escaped,
   * because the sentence may quote text from a client.
   */
  public static String of(Throwable failure) {
    return Printable.lines(describe(unwrapFailure(failure)));
  }

  private static String describe(Throwable reason) {
    if (!(reason instanceof AdminException) && KerberosFailure.isFromKerberos(reason)) {
      return "Kerberos authentication failed: %s.".formatted(KerberosFailure.explain(reason));
    }
    String message = reason.getMessage();
    String text =
        message == null || message.isBlank() ? reason.getClass().getSimpleName() : message;
    return switch (reason) {
      case AdminException e -> text;
      case UnknownTopicOrPartitionException e -> "There is no such topic or partition.";
      case TimeoutException e ->
          sentence("The cluster did not respond in time: " + text)
              + " See 'barnabas cluster status'.";
      case SslAuthenticationException e -> describeFailedHandshake(e);
      case ApiException e -> sentence(text.strip().replaceAll("\\.$", "") + errorNameSuffix(e));
      case KafkaException e -> sentence(text);
      case NoSuchFileException e -> "There is no file or directory " + text + ".";
      case AccessDeniedException e -> "This user may not use " + text + ".";
      default -> sentence(reason.getClass().getSimpleName() + ": " + text);
    };
  }

  /**
   * Describes a failed TLS handshake by its root cause, because Kafka's client says only that the
   * handshake failed.
   */
  private static String describeFailedHandshake(SslAuthenticationException failure) {
    Throwable root = failure;
    while (root.getCause() != null) {
      root = root.getCause();
    }
    if (root instanceof CertificateExpiredException) {
      return "The TLS handshake failed: the node's certificate has expired (%s)."
          .formatted(root.getMessage());
    }
    String advice =
        root instanceof CertPathBuilderException || root instanceof CertPathValidatorException
            ? " Set ssl.truststore.location to the certificate that signed the node's. A command"
                + " takes that setting from its client configuration file, and the console from"
                + " the settings of its node."
            : "";
    return sentence("The TLS handshake failed: " + root.getMessage()) + advice;
  }

  /**
   * Returns Kafka's name of the error in parentheses, so that users can search for it, or an empty
   * string for an unknown error.
   */
  private static String errorNameSuffix(ApiException failure) {
    Errors error = Errors.forException(failure);
    return error == Errors.UNKNOWN_SERVER_ERROR ? "" : " (" + error + ")";
  }

  private static Throwable unwrapFailure(Throwable failure) {
    Throwable reason = failure;
    while (isWrapper(reason) && reason.getCause() != null) {
      reason = reason.getCause();
    }
    return reason;
  }

  private static boolean isWrapper(Throwable failure) {
    return failure instanceof ExecutionException
        || failure instanceof CompletionException
        || failure.getClass() == KafkaException.class;
  }

  /** Returns the text on a single line, ending with a full stop. */
  public static String sentence(String text) {
    String oneLine = text.strip().replaceAll("\\s*\\n\\s*", " ");
    return oneLine.endsWith(".") ? oneLine : oneLine + ".";
  }
}
