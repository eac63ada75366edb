package io.barnabas.security.settings;

import static io.barnabas.settings.Declarations.like;

import io.barnabas.net.sasl.SaslAccount;
import io.barnabas.security.authorizer.Authorizer;
import io.barnabas.settings.ClusterSettings;
import io.barnabas.settings.Declarations;
import io.barnabas.settings.ListenerSettings;
import io.barnabas.settings.PluginSettings;
import io.barnabas.settings.Setting;
import io.barnabas.settings.SettingsException;
import io.barnabas.settings.SettingsReader;
import io.barnabas.settings.Values;
import java.util.Arrays;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.kafka.common.config.ConfigException;

/** The settings of ACLs. */
final class AclSettings {
  private static final Declarations.Builder DECLARE = new Declarations.Builder();

  private static final Setting<String> SUPER_USERS =
      DECLARE
          .ofString("super.users", "", like("User:NAME;User:NAME", AclSettings::checkUsers))
          .doc(
              "The principals that may do everything, as User:NAME with semicolons between them."
                  + " The nodes' own principal must be one of them: User:ANONYMOUS at a listener"
                  + " without authentication.");
  private static final Setting<Boolean> ALLOW_WITHOUT_ACLS =
      DECLARE
          .ofBoolean("allow.everyone.if.no.acl.found", false)
          .doc("Whether each client may use the resources that have no ACLs.");

  static final Declarations ALL = DECLARE.build(AclSettings::checkNodes);

  private AclSettings() {}

  private static void checkUsers(String name, String value) {
    if (users(value).stream().anyMatch(user -> user.indexOf(':') <= 0)) {
      throw new ConfigException(
          "The setting %s must be like User:alice;User:bob, not %s".formatted(name, value));
    }
  }

  private static Set<String> users(String text) {
    return Arrays.stream(text.split(";", -1))
        .map(String::trim)
        .filter(user -> !user.isEmpty())
        .collect(Collectors.toSet());
  }

  /**
   * Checks that this node's own principal is in super.users when ACLs are enforced. Otherwise it
   * could not even join its cluster, which has no ACLs at first.
   */
  private static void checkNodes(SettingsReader reader) throws SettingsException {
    ListenerSettings listeners = reader.require(ListenerSettings.class);
    ClusterSettings cluster = reader.require(ClusterSettings.class);
    Optional<SaslAccount> self = reader.require(ListenerSasl.class).nodesUser();
    Optional<SaslAccount> atControllers = reader.require(ControllerSecurity.class).user();
    Values values = reader.values();
    if (!areEnforced(values) || !cluster.hasQuorum()) {
      return;
    }
    boolean hasOthers = !listeners.listeners().isEmpty();
    // As in Kafka, a cluster without ACLs may allow everyone. The node warns of that.
    boolean allowsEveryone =
        values.get(ALLOW_WITHOUT_ACLS) && PluginSettings.authorizer(values).isEmpty();
    if (hasOthers && !(cluster.isBroker() && allowsEveryone)) {
      checkSuperUser(values, listeners, cluster.interBrokerListener(), self);
    }
    // Without SASL on the controller listener, only Kafka requests to it need a super user.
    if (!hasOthers || atControllers.isPresent()) {
      checkSuperUser(values, listeners, listeners.quorumName(), atControllers);
    }
  }

  private static void checkSuperUser(
      Values values, ListenerSettings listeners, String listener, Optional<SaslAccount> self)
      throws SettingsException {
    // The name in a certificate is known only when its file is read.
    Optional<String> name = self.flatMap(SaslAccount::userName);
    boolean isKnown = self.isPresent() ? name.isPresent() : !listeners.hasTls(listener);
    String user = "User:" + name.orElse("ANONYMOUS");
    if (isKnown
        && PluginSettings.principalBuilder(values, listener).isEmpty()
        && !authorizer(values).superUsers().contains(user)) {
      throw new SettingsException(
          "The setting super.users must contain %s, the principal of the nodes at the listener %s."
              .formatted(user, listener));
    }
  }

  static boolean areEnforced(Values values) {
    return values.text(PluginSettings.AUTHORIZER).isPresent();
  }

  static Authorizer authorizer(Values values) {
    return new Authorizer(users(values.get(SUPER_USERS)), values.get(ALLOW_WITHOUT_ACLS));
  }
}
