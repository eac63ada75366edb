package io.barnabas.chaos.secured;

import io.barnabas.harness.faults.Site;
import java.io.IOException;
import java.nio.file.Path;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/** The certificates, passwords and settings that a secured cluster starts with. Any thread. */
public final class SecuredSetup {
  /** How clients and nodes authenticate. */
  static final String MECHANISM = "SCRAM-SHA-512";

  private static final String MODULE = "org.apache.kafka.common.security.scram.ScramLoginModule";
  private static final int LOGIN_LIFETIME_MS = 5_000;

  private final Authority authority;
  private final Site site;
  private final Map<User, Password> passwords = new EnumMap<>(User.class);

  private SecuredSetup(Authority authority, Site site) {
    this.authority = authority;
    this.site = site;
    for (User user : User.values()) {
      passwords.put(user, new Password(user));
    }
  }

  /**
   * Makes the first certificate of each node.
   *
   * @param directory for keys and certificates, absent
   */
  public static SecuredSetup create(Path directory, Site site, int nodes)
      throws IOException, InterruptedException {
    Authority authority = Authority.create(directory);
    for (int node = 1; node <= nodes; node++) {
      authority.issue(node, site.host(node).address());
    }
    return new SecuredSetup(authority, site);
  }

  /** The settings of one node. */
  public Map<String, String> nodeSettings(int node) {
    Map<String, String> settings = new TreeMap<>(authority.trusting());
    settings.putAll(authority.showing(node));
    settings.put(
        "listeners",
        "CLIENTS://%1$s:{port},CONTROLLER://%1$s:{controller}"
            .formatted(site.host(node).address()));
    settings.put("listener.security.protocol.map", "CLIENTS:SASL_SSL,CONTROLLER:SSL");
    settings.put("inter.broker.listener.name", "CLIENTS");
    settings.put("sasl.enabled.mechanisms", MECHANISM);
    settings.put("sasl.mechanism.inter.broker.protocol", MECHANISM);
    settings.put("listener.name.clients.scram-sha-512.sasl.jaas.config", jaas(User.NODE));
    settings.put("connections.max.reauth.ms", Integer.toString(LOGIN_LIFETIME_MS));
    settings.put("initial.scram.users", first(User.NODE) + ";" + first(User.OPERATOR));
    settings.put(
        "authorizer.class.name", "org.apache.kafka.metadata.authorizer.StandardAuthorizer");
    settings.put("super.users", User.NODE.principal() + ";" + User.OPERATOR.principal());
    return settings;
  }

  private String jaas(User user) {
    return "%s required username=\"%s\" password=\"%s\";"
        .formatted(MODULE, user.label(), password(user).value());
  }

  private String first(User user) {
    return user.label() + "=" + password(user).value();
  }

  /** The settings of one client, which must not be used for a second one. */
  Map<String, Object> clientSettings(ClientAuthentications logins) {
    Map<String, Object> settings = new HashMap<>(authority.trusting());
    settings.put("security.protocol", "SASL_SSL");
    settings.put("sasl.mechanism", MECHANISM);
    settings.put("sasl.jaas.config", MODULE + " required;");
    settings.put("sasl.client.callback.handler.class", PasswordHandler.class);
    settings.put("metric.reporters", AuthenticationMetrics.class.getName());
    settings.put(ClientAuthentications.SETTING, logins);
    return settings;
  }

  Password password(User user) {
    return Objects.requireNonNull(passwords.get(user));
  }

  Authority authority() {
    return authority;
  }
}
