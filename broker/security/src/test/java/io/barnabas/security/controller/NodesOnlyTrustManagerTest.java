package io.barnabas.security.controller;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.barnabas.net.tls.TlsEngines;
import io.barnabas.quorum.ratis.transport.RatisTls;
import io.barnabas.security.settings.SecuritySettings;
import io.barnabas.settings.NodeSettings;
import io.barnabas.settings.SettingCatalog;
import io.barnabas.world.real.RealWorld;
import io.barnabas.world.simulated.fixtures.Certificates;
import java.nio.file.Path;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;
import javax.net.ssl.X509TrustManager;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Which certificates the quorum's listener takes. All of them are trusted. */
@Tag("soak")
class NodesOnlyTrustManagerTest {
  @TempDir Path directory;

  /** Whether alice may connect, whose certificate is for n1 to n3. */
  private void connect(Map<String, String> more) throws Exception {
    connect("alice", more);
  }

  private static RatisTls load(Certificates certificates, String client, Map<String, String> more)
      throws Exception {
    Map<String, String> settings = new TreeMap<>(certificates.showing("node"));
    settings.putAll(certificates.trustingIn("node", client));
    settings.put("listeners", "PLAINTEXT://h:9092,CONTROLLER://h:9093");
    settings.put("listener.security.protocol.map", "PLAINTEXT:PLAINTEXT,CONTROLLER:SSL");
    settings.put("controller.quorum.voters", "1@h:9093");
    settings.putAll(more);
    return QuorumTls.load(
            RealWorld.create(), SettingCatalog.of(SecuritySettings.ALL).parse(settings))
        .forRatis();
  }

  private void connect(String client, Map<String, String> more) throws Exception {
    Certificates certificates = new Certificates(directory);
    RatisTls.Managers tls = (RatisTls.Managers) load(certificates, client, more);
    Map<String, String> ofClient = new HashMap<>(certificates.showing(client));
    ofClient.put("listeners", "SSL://n1:9092");
    NodeSettings parsed = SettingCatalog.of(SecuritySettings.ALL).parse(ofClient);
    TlsEngines shown = TlsEngines.load(SecuritySettings.of(parsed).tls("SSL").orElseThrow());
    X509Certificate certificate = (X509Certificate) shown.keyStore().getCertificate("it");
    ((X509TrustManager) tls.trusted())
        .checkClientTrusted(new X509Certificate[] {certificate}, "EC");
  }

  private void assertRefused(Map<String, String> more) {
    assertThatThrownBy(() -> connect(more))
        .isInstanceOf(CertificateException.class)
        .hasMessageContaining("User:CN=alice is not that of a node");
  }

  private void assertTaken(Map<String, String> more) {
    assertThatCode(() -> connect(more)).doesNotThrowAnyException();
  }

  @Test
  void aUsersCertificateIsRefusedWhereAccessRulesAreEnforced() {
    Map<String, String> enforced =
        new TreeMap<>(
            Map.of(
                "authorizer.class.name",
                "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
                "super.users",
                "User:ANONYMOUS"));
    assertRefused(enforced);
    enforced.put("super.users", "User:ANONYMOUS;User:CN=alice");
    assertTaken(enforced);
    enforced.put("super.users", "User:ANONYMOUS");
    enforced.put("controller.quorum.voters", "1@h:9093,2@N2:9093");
    assertTaken(enforced);
    enforced.put("controller.quorum.voters", "1@h:9093");
    enforced.put("controller.quorum.nodes.only", "false");
    assertTaken(enforced);
  }

  /** Kafka's own examples make such certificates. */
  @Test
  void aControllersHostMayBeInTheCommonName() {
    Map<String, String> strict = new TreeMap<>(Map.of("controller.quorum.nodes.only", "true"));
    assertThatThrownBy(() -> connect("nameless", strict)).isInstanceOf(CertificateException.class);
    strict.put("controller.quorum.voters", "1@h:9093,2@nameless:9093");
    assertThatCode(() -> connect("nameless", strict)).doesNotThrowAnyException();
  }

  @Test
  void aSubjectWithoutACommonNameAdmitsNoOtherHost() throws Exception {
    Map<String, String> strict = new Certificates(directory).showing("O=shop@n1");
    strict.put("controller.quorum.nodes.only", "true");
    assertThatThrownBy(() -> connect("O=shop@till", strict))
        .isInstanceOf(CertificateException.class)
        .hasMessageContaining("[till] is not that of a node");
    assertThatCode(() -> connect("O=shop@n1", strict)).doesNotThrowAnyException();
  }

  @Test
  void plainTextIsTakenOnlyOnTheWayToTls() throws Exception {
    Certificates certificates = new Certificates(directory);
    String mode = "controller.quorum.tls.mode";
    assertThat(load(certificates, "alice", Map.of(mode, "allowed")))
        .isInstanceOf(RatisTls.BesidePlainText.class)
        .returns(false, RatisTls::connectsWithTls);
    assertThat(load(certificates, "alice", Map.of(mode, "preferred")))
        .isInstanceOf(RatisTls.BesidePlainText.class)
        .returns(true, RatisTls::connectsWithTls);
    assertThat(load(certificates, "alice", Map.of())).isInstanceOf(RatisTls.Managers.class);
  }

  @Test
  void withoutAclsAUsersCertificateIsRefusedOnlyIfNodesOnlyIsSet() {
    assertTaken(Map.of());
    assertRefused(Map.of("controller.quorum.nodes.only", "true"));
  }
}
