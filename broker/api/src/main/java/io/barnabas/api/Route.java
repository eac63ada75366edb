package io.barnabas.api;

import io.barnabas.api.audit.Auditor;
import io.barnabas.net.ApiHandler;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.apache.kafka.common.protocol.ApiMessage;

/**
 * An API's handler, with the steps that the request pipeline runs before it.
 *
 * @param auditor empty if the pipeline does not audit the requests
 * @param arrival wraps the handler on the node that holds the client's connection, before any
 *     forwarding
 */
public record Route<Q extends ApiMessage>(
    ApiHandler<Q> handler,
    Scope scope,
    Optional<Auditor> auditor,
    UnaryOperator<ApiHandler<Q>> arrival) {

  /** Says which senders may use a route, and which node executes their requests. */
  public enum Scope {
    /** Clients send the request, and the receiving node executes it. */
    LOCAL,
    /** Clients send the request, and it is forwarded to the active controller. */
    FORWARDED,
    /**
     * Other nodes send the request on an inter-node listener, and the receiving node executes it
     * without quotas. The handler trusts its callers, so ACLs or the network must protect it.
     */
    BETWEEN_NODES,
    /**
     * Clients send the request to the controller listener, where this route replaces the API's
     * usual handler.
     */
    CONTROLLER_LISTENER
  }

  /** Creates a route for client requests that the receiving node executes itself. */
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
