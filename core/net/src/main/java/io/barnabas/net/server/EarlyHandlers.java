package io.barnabas.net.server;

import io.barnabas.net.ApiHandler;
import java.util.Collection;
import java.util.List;

/**
 * The handlers of a node that cannot serve everything yet.
 *
 * @param always those for all clients
 * @param beforeLogin those for clients that have yet to log in, at listeners that expect a login
 */
public record EarlyHandlers(List<ApiHandler<?>> always, List<ApiHandler<?>> beforeLogin) {
  public EarlyHandlers {
    always = List.copyOf(always);
    beforeLogin = List.copyOf(beforeLogin);
  }

  /** The same for all clients. */
  public static EarlyHandlers always(Collection<? extends ApiHandler<?>> handlers) {
    return new EarlyHandlers(List.copyOf(handlers), List.of());
  }
}
