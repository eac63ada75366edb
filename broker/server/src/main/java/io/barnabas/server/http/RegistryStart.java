package io.barnabas.server.http;

import io.barnabas.api.Lifecycle;
import io.barnabas.api.StartupException;
import io.barnabas.api.login.SaslLogins;
import io.barnabas.schemas.SchemaRegistry;
import io.barnabas.schemas.SchemaSettings;
import io.barnabas.schemas.service.HttpAccess;
import io.barnabas.schemas.topic.RegistryNode;
import io.barnabas.security.NodeSecurity;
import io.barnabas.security.settings.SecuritySettings;
import io.barnabas.settings.ListenerAddress;
import io.barnabas.settings.NodeSettings;
import io.barnabas.world.Listener;
import java.io.IOException;
import java.util.List;

/**
 * Builds the schema registry: binds its HTTP listener, and connects it to the node's SASL
 * authentication.
 */
public final class RegistryStart {
  private RegistryStart() {}

  public static SchemaRegistry build(
      RegistryNode node, NodeSecurity security, ListenerAddress address, Lifecycle lifecycle)
      throws StartupException {
    NodeSettings settings = node.live().atStart();
    Listener listener;
    try {
      listener =
          new HttpListeners(node.world(), settings, lifecycle)
              .bind(SchemaSettings.LISTENER, address);
    } catch (IOException e) {
      throw HttpListeners.unusable(SchemaSettings.LISTENER, address, e);
    }
    lifecycle.add("The schema registry's listener", listener);
    SecuritySettings rules = SecuritySettings.of(settings);
    List<String> withLogins =
        settings.listeners().stream()
            .map(ListenerAddress::name)
            .filter(rules::acceptsLoginWithoutCertificate)
            .toList();
    boolean needsTls =
        address.name().equals("HTTP")
            && !settings.get(SchemaSettings.PLAINTEXT_SIGN_IN)
            && withLogins.stream().allMatch(name -> rules.tls(name).isPresent());
    SaslLogins logins = security.logins(withLogins, "the schema registry", node::image);
    return new SchemaRegistry(
        node,
        new HttpAccess(
            address, listener, logins, () -> rules.hasAuthentication(node.image()), needsTls));
  }
}
