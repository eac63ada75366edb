package io.barnabas.server.api;

import io.barnabas.net.Client;
import io.barnabas.server.settings.NodeSettings;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.security.auth.KafkaPrincipal;

/** Refuses requests for delegation tokens as Kafka does where they are switched off. */
final class NoDelegationTokens {
  /** The time in answers to clients that may not ask. */
  static final long NO_TIME = -1;

  private NoDelegationTokens() {}

  /**
   * The error for a client. A client without a proven identity may not ask. Others hear that tokens
   * are switched off.
   */
  static Errors refusal(NodeSettings settings, Client client) {
    return mayAsk(settings.securityProtocol(client.listenerName()), client)
        ? Errors.DELEGATION_TOKEN_AUTH_DISABLED
        : Errors.DELEGATION_TOKEN_REQUEST_NOT_ALLOWED;
  }

  private static boolean mayAsk(String protocol, Client client) {
    return switch (protocol) {
      case "PLAINTEXT" -> false;
      case "SSL" -> !client.principal().equals(KafkaPrincipal.ANONYMOUS);
      default -> true;
    };
  }

  /** The time in an answer with this error. */
  static long time(Errors refusal) {
    return refusal == Errors.DELEGATION_TOKEN_REQUEST_NOT_ALLOWED ? NO_TIME : 0;
  }
}
