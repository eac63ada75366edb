package io.barnabas.security.settings;

import static org.apache.kafka.common.config.ConfigDef.Importance.HIGH;
import static org.apache.kafka.common.config.ConfigDef.Importance.LOW;
import static org.apache.kafka.common.config.ConfigDef.Range.atLeast;

import io.barnabas.net.sasl.SaslAccount;
import io.barnabas.net.sasl.SaslSettings;
import io.barnabas.settings.ClusterSettings;
import io.barnabas.settings.Declarations;
import io.barnabas.settings.ListenerAddress;
import io.barnabas.settings.ListenerSettings;
import io.barnabas.settings.Setting;
import io.barnabas.settings.Setting.Scope;
import io.barnabas.settings.SettingsException;
import io.barnabas.settings.SettingsReader;
import io.barnabas.settings.Values;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.apache.kafka.common.config.types.Password;

/**
 * The settings of listeners with the protocols SASL_PLAINTEXT and SASL_SSL.
 *
 * @param byListener of each such listener but the controller listener
 * @param nodesUser as which this node authenticates at the inter-broker listener, if it has SASL
 * @param firstUsers the passwords of a new cluster's SCRAM users, by name
 */
record ListenerSasl(
    Map<String, SaslSettings> byListener,
    Optional<SaslAccount> nodesUser,
    Map<String, Password> firstUsers) {
  private static final String PLAINTEXT = "PLAINTEXT";
  private static final Declarations.Builder DECLARE = new Declarations.Builder();

  static final Setting<List<String>> MECHANISMS =
      DECLARE
          .ofList("sasl.enabled.mechanisms", "GSSAPI")
          .per(Scope.LISTENER)
          .doc(
              HIGH,
              "How clients authenticate at listeners with SASL: PLAIN, SCRAM-SHA-256,"
                  + " SCRAM-SHA-512, OAUTHBEARER, GSSAPI (Kerberos), or several of them."
                  + " listener.name.NAME.sasl.enabled.mechanisms overrides it for one listener.");
  static final Setting<Optional<Password>> JAAS =
      DECLARE
          .ofPassword("sasl.jaas.config")
          .per(Scope.MECHANISM)
          .doc(
              HIGH,
              "The users of one mechanism at one listener, given as"
                  + " listener.name.NAME.MECHANISM.sasl.jaas.config with both names in lower case."
                  + " For PLAIN, user_alice=\"secret\" in it is a user of clients. For SCRAM the"
                  + " cluster keeps the users. This node authenticates at other nodes with the"
                  + " options username and password. For GSSAPI, it has the keytab and the"
                  + " principal. A file that the Java option"
                  + " java.security.auth.login.config names may say the same under KafkaServer.");
  private static final Setting<Optional<Password>> FIRST_USERS =
      DECLARE
          .ofPassword("initial.scram.users")
          .doc(
              "The SCRAM users that a new cluster begins with, as NAME=PASSWORD with semicolons"
                  + " between them. They can authenticate before any client could create a user."
                  + " The controllers of a cluster need the same value. It changes nothing once the"
                  + " cluster has had a broker.");
  static final Setting<String> NODES_MECHANISM =
      DECLARE
          .ofString("sasl.mechanism.inter.broker.protocol", "GSSAPI")
          .doc(
              HIGH,
              "How nodes authenticate at the inter-broker listener, if it has SASL: one of its"
                  + " sasl.enabled.mechanisms.");
  static final Setting<String> CONTROLLER_MECHANISM =
      DECLARE
          .ofString("sasl.mechanism.controller.protocol", "GSSAPI")
          .doc(
              HIGH,
              "How nodes authenticate at the controller listener, if it has SASL: PLAIN,"
                  + " SCRAM-SHA-256, SCRAM-SHA-512, GSSAPI, or OAUTHBEARER with a login plug-in.");
  static final Setting<Long> MAX_SESSION_MS =
      DECLARE
          .ofLong("connections.max.reauth.ms", 0, atLeast(0))
          .nearest(given -> Math.max(given, 0))
          .per(Scope.LISTENER, Scope.MECHANISM)
          .doc(
              "A client with SASL must re-authenticate after this time, which Kafka's clients do by"
                  + " themselves. Others are disconnected then. 0 means never. May be given for a"
                  + " listener, or a mechanism of it, as sasl.jaas.config is.");
  static final Setting<Integer> MAX_RECEIVE_BYTES =
      DECLARE
          .ofInt("sasl.server.max.receive.size", 512 * 1024, atLeast(1024))
          .per(Scope.LISTENER)
          .doc(LOW, "The largest request of a client that has not authenticated.");

  static final Declarations ALL = DECLARE.build(ListenerSasl::check);

  private static void check(SettingsReader reader) throws SettingsException {
    ListenerSettings listeners = reader.require(ListenerSettings.class);
    ControllerSecurity _ = reader.require(ControllerSecurity.class);
    ClusterSettings cluster = chooseInterBrokerListener(reader, listeners);
    String ofNodes = cluster.interBrokerListener();
    Map<String, SaslSettings> read = new HashMap<>();
    for (ListenerAddress listener : listeners.listeners()) {
      String name = listener.name();
      if (listeners.hasSasl(name)) {
        boolean isInterBroker = cluster.hasQuorum() && name.equals(ofNodes);
        read.put(name, new SaslReader(reader.values(), name).forClients(isInterBroker));
      }
    }
    Optional<SaslAccount> self =
        cluster.hasQuorum() && listeners.hasSasl(ofNodes)
            ? Optional.of(new SaslReader(reader.values(), ofNodes).nodesUser())
            : Optional.empty();
    reader.keep(new ListenerSasl(Map.copyOf(read), self, firstUsers(reader.values())));
  }

  /**
   * Returns the cluster settings with the inter-broker listener chosen. Without
   * inter.broker.listener.name, Barnabas uses the first listener and Apache Kafka the one named
   * PLAINTEXT. So PLAINTEXT is chosen if the first listener has SASL and the settings have no
   * password for it.
   */
  private static ClusterSettings chooseInterBrokerListener(
      SettingsReader reader, ListenerSettings listeners) throws SettingsException {
    ClusterSettings cluster = reader.require(ClusterSettings.class);
    String first = cluster.interBrokerListener();
    if (cluster.hasQuorum()
        && reader.values().text(ClusterSettings.INTER_BROKER_LISTENER).isEmpty()
        && listeners.hasSasl(first)
        && listeners.listeners().stream().anyMatch(one -> one.name().equals(PLAINTEXT))
        && !new SaslReader(reader.values(), first).hasNodesPassword()) {
      reader.keep(cluster.withInterBrokerListener(PLAINTEXT));
    }
    return reader.require(ClusterSettings.class);
  }

  private static Map<String, Password> firstUsers(Values values) throws SettingsException {
    Map<String, Password> users = new TreeMap<>();
    for (String entry : values.get(FIRST_USERS).map(Password::value).orElse("").split(";", -1)) {
      int equals = entry.indexOf('=');
      if (!entry.isBlank() && (equals <= 0 || equals == entry.length() - 1)) {
        throw new SettingsException(
            "The setting %s must be like NAME=PASSWORD;NAME=PASSWORD.".formatted(FIRST_USERS));
      }
      if (equals > 0) {
        users.put(entry.substring(0, equals).trim(), new Password(entry.substring(equals + 1)));
      }
    }
    return users;
  }
}
