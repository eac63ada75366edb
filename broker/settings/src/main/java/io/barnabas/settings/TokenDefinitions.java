package io.barnabas.settings;

import static org.apache.kafka.common.config.ConfigDef.Importance.LOW;
import static org.apache.kafka.common.config.ConfigDef.Importance.MEDIUM;
import static org.apache.kafka.common.config.ConfigDef.Range.atLeast;
import static org.apache.kafka.common.config.ConfigDef.Type.INT;
import static org.apache.kafka.common.config.ConfigDef.Type.LIST;
import static org.apache.kafka.common.config.ConfigDef.Type.LONG;
import static org.apache.kafka.common.config.ConfigDef.Type.STRING;

import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigException;

/** The settings of logins with tokens (OAUTHBEARER). */
final class TokenDefinitions {
  /** All of these may be given for one listener, or one mechanism of it. */
  static final String PREFIX = "sasl.oauthbearer.";

  static final String KEYS = PREFIX + "jwks.endpoint.url";
  static final String ISSUER = PREFIX + "expected.issuer";
  static final String AUDIENCE = PREFIX + "expected.audience";
  static final String USER_CLAIM = PREFIX + "sub.claim.name";
  static final String SCOPE_CLAIM = PREFIX + "scope.claim.name";
  static final String CLOCK_SKEW = PREFIX + "clock.skew.seconds";
  static final String REFRESH = PREFIX + "jwks.endpoint.refresh.ms";
  static final String RETRY = PREFIX + "jwks.endpoint.retry.backoff.ms";
  static final String MAX_RETRY = PREFIX + "jwks.endpoint.retry.backoff.max.ms";
  static final String HANDLER = "sasl.server.callback.handler.class";

  private static final String OWN_HANDLER = "OAuthBearerValidatorCallbackHandler";

  /** Kafka's default for PLAIN, which files sometimes spell out. */
  private static final String PLAIN_HANDLER =
      "org.apache.kafka.common.security.plain.internals.PlainServerCallbackHandler";

  private TokenDefinitions() {}

  static void define(ConfigDef d) {
    d.define(
        KEYS,
        STRING,
        "",
        MEDIUM,
        "The location of the keys that verify clients' tokens, for listeners with"
            + " OAUTHBEARER: an address of the issuer with https:, or a file like"
            + " file:///etc/keys.json. The content is a JWKS. This and all other"
            + " sasl.oauthbearer settings may be given for a listener, or a mechanism of it, as"
            + " sasl.jaas.config is.");
    d.define(
        ISSUER,
        STRING,
        "",
        MEDIUM,
        "The issuer (iss) that tokens must name. Must be given for listeners with OAUTHBEARER.");
    d.define(
        AUDIENCE,
        LIST,
        "",
        MEDIUM,
        "Tokens must be for one of these audiences (aud). Must be given for listeners with"
            + " OAUTHBEARER.");
    d.define(USER_CLAIM, STRING, "sub", LOW, "The claim of a token that names the user.");
    d.define(
        SCOPE_CLAIM,
        STRING,
        "scope",
        LOW,
        "The claim of a token with its scopes. They give no rights: access rules do.");
    d.define(
        CLOCK_SKEW,
        INT,
        30,
        atLeast(0),
        LOW,
        "How far the clocks of the tokens' issuer and of this node may differ.");
    d.define(
        REFRESH,
        LONG,
        3_600_000L,
        atLeast(1),
        LOW,
        "The pause between two reads of the tokens' keys. A token with an unknown key causes one at"
            + " once. A file is read every 30 s.");
    d.define(
        RETRY,
        LONG,
        100L,
        atLeast(1),
        LOW,
        "The pause after a failed read of the tokens' keys. It doubles with each further failure.");
    d.define(MAX_RETRY, LONG, 10_000L, atLeast(1), LOW, "The longest pause after a failed read.");
    d.define(
        HANDLER,
        STRING,
        "",
        ConfigDef.LambdaValidator.with(
            TokenDefinitions::checkHandler, () -> "empty or " + OWN_HANDLER),
        LOW,
        "The class that checks logins. The node accepts only Apache Kafka's classes for PLAIN and"
            + " signed tokens, and makes their checks without this setting, too. It loads no"
            + " other classes.");
  }

  /** The type as Kafka tells it. The class itself is not loaded. */
  static ConfigDef.Type type(ConfigDef.ConfigKey key) {
    return key.name.equals(HANDLER) ? ConfigDef.Type.CLASS : key.type;
  }

  private static void checkHandler(String name, Object value) {
    String handler = String.valueOf(value).trim();
    boolean isOwn =
        handler.startsWith("org.apache.kafka.common.security.oauthbearer.")
            && handler.endsWith("." + OWN_HANDLER);
    if (!handler.isEmpty() && !isOwn && !handler.equals(PLAIN_HANDLER)) {
      throw new ConfigException("%s: %s".formatted(name, MissingFeatures.SASL));
    }
  }
}
