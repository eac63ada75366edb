package io.barnabas.net.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.barnabas.world.simulated.fixtures.Certificates;
import io.barnabas.world.tasks.TaskBoard;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.security.KeyPairGenerator;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The listeners and the quorum load their keys in this one way. */
@Tag("slow")
class TlsFilesTest {
  @TempDir static Path directory;

  private static String pair;

  @BeforeAll
  static void make() throws Exception {
    new Certificates(directory).inPemFiles("node");
    pair = Files.readString(directory.resolve("node.pem"));
  }

  /** The node's certificate behind another key. */
  private static String withKey(String label, byte[] key) {
    return "-----BEGIN %s-----\n%s\n-----END %s-----\n%s"
        .formatted(
            label,
            Base64.getMimeEncoder().encodeToString(key),
            label,
            pair.substring(pair.indexOf("-----BEGIN CERTIFICATE")));
  }

  private static byte[] newKey(String algorithm, int bits) throws Exception {
    KeyPairGenerator generator = KeyPairGenerator.getInstance(algorithm);
    generator.initialize(bits);
    return generator.generateKeyPair().getPrivate().getEncoded();
  }

  private static TlsSettings written(String text, long modifiedMs) throws IOException {
    Path file = Files.writeString(directory.resolve("in-use.pem"), text);
    Files.setLastModifiedTime(file, FileTime.fromMillis(modifiedMs));
    return new TlsSettings(
        "SSL",
        Map.of(
            "ssl.protocol", "TLSv1.3",
            "ssl.cipher.suites", List.of(),
            "ssl.enabled.protocols", List.of(),
            "ssl.keystore.type", "PEM",
            "ssl.keystore.location", file.toString()));
  }

  @ParameterizedTest
  @CsvSource({"EC,384", "EC,256", "RSA,1024"})
  void aKeyThatDoesNotMatchItsCertificateIsRefused(String algorithm, int bits) throws Exception {
    TlsSettings settings = written(withKey("PRIVATE KEY", newKey(algorithm, bits)), 0);
    assertThatThrownBy(() -> TlsEngines.load(settings))
        .isInstanceOf(TlsException.class)
        .hasMessageContainingAll("listener SSL", "does not match its certificate");
  }

  @Test
  void theOldPairStaysInUseUntilTheFileHasAPairAgain() throws Exception {
    TaskBoard tasks = new TaskBoard(() -> 0);
    TlsFiles files = new TlsFiles(TlsEngines.load(written(pair, 0)));
    List<TlsEngines> taken = new ArrayList<>();
    written(withKey("PRIVATE KEY", newKey("EC", 384)), 1_000);
    files.reloadIfChanged(tasks, taken::add);
    assertThat(taken).isEmpty();
    assertThat(tasks.outcomes().getFirst().failures()).hasSize(1);
    written(pair, 2_000);
    files.reloadIfChanged(tasks, taken::add);
    assertThat(taken).hasSize(1);
    assertThat(tasks.outcomes().getFirst().failures()).isEmpty();
  }

  /** PKCS#8 wraps the older form of a key, which begins after a head of a fixed size. */
  @ParameterizedTest
  @CsvSource({"RSA,1024,26", "EC,256,28"})
  void aKeyInAnOlderFormGetsTheCommandThatConvertsIt(String algorithm, int bits, int headBytes)
      throws Exception {
    byte[] key = newKey(algorithm, bits);
    byte[] older = Arrays.copyOfRange(key, headBytes, key.length);
    TlsSettings settings = written(withKey(algorithm + " PRIVATE KEY", older), 0);
    assertThatThrownBy(() -> TlsEngines.load(settings))
        .hasMessageContaining("openssl pkcs8 -topk8");
  }
}
