package io.barnabas.net;

import java.util.Optional;
import org.apache.kafka.common.security.auth.SecurityProtocol;

/**
 * Says which listener and security protocol an authorizer is told for a client's request.
 * Authorizers often trust a listener, so the origin must not depend on the node that the client has
 * asked, or on the connections between nodes.
 */
public sealed interface Origin {
  /** The request counts as coming from the Kafka listener that the client has connected to. */
  record Listener() implements Origin {}

  /**
   * The active controller decides the request. As in Kafka, it counts as coming from the controller
   * listener, also if the client's own node is the active controller.
   */
  record Controller() implements Origin {}

  /**
   * The request goes to the schema registry, and counts as coming from the client's listener.
   *
   * @param httpProtocol how the client's HTTP request is secured; empty at a Kafka listener
   */
  record SchemaRegistry(Optional<SecurityProtocol> httpProtocol) implements Origin {}
}
