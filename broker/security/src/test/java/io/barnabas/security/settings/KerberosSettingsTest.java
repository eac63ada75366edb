package io.barnabas.security.settings;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.barnabas.net.sasl.KerberosAccount;
import io.barnabas.net.sasl.TicketRenewal;
import io.barnabas.settings.NodeSettings;
import io.barnabas.settings.SettingCatalog;
import io.barnabas.settings.SettingsException;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The settings of Kerberos, which are read without a keytab or a KDC. */
class KerberosSettingsTest {
  private static final String JAAS = "listener.name.clients.gssapi.sasl.jaas.config";
  private static final String MODULE = KerberosAccount.LOGIN_MODULE + " required ";

  private static NodeSettings parse(Map<String, String> more) throws SettingsException {
    Map<String, String> given = new HashMap<>();
    given.put("listeners", "CLIENTS://h:9092,CONTROLLER://h:9093");
    given.put(
        "listener.security.protocol.map",
        "CLIENTS:SASL_PLAINTEXT,CONTROLLER:PLAINTEXT,PLAINTEXT:PLAINTEXT");
    given.put("controller.quorum.voters", "1@h:9093");
    given.put(JAAS, MODULE + "useKeyTab=true keyTab=\"/k\" principal=\"log/h@R\" serviceName=log;");
    given.put("sasl.kerberos.principal.to.local.rules", "RULE:[2:$1@$0](.*@R)s/@R/-node/");
    given.put("authorizer.class.name", "org.apache.kafka.metadata.authorizer.StandardAuthorizer");
    given.put("super.users", "User:log-node");
    given.putAll(more);
    return SettingCatalog.of(SecuritySettings.ALL).parse(given);
  }

  @Test
  void kerberosIsTheDefaultAndNoWayIntoTheConsole() throws SettingsException {
    SecuritySettings security = SecuritySettings.of(parse(Map.of()));

    assertThat(security.nodesUser().orElseThrow().userName()).contains("log-node");
    assertThat(security.acceptsLoginWithoutCertificate("CLIENTS")).isFalse();
    assertThat(
            SecuritySettings.of(parse(Map.of("sasl.enabled.mechanisms", "GSSAPI,SCRAM-SHA-512")))
                .acceptsLoginWithoutCertificate("CLIENTS"))
        .isTrue();
  }

  @Test
  void nodesUseTheListenerPlaintextUnlessAnotherIsNamedAsInKafka() throws SettingsException {
    NodeSettings settings =
        parse(
            Map.of(
                "listeners", "CLIENTS://h:9092,PLAINTEXT://h:9094,CONTROLLER://h:9093",
                "super.users", "User:ANONYMOUS"));

    assertThat(settings.cluster().interBrokerListener()).isEqualTo("PLAINTEXT");
  }

  @Test
  void onlyTheTimesOfRenewalCanBeChangedByARequest() throws SettingsException {
    SettingCatalog catalog = SettingCatalog.of(SecuritySettings.ALL);
    NodeSettings changed = parse(Map.of()).with(Map.of("sasl.kerberos.ticket.renew.jitter", "0.1"));

    assertThat(SecuritySettings.of(changed).ticketRenewal())
        .isEqualTo(new TicketRenewal(0.8, 0.1, 60_000));
    assertThat(catalog.ofBrokers().changeable().names())
        .filteredOn(name -> name.contains("kerberos"))
        .containsExactlyInAnyOrder(
            "sasl.kerberos.ticket.renew.window.factor",
            "sasl.kerberos.ticket.renew.jitter",
            "sasl.kerberos.min.time.before.relogin");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          super.users | User:log | must contain User:log-node
          sasl.kerberos.service.name | kafka | has serviceName=log
          sasl.kerberos.principal.to.local.rules | RULE:wrong | must have rules like
          JAAS | useTicketCache=true; | no keytab and principal
          JAAS | useKeyTab=true principal="*"; | Nodes authenticate at
          JAAS | useKeyTab | must be text like
          mirror.kerberos.jaas.config | useKeyTab=true; | must be text like
          """)
  void aSettingThatCannotWorkIsExplained(String name, String value, String explanation) {
    String setting = name.replace("JAAS", JAAS);
    String text = setting.endsWith("jaas.config") ? MODULE + value : value;

    assertThatThrownBy(() -> parse(Map.of(setting, text))).hasMessageContaining(explanation);
  }
}
