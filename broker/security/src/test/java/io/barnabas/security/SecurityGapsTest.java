package io.barnabas.security;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.security.settings.SecuritySettings;
import io.barnabas.settings.SettingCatalog;
import io.barnabas.settings.SettingsException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class SecurityGapsTest {
  private static List<String> gaps(String host, String protocol, String... more)
      throws SettingsException {
    Map<String, String> settings = new HashMap<>();
    settings.put("node.id", "1");
    settings.put("controller.quorum.voters", "1@h:9093");
    settings.put(
        "listeners", "CLIENTS://h:9092,NODES://h:9094,CONTROLLER://%s:9093".formatted(host));
    settings.put("advertised.listeners", "CLIENTS://h:9092,NODES://h:9094,CONTROLLER://h:9093");
    settings.put("inter.broker.listener.name", "NODES");
    settings.put("listener.security.protocol.map", "CLIENTS:SSL,NODES:SSL,CONTROLLER:" + protocol);
    settings.put("ssl.keystore.type", "PEM");
    settings.put("ssl.keystore.location", "node.pem");
    settings.put("ssl.truststore.type", "PEM");
    settings.put("ssl.truststore.location", "ca.pem");
    settings.put("ssl.client.auth", "required");
    settings.put(
        "authorizer.class.name", "org.apache.kafka.metadata.authorizer.StandardAuthorizer");
    for (int i = 0; i < more.length; i += 2) {
      settings.put(more[i], more[i + 1]);
    }
    return SecurityGaps.find(SettingCatalog.of(SecuritySettings.ALL).parse(settings));
  }

  @Test
  void aQuorumWithoutTlsIsOpenToAllThatReachIt() throws SettingsException {
    assertThat(gaps("", "PLAINTEXT")).hasSize(1);
    assertThat(gaps("127.0.0.1", "PLAINTEXT")).isEmpty();
    assertThat(gaps("", "PLAINTEXT", "authorizer.class.name", "")).isEmpty();
  }

  @Test
  void aQuorumThatStillTakesPlainTextIsOpen() throws SettingsException {
    for (String mode : List.of("allowed", "preferred")) {
      assertThat(gaps("", "SSL", "controller.quorum.tls.mode", mode))
          .singleElement()
          .asString()
          .contains("takes connections without TLS");
    }
  }

  @Test
  void aQuorumThatAdmitsUsersCertificatesIsAGap() throws SettingsException {
    assertThat(gaps("", "SSL")).isEmpty();
    String[] taken = {"controller.quorum.nodes.only", "false", "node.id", "1"};
    assertThat(gaps("", "SSL", taken)).hasSize(1);
    taken[2] = "listener.name.clients.ssl.client.auth";
    taken[3] = "none";
    assertThat(gaps("", "SSL", taken)).isEmpty();
    taken[2] = "listener.name.clients.ssl.truststore.location";
    taken[3] = "users.pem";
    assertThat(gaps("", "SSL", taken)).isEmpty();
  }

  @Test
  void aListenerWithoutAuthenticationIsOpenIfNodesNeedNoneEither() throws SettingsException {
    String[] open = {
      "super.users",
      "User:ANONYMOUS",
      "listener.name.clients.ssl.client.auth",
      "requested",
      "listener.name.clients.ssl.truststore.location",
      "users.pem"
    };
    assertThat(gaps("", "SSL", open))
        .singleElement()
        .asString()
        .contains("CLIENTS has no authentication, and super.users has User:ANONYMOUS");
    open[3] = "required";
    assertThat(gaps("", "SSL", open)).isEmpty();
  }
}
