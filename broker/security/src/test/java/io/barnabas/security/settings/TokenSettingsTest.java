package io.barnabas.security.settings;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.barnabas.net.sasl.SaslSettings.Mechanism;
import io.barnabas.net.sasl.TokenSettings;
import io.barnabas.settings.SettingCatalog;
import io.barnabas.settings.SettingsException;
import java.net.URI;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Settings of listeners with OAUTHBEARER, as people have them in Kafka's files. */
class TokenSettingsTest {
  private static final String KEYS = "sasl.oauthbearer.jwks.endpoint.url";
  private static final String OF_MECHANISM = "listener.name.clients.oauthbearer.";

  private final Map<String, String> given =
      new TreeMap<>(
          Map.of(
              "listeners",
              "CLIENTS://h:9092",
              "listener.security.protocol.map",
              "CLIENTS:SASL_PLAINTEXT",
              "sasl.enabled.mechanisms",
              "OAUTHBEARER",
              KEYS,
              "https://issuer.example.org/keys",
              "sasl.oauthbearer.expected.issuer",
              "https://issuer.example.org",
              "sasl.oauthbearer.expected.audience",
              "log,other"));

  private Mechanism read() throws SettingsException {
    return SecuritySettings.of(SettingCatalog.of(SecuritySettings.ALL).parse(given))
        .sasl("CLIENTS")
        .orElseThrow()
        .mechanisms()
        .getFirst();
  }

  @Test
  void kafkasSettingsApplyToAllListenersOrToOne() throws SettingsException {
    TokenSettings tokens = read().tokens().orElseThrow();
    assertThat(tokens.claims())
        .isEqualTo(
            new TokenSettings.Claims(
                "https://issuer.example.org", Set.of("log", "other"), "sub", "scope", 30));
    assertThat(tokens.keys())
        .isEqualTo(
            new TokenSettings.Keys(
                URI.create("https://issuer.example.org/keys"), 3_600_000, 100, 10_000, Map.of()));
    given.put(
        OF_MECHANISM + "sasl.jaas.config",
        "org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginModule required"
            + " ssl.truststore.type=\"PEM\" ssl.truststore.location=\"/ca.pem\";");
    given.put(OF_MECHANISM + KEYS, "file:///keys.json");
    given.put(OF_MECHANISM + "connections.max.reauth.ms", "5000");
    given.put(
        OF_MECHANISM + "sasl.server.callback.handler.class",
        "org.apache.kafka.common.security.oauthbearer.OAuthBearerValidatorCallbackHandler");
    given.put("listener.name.clients.sasl.oauthbearer.sub.claim.name", "email");
    Mechanism own = read();
    assertThat(own.maxSessionMs()).isEqualTo(5_000);
    assertThat(own.tokens().orElseThrow().claims().user()).isEqualTo("email");
    assertThat(own.tokens().orElseThrow().keys().address())
        .isEqualTo(URI.create("file:///keys.json"));
    assertThat(own.tokens().orElseThrow().keys().tls())
        .isEqualTo(Map.of("ssl.truststore.type", "PEM", "ssl.truststore.location", "/ca.pem"));
  }

  @ParameterizedTest
  @CsvSource({
    "sasl.oauthbearer.jwks.endpoint.url,set sasl.oauthbearer.jwks.endpoint.url",
    "sasl.oauthbearer.expected.issuer,set sasl.oauthbearer.expected.issuer",
    "sasl.oauthbearer.expected.audience,set sasl.oauthbearer.expected.audience"
  })
  void aStartWithoutKeysIssuerOrAudienceSaysWhatToSet(String setting, String sentence) {
    given.put("sasl.oauthbearer.allow.unverified.issuer", "true");
    given.put("sasl.oauthbearer.allow.unverified.audience", "true");
    given.remove(setting);
    assertThatThrownBy(this::read).hasMessageContaining(sentence);
    given.put(setting, " ");
    assertThatThrownBy(this::read).hasMessageContaining(sentence);
  }

  @ParameterizedTest
  @CsvSource({
    "sasl.oauthbearer.jwks.endpoint.url,ftp://h/keys,https://issuer.example.org/keys",
    "sasl.oauthbearer.jwks.endpoint.url,keys.json,file:///etc/keys.json",
    "sasl.oauthbearer.jwks.endpoint.url,a b,file:///etc/keys.json",
    "sasl.server.callback.handler.class,org.example.Mine,OAUTHBEARER",
    "listener.name.clients.oauthbearer.sasl.jaas.config,x,OAuthBearerLoginModule required;"
  })
  void whatCannotBeIsExplained(String setting, String value, String sentence) {
    given.put(setting, value);
    assertThatThrownBy(this::read).hasMessageContaining(setting).hasMessageContaining(sentence);
  }

  private void giveOptions(String options) {
    given.put(
        OF_MECHANISM + "sasl.jaas.config",
        "org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginModule required %s;"
            .formatted(options));
  }

  @ParameterizedTest
  @CsvSource({
    "oauth.custom.claim.check",
    "oauth.username.claim",
    "oauth.username.prefix",
    "oauth.introspection.endpoint.uri",
    "oauth.check.of.a.later.release",
    "unsecuredValidatorRequiredScope"
  })
  void anOptionThatOnlyAMissingHandlerWouldEnforceIsRefused(String option) {
    giveOptions(option + "=\"private\"");
    assertThatThrownBy(this::read)
        .hasMessageContaining(OF_MECHANISM + "sasl.jaas.config")
        .hasMessageContaining(option)
        .hasMessageNotContaining("private");
  }

  @Test
  void optionsThatRestrictNoTokenAreAccepted() throws SettingsException {
    giveOptions(
        "oauth.client.id=\"node\" oauth.jwks.refresh.seconds=\"300\" oauth.username.claim=\"sub\""
            + " oauth.valid.issuer.uri=\"https://issuer.example.org\""
            + " unsecuredLoginStringClaim_sub=\"node\"");
    assertThat(read().tokens()).isPresent();
  }

  @Test
  void nodesNeedALoginToAuthenticateWithTokens() {
    given.put("listeners", "CLIENTS://h:9092,CONTROLLER://h:9093");
    given.put("listener.security.protocol.map", "CLIENTS:SASL_PLAINTEXT,CONTROLLER:PLAINTEXT");
    given.put("controller.quorum.voters", "1@h:9093");
    given.put("sasl.mechanism.inter.broker.protocol", "OAUTHBEARER");
    assertThatThrownBy(this::read).hasMessageContaining("so the node needs a token");
  }
}
