package io.barnabas.api.plugins;

import io.barnabas.api.StartupException;
import io.barnabas.net.PluginException;
import io.barnabas.net.PrincipalPlugin;
import io.barnabas.net.sasl.SaslUser;
import java.util.Optional;
import java.util.function.Predicate;
import javax.security.auth.callback.CallbackHandler;
import org.apache.kafka.common.security.auth.AuthenticateCallbackHandler;
import org.apache.kafka.common.security.auth.KafkaPrincipal;

/**
 * Creates and configures the plug-ins that a node's settings name. Only the thread that starts the
 * node uses it. Each method throws a {@link StartupException} if its plug-in cannot be configured.
 */
public interface Plugins extends AutoCloseable {
  Optional<AuthorizerPlugin> loadAuthorizer() throws StartupException;

  /**
   * Loads a listener's principal builder.
   *
   * @param mayBeNode tests whether a principal may be that of a node
   */
  Optional<PrincipalPlugin> loadPrincipalBuilder(
      String listener, Predicate<KafkaPrincipal> mayBeNode) throws StartupException;

  /**
   * Loads the handler that checks clients' credentials. It throws a {@link PluginException} if its
   * plug-in fails.
   *
   * @param nodesUser the user whose password the node checks itself, so that nodes can connect
   *     while the plug-in fails
   */
  Optional<CallbackHandler> loadServerHandler(
      String listener, String mechanism, Optional<SaslUser> nodesUser) throws StartupException;

  /**
   * Runs this node's login for a listener, and returns the handler that supplies its credentials.
   */
  AuthenticateCallbackHandler logIn(String listener, String mechanism) throws StartupException;

  /**
   * Loads the policies. A node that cannot become the active controller has none.
   *
   * @param isInternalTopic tests whether a feature declares the topic with this name
   */
  Optional<Policies> loadPolicies(Predicate<String> isInternalTopic) throws StartupException;

  /** Closes all plug-ins, and waits for them for a bounded time. */
  @Override
  void close();
}
