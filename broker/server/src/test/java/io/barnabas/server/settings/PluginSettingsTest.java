package io.barnabas.server.settings;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.barnabas.server.NodeCatalog;
import io.barnabas.settings.GivenSetting;
import io.barnabas.settings.GivenSetting.Use;
import io.barnabas.settings.NodeSettings;
import io.barnabas.settings.PluginSettings;
import io.barnabas.settings.SettingsException;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.kafka.common.config.ConfigData;
import org.apache.kafka.common.config.provider.ConfigProvider;
import org.apache.kafka.common.security.authenticator.DefaultKafkaPrincipalBuilder;
import org.apache.kafka.server.policy.CreateTopicPolicy;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PluginSettingsTest {
  private static final Map<String, String> SASL =
      Map.of(
          "listeners", "SASL_PLAINTEXT://127.0.0.1:9092",
          "sasl.enabled.mechanisms", "SCRAM-SHA-256");

  /** Supplies each key in capitals, and fails for the path "down". */
  public static final class Capitals implements ConfigProvider {
    private String suffix = "";

    @Override
    public void configure(Map<String, ?> parameters) {
      suffix = String.valueOf(parameters.get("suffix"));
    }

    @Override
    public ConfigData get(String path) {
      return get(path, Set.of());
    }

    @Override
    public ConfigData get(String path, Set<String> keys) {
      if (path.equals("down")) {
        throw new NoClassDefFoundError("io/fabric8/Client");
      }
      return new ConfigData(
          keys.stream()
              .collect(Collectors.toMap(key -> key, key -> key.toUpperCase(Locale.ROOT) + suffix)));
    }

    @Override
    public void close() {}
  }

  /** A policy that allows every topic. */
  public static final class AnyTopic implements CreateTopicPolicy {
    @Override
    public void configure(Map<String, ?> configs) {}

    @Override
    public void validate(RequestMetadata topic) {}

    @Override
    public void close() {}
  }

  private static GivenSetting verdict(Map<String, String> others, String name, String value) {
    Map<String, String> given = new HashMap<>(others);
    given.put(name, value);
    return NodeCatalog.SETTINGS.verdicts(given).stream()
        .filter(each -> each.name().equals(name))
        .findAny()
        .orElseThrow();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          authorizer.class.name | WRONG | is in none of the 0 jars
          principal.builder.class | WRONG | is in none of the 0 jars
          create.topic.policy.class.name | WRONG | is in none of the 0 jars
          alter.config.policy.class.name | WRONG | is in none of the 0 jars
          sasl.oauthbearer.jwt.validator.class | WRONG | is in none of the 0 jars
          listener.name.sasl_plaintext.plain.sasl.server.callback.handler.class | WRONG | none of
          listener.name.sasl_plaintext.gssapi.sasl.login.class | NOT_HERE | Kerberos is built in
          sasl.server.callback.handler.class | NOT_HERE | No client would be checked
          sasl.login.class | WITHOUT_EFFECT | Nodes do not authenticate
          listener.name.sasl_plaintext.plain.sasl.login.class | WITHOUT_EFFECT | Nodes do not
          opa.authorizer.url | NOT_HERE | Only an authorizer plug-in would enforce it
          strimzi.authorization.client.id | NOT_HERE | Only an authorizer plug-in would enforce it
          metric.reporters | NOT_HERE | Metrics reporters are not loaded
          client.quota.callback.class | NOT_HERE | no others
          ssl.engine.factory.class | NOT_HERE | the JDK encrypts
          """)
  void aClassThatWouldNotRunIsNeverTakenSilently(String name, Use use, String sentence) {
    GivenSetting verdict = verdict(SASL, name, "org.example.Missing");
    assertThat(verdict.use()).isEqualTo(use);
    assertThat(verdict.sentence()).contains(sentence);
  }

  @Test
  void unknownSettingsGoToPluginsUnlessTheyLookLikeTypos() throws SettingsException {
    Map<String, String> policy =
        Map.of(
            "create.topic.policy.class.name",
            AnyTopic.class.getName(),
            "example.max.partitions",
            "5");
    assertThat(verdict(Map.of(), "example.max.partitions", "5").use()).isEqualTo(Use.UNKNOWN);
    assertThat(verdict(policy, "example.max.partitions", "5").use()).isEqualTo(Use.FOR_PLUGINS);
    assertThat(verdict(policy, "log.retention.hour", "5").use()).isEqualTo(Use.UNKNOWN);
    assertThat(verdict(policy, "opa.authorizer.url", "x").use()).isEqualTo(Use.NOT_HERE);
    assertThat(NodeCatalog.SETTINGS.parse(policy).originals()).containsAllEntriesOf(policy);
  }

  @Test
  void kafkasDefaultClassesAreNoPlugins() throws SettingsException {
    NodeSettings settings =
        NodeCatalog.SETTINGS.parse(
            Map.of(
                "authorizer.class.name", "kafka.security.authorizer.AclAuthorizer",
                "principal.builder.class", DefaultKafkaPrincipalBuilder.class.getName(),
                "create.topic.policy.class.name", " "));
    assertThat(settings.part(PluginSettings.class).classes()).isEmpty();
  }

  @Test
  void aConfigProviderResolvesTheNodesFileButNoClientsPlaceholder() throws SettingsException {
    Map<String, String> given = new HashMap<>();
    given.put("config.providers", "own");
    given.put("config.providers.own.class", Capitals.class.getName());
    given.put("config.providers.own.param.suffix", "-1");
    given.put("config.providers.own.param.allowed.paths", "zones");
    given.put("broker.rack", "${own:zones:west}");
    NodeSettings settings = NodeCatalog.SETTINGS.parse(given);
    assertThat(settings.rack()).contains("WEST-1");
    assertThat(settings.with(Map.of("log.retention.ms", "5")).rack()).contains("WEST-1");
    assertThatThrownBy(() -> settings.resolvePlaceholder("own", "${own:zones:west}"))
        .hasMessageContaining("must be FileConfigProvider");

    given.put("broker.rack", "${own:down:west}");
    assertThatThrownBy(() -> NodeCatalog.SETTINGS.parse(given))
        .hasMessageContainingAll(
            "config.providers.own.class", "io/fabric8/Client", "Add the library");
  }
}
