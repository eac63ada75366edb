package io.barnabas.security.controller;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.quorum.ratis.transport.RatisTls;
import io.barnabas.security.settings.SecuritySettings;
import io.barnabas.settings.SettingCatalog;
import io.barnabas.world.real.RealWorld;
import io.barnabas.world.simulated.fixtures.Certificates;
import io.barnabas.world.tasks.TaskBoard;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.HashMap;
import java.util.Map;
import javax.net.ssl.X509KeyManager;
import javax.net.ssl.X509TrustManager;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The managers that Ratis got at its start follow the files. */
@Tag("slow")
class QuorumTlsTest {
  private static final String KEYS = "ssl.keystore.location";
  private static final String TRUSTED = "ssl.truststore.location";

  @TempDir Path directory;

  @Test
  void validNewFilesCountWithoutARestart() throws Exception {
    Certificates certificates = new Certificates(directory);
    Map<String, String> settings = certificates.inPemFiles("old", "old");
    QuorumTls tls = load(settings);
    RatisTls.Managers managers = (RatisTls.Managers) tls.forRatis();

    replace(file(settings, KEYS), "no key");
    tls.reloadIfChanged(new TaskBoard(() -> 0));
    assertShowsAndTrusts(managers, "CN=old");

    Map<String, String> renewed = certificates.inPemFiles("renewed", "renewed");
    copy(renewed, settings, KEYS);
    copy(renewed, settings, TRUSTED);
    tls.reloadIfChanged(new TaskBoard(() -> 0));
    assertShowsAndTrusts(managers, "CN=renewed");
  }

  /** The quorum's TLS of a node with these key and trust stores. */
  static QuorumTls load(Map<String, String> stores) throws Exception {
    Map<String, String> settings = new HashMap<>(stores);
    settings.put("listeners", "PLAINTEXT://h:9092,CONTROLLER://h:9093");
    settings.put("listener.security.protocol.map", "PLAINTEXT:PLAINTEXT,CONTROLLER:SSL");
    settings.put("controller.quorum.voters", "1@h:9093");
    return QuorumTls.load(
        RealWorld.create(), SettingCatalog.of(SecuritySettings.ALL).parse(settings));
  }

  private static void assertShowsAndTrusts(RatisTls.Managers managers, String name) {
    X509KeyManager keys = (X509KeyManager) managers.keys();
    assertThat(keys.getCertificateChain(keys.chooseServerAlias("EC", null, null)))
        .extracting(each -> each.getSubjectX500Principal().getName())
        .containsExactly(name);
    assertThat(((X509TrustManager) managers.trusted()).getAcceptedIssuers())
        .extracting(each -> each.getSubjectX500Principal().getName())
        .containsExactly(name);
  }

  private static void copy(Map<String, String> from, Map<String, String> to, String setting)
      throws IOException {
    replace(file(to, setting), Files.readString(file(from, setting)));
  }

  /** Writes a file, and makes sure that its time changes. */
  static void replace(Path file, String text) throws IOException {
    FileTime before = Files.getLastModifiedTime(file);
    Files.writeString(file, text);
    Files.setLastModifiedTime(file, FileTime.fromMillis(before.toMillis() + 1_000));
  }

  private static Path file(Map<String, String> settings, String setting) {
    return Path.of(settings.getOrDefault(setting, ""));
  }
}
