package io.barnabas.security.listeners;

import io.barnabas.api.StartupException;
import io.barnabas.api.login.SaslLogins;
import io.barnabas.api.plugins.Plugins;
import io.barnabas.net.PrincipalPlugin;
import io.barnabas.net.sasl.HandlerPlugins;
import io.barnabas.net.sasl.PluginAccount;
import io.barnabas.net.sasl.SaslAccount;
import io.barnabas.net.sasl.SaslIdentity;
import io.barnabas.net.sasl.SaslServers;
import io.barnabas.net.sasl.SaslUser;
import io.barnabas.security.settings.SecuritySettings;
import io.barnabas.settings.NodeSettings;
import io.barnabas.world.Clock;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import javax.security.auth.callback.CallbackHandler;
import org.apache.kafka.common.security.auth.KafkaPrincipal;

/** Loads the plug-ins of a node's listeners, and tells them which of their clients are nodes. */
public record SecurityPlugins(Clock clock, NodeSettings settings, Plugins plugins) {
  /**
   * Returns a listener's SASL servers with the callback handler plug-ins that the settings name.
   */
  SaslServers withHandlers(String listener, SaslServers servers) throws StartupException {
    Map<String, CallbackHandler> handlers = new HashMap<>();
    for (String mechanism : servers.mechanisms()) {
      plugins
          .loadServerHandler(listener, mechanism, nodesUser(listener, mechanism))
          .ifPresent(handler -> handlers.put(mechanism, handler));
    }
    return servers.withPlugins(new HandlerPlugins(clock, handlers));
  }

  /**
   * Returns the user as which nodes authenticate at a listener. It is empty if that user is not a
   * super user, because the plug-ins may then turn it into the principal that is one.
   */
  private Optional<SaslUser> nodesUser(String listener, String mechanism) {
    SecuritySettings security = SecuritySettings.of(settings);
    Optional<SaslAccount> account =
        listener.equals(settings.controllerListenerName())
            ? security.controller().user()
            : security.nodesUser();
    return account
        .filter(each -> isForNodes(listener) && each.mechanism().equals(mechanism))
        .filter(SaslUser.class::isInstance)
        .map(SaslUser.class::cast)
        .filter(user -> mayBeNode(new KafkaPrincipal(KafkaPrincipal.USER_TYPE, user.name())));
  }

  private boolean isForNodes(String listener) {
    return settings.cluster().hasQuorum()
        && (listener.equals(settings.controllerListenerName())
            || listener.equals(settings.cluster().interBrokerListener()));
  }

  private boolean mayBeNode(KafkaPrincipal principal) {
    SecuritySettings security = SecuritySettings.of(settings);
    return !security.enforcesAcls()
        || security.authorizer().superUsers().contains(principal.toString());
  }

  /** Loads the principal builders of all listeners, by the listener's name. */
  public Map<String, PrincipalPlugin> loadPrincipalBuilders() throws StartupException {
    List<String> listeners =
        new ArrayList<>(List.of(settings.controllerListenerName(), SaslLogins.HTTPS));
    settings.listeners().forEach(listener -> listeners.add(listener.name()));
    Map<String, PrincipalPlugin> builders = new HashMap<>();
    for (String listener : listeners) {
      plugins
          .loadPrincipalBuilder(listener, principal -> isForNodes(listener) && mayBeNode(principal))
          .ifPresent(builder -> builders.put(listener, builder));
    }
    return builders;
  }

  /**
   * Runs the login plug-ins of the credentials with which this node authenticates at other nodes.
   */
  public void logIn(List<SaslIdentity> identities) throws StartupException {
    for (SaslIdentity identity : identities) {
      if (identity instanceof PluginAccount.Identity own) {
        own.use(plugins.logIn(own.listener(), own.mechanism()));
      }
    }
  }
}
