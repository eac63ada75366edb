package io.barnabas.admin.client;

import java.util.OptionalLong;

/**
 * A node that was queried but returned no report, with the reason.
 *
 * @param error Kafka's name for the error of a refusal; otherwise an empty string
 * @param message one sentence, which names the node
 * @param lastHeardMs when the node last responded to this client, in epoch milliseconds
 */
public record MissingNode(
    int node, Reason reason, String error, String message, OptionalLong lastHeardMs) {
  public boolean isSilent() {
    return reason == Reason.SILENT;
  }

  public enum Reason {
    /** The node is down, paused or unreachable, or the handshake with it fails. */
    SILENT,
    /** The node runs a release without this query, or Apache Kafka. */
    TOO_OLD,
    /** The node responded with an error, such as for a missing ACL. */
    REFUSED
  }
}
