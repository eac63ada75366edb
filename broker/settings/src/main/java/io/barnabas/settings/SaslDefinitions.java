package io.barnabas.settings;

import static org.apache.kafka.common.config.ConfigDef.Importance.HIGH;
import static org.apache.kafka.common.config.ConfigDef.Importance.LOW;
import static org.apache.kafka.common.config.ConfigDef.Importance.MEDIUM;
import static org.apache.kafka.common.config.ConfigDef.Range.atLeast;
import static org.apache.kafka.common.config.ConfigDef.Type.INT;
import static org.apache.kafka.common.config.ConfigDef.Type.LIST;
import static org.apache.kafka.common.config.ConfigDef.Type.LONG;
import static org.apache.kafka.common.config.ConfigDef.Type.PASSWORD;
import static org.apache.kafka.common.config.ConfigDef.Type.STRING;

import org.apache.kafka.common.config.ConfigDef;

/** The settings of listeners with the protocols SASL_PLAINTEXT and SASL_SSL. */
final class SaslDefinitions {
  static final String MECHANISMS = "sasl.enabled.mechanisms";
  static final String NODES_MECHANISM = "sasl.mechanism.inter.broker.protocol";
  static final String CONTROLLER_MECHANISM = "sasl.mechanism.controller.protocol";

  static final String FIRST_USERS = "initial.scram.users";

  static final String DELEGATION_KEY = "delegation.token.secret.key";
  static final String DELEGATION_LIFETIME = "delegation.token.max.lifetime.ms";
  static final String DELEGATION_PERIOD = "delegation.token.expiry.time.ms";
  static final String DELEGATION_CHECK = "delegation.token.expiry.check.interval.ms";

  private static final long HOUR_MS = 3_600_000;
  private static final int DEFAULT_TOKEN_BYTES = 512 * 1024;

  private SaslDefinitions() {}

  static void define(ConfigDef d) {
    d.define(
        MECHANISMS,
        LIST,
        "GSSAPI",
        HIGH,
        "How clients log in at listeners with SASL: PLAIN, SCRAM-SHA-256, SCRAM-SHA-512,"
            + " OAUTHBEARER, or several of them. Must be given for such listeners, as there is no"
            + " Kerberos (GSSAPI). listener.name.NAME.sasl.enabled.mechanisms goes before it for"
            + " one listener.");
    d.define(
        ListenerSetting.JAAS,
        PASSWORD,
        null,
        HIGH,
        "The users of one mechanism at one listener, given as"
            + " listener.name.NAME.MECHANISM.sasl.jaas.config with both names in small letters."
            + " For PLAIN, user_alice=\"secret\" in it is a user of clients. For SCRAM the"
            + " cluster keeps the users. This node logs in at other nodes with the options"
            + " username and password. A file that the Java option"
            + " java.security.auth.login.config names may say the same under KafkaServer.");
    d.define(
        FIRST_USERS,
        PASSWORD,
        null,
        MEDIUM,
        "The SCRAM users that a new cluster begins with, as NAME=PASSWORD with semicolons between"
            + " them. They can log in before any client could create a user. The controllers of a"
            + " cluster need the same value. It changes nothing once the cluster has had a"
            + " broker.");
    d.define(
        NODES_MECHANISM,
        STRING,
        "GSSAPI",
        HIGH,
        "How nodes log in at each other, if the listener in inter.broker.listener.name has SASL:"
            + " one of its sasl.enabled.mechanisms.");
    d.define(
        CONTROLLER_MECHANISM,
        STRING,
        "GSSAPI",
        HIGH,
        "How nodes authenticate at the controller listener, if it has SASL: PLAIN, SCRAM-SHA-256 or"
            + " SCRAM-SHA-512.");
    d.define(
        ListenerSetting.MAX_SESSION,
        LONG,
        0L,
        atLeast(0),
        MEDIUM,
        "A client that logged in with SASL must log in again after this time, which Kafka's clients"
            + " do by themselves. Others are disconnected then. 0 means never. May be given for a"
            + " listener, or a mechanism of it, as sasl.jaas.config is.");
    d.define(
        "sasl.server.max.receive.size",
        INT,
        DEFAULT_TOKEN_BYTES,
        atLeast(1024),
        LOW,
        "The largest request of a client that has not logged in.");
    delegationTokens(d);
  }

  private static void delegationTokens(ConfigDef d) {
    d.define(
        DELEGATION_KEY,
        PASSWORD,
        null,
        MEDIUM,
        "The secret from which nodes compute the HMACs of delegation tokens. All nodes need the"
            + " same one. Without it there are no such tokens.");
    d.define(
        DELEGATION_LIFETIME,
        LONG,
        7 * 24 * HOUR_MS,
        atLeast(1),
        MEDIUM,
        "The longest life of a delegation token. No renewal goes beyond it.");
    d.define(
        DELEGATION_PERIOD,
        LONG,
        24 * HOUR_MS,
        atLeast(1),
        MEDIUM,
        "How long a delegation token counts after its creation or its last renewal.");
    d.define(
        DELEGATION_CHECK,
        LONG,
        HOUR_MS,
        atLeast(1),
        LOW,
        "The pause between two removals of expired delegation tokens.");
  }

  /** Whether the node has a secret key for delegation tokens. */
  static boolean hasDelegationKey(Values values) {
    return !values.password(DELEGATION_KEY).orElse("").isEmpty();
  }
}
