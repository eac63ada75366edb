package io.barnabas.admin.explain;

import io.barnabas.admin.ErrorMessages;
import io.barnabas.admin.client.MissingNode;
import java.util.List;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.AuthorizationException;

/**
 * Something that an explanation could not find out, so that a cause may be missing from it.
 *
 * @param text a sentence
 */
public record Unknown(Reason reason, String text) {
  public enum Reason {
    /** A node did not respond in time, or responded with an error. */
    NO_RESPONSE,
    /** The caller lacks an ACL. */
    NOT_AUTHORIZED,
    /** A node is of an older release, or is Apache Kafka. */
    UNSUPPORTED,
    /** The history is not kept yet, or does not reach back far enough. */
    NO_HISTORY,
    /** A report reached its limit. */
    TRUNCATED
  }

  /** Converts each node that gave no report into an entry of missing information. */
  public static List<Unknown> of(List<MissingNode> missing) {
    return missing.stream().map(node -> new Unknown(reason(node), node.message())).toList();
  }

  /**
   * Converts a failed request into an entry of missing information, with the error appended to the
   * sentence.
   */
  public static Unknown of(String sentence, ApiException failure) {
    return new Unknown(
        failure instanceof AuthorizationException ? Reason.NOT_AUTHORIZED : Reason.NO_RESPONSE,
        sentence + " " + ErrorMessages.of(failure));
  }

  private static Reason reason(MissingNode node) {
    return switch (node.reason()) {
      case SILENT -> Reason.NO_RESPONSE;
      case TOO_OLD -> Reason.UNSUPPORTED;
      case REFUSED ->
          node.error().endsWith("_AUTHORIZATION_FAILED")
              ? Reason.NOT_AUTHORIZED
              : Reason.NO_RESPONSE;
    };
  }
}
