package io.barnabas.net.server;

import io.barnabas.net.ApiHandler;
import java.util.Collection;
import java.util.List;

/**
 * The handlers of a node that cannot serve everything yet.
 *
 * @param always those for all clients
 * @param beforeAuthentication those for unauthenticated clients, at listeners with SASL
 */
public record EarlyHandlers(List<ApiHandler<?>> always, List<ApiHandler<?>> beforeAuthentication) {
  public EarlyHandlers {
    always = List.copyOf(always);
    beforeAuthentication = List.copyOf(beforeAuthentication);
  }

  /** Creates early handlers that serve authenticated and unauthenticated clients alike. */
  public static EarlyHandlers always(Collection<? extends ApiHandler<?>> handlers) {
    return new EarlyHandlers(List.copyOf(handlers), List.of());
  }
}
