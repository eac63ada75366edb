package io.barnabas.net.sasl;

import io.barnabas.net.PluginException;
import io.barnabas.world.Clock;
import java.util.Map;
import javax.security.auth.callback.CallbackHandler;

/**
 * The server callback handler plug-ins of one listener.
 *
 * @param byMechanism each handler waits for a bounded time, and throws a {@link PluginException} if
 *     its plug-in fails
 */
public record HandlerPlugins(Clock clock, Map<String, CallbackHandler> byMechanism) {
  public HandlerPlugins {
    byMechanism = Map.copyOf(byMechanism);
  }
}
