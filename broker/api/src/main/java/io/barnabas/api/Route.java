package io.barnabas.api;

import io.barnabas.api.audit.Auditor;
import io.barnabas.net.ApiHandler;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.apache.kafka.common.protocol.ApiMessage;

/**
 * An API's handler, and what the request pipeline does before it.
 *
 * @param auditor empty if the pipeline does not audit the requests
 * @param arrival wraps the forwarding step, on the node that has the client's connection
 */
public record Route<Q extends ApiMessage>(
    ApiHandler<Q> handler,
    Scope scope,
    Optional<Auditor> auditor,
    UnaryOperator<ApiHandler<Q>> arrival) {

  /** The senders of the requests, and the node that carries them out. */
  public enum Scope {
    /** Clients; the node that receives the request. */
    LOCAL,
    /** Clients; the active controller. */
    FORWARDED,
    /**
     * Nodes, on their listeners and without quotas; the node that receives the request. The handler
     * trusts its callers, so ACLs or the network must protect it.
     */
    BETWEEN_NODES,
    /** Clients of the controller listener; replaces the API's usual handler there. */
    CONTROLLER_LISTENER
  }

  /** A route of {@link Scope#LOCAL}. */
  public static <Q extends ApiMessage> Route<Q> local(ApiHandler<Q> handler) {
    return of(handler, Scope.LOCAL);
  }

  public static <Q extends ApiMessage> Route<Q> forwarded(ApiHandler<Q> handler) {
    return of(handler, Scope.FORWARDED);
  }

  public static <Q extends ApiMessage> Route<Q> betweenNodes(ApiHandler<Q> handler) {
    return of(handler, Scope.BETWEEN_NODES);
  }

  public static <Q extends ApiMessage> Route<Q> of(ApiHandler<Q> handler, Scope scope) {
    return new Route<>(handler, scope, Optional.empty(), UnaryOperator.identity());
  }

  public Route<Q> audited(Auditor by) {
    return new Route<>(handler, scope, Optional.of(by), arrival);
  }

  /** The same route, with a step that the receiving node runs before it forwards a request. */
  public Route<Q> onArrival(UnaryOperator<ApiHandler<Q>> step) {
    return new Route<>(handler, scope, auditor, step);
  }
}
