package io.barnabas.conformance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.BufferedReader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * A Kafka client in another language, or a browser, which has to be installed. Where it is missing,
 * its tests are skipped and say what to install. With {@code -Dforeign.clients=required}, as in
 * {@code .ci/run}, they fail instead.
 */
enum ForeignClient {
  KCAT("Debian's kcat"),
  CONFLUENT_PYTHON("Debian's python3-confluent-kafka"),
  KAFKA_PYTHON("Debian's python3-kafka"),
  PYTHON_SERIALIZERS("conda-forge's python-confluent-kafka, as .ci/install does"),
  JAVASCRIPT_SERIALIZERS(
      "Node.js, and run 'npm install' in testing/conformance/src/test/javascript"),
  KAFKAJS("Node.js, and run 'npm install' in testing/conformance/src/test/javascript"),
  KERBEROS("Debian's KDC and libsasl2-modules-gssapi-mit, as .ci/install does"),
  BROWSER("Debian's chromium and chromium-driver"),

  /** Kafka's Java clients before 3.9.1 authenticate only with a JDK of their time. */
  OLD_JAVA("Debian's openjdk-17-jdk-headless");

  /** Debian's packages are for the system's own Python. */
  static final String PYTHON = "/usr/bin/python3";

  /** Debian's release of Confluent's client is too old for GUIDs, references and associations. */
  static final String NEW_PYTHON = "../../target/confluent-python/bin/python";

  private static final String NO_OLD_JAVA = "java-17";
  private static final int LIMIT_SECONDS = 300;

  private final String toInstall;

  ForeignClient(String toInstall) {
    this.toInstall = toInstall;
  }

  /**
   * The program java of a JDK that has the old interfaces for JAAS, as Debian knows it; a name that
   * no program has if there is none.
   */
  static String oldJava() {
    try {
      Process compilers = new ProcessBuilder("update-alternatives", "--list", "javac").start();
      try (BufferedReader lines = compilers.inputReader(StandardCharsets.UTF_8)) {
        return lines
            .lines()
            .filter(line -> line.contains("java-17-") || line.contains("java-21-"))
            .findFirst()
            .map(line -> Path.of(line).resolveSibling("java").toString())
            .orElse(NO_OLD_JAVA);
      }
    } catch (IOException e) {
      // Systems without Debian's packages do not have that program.
      return NO_OLD_JAVA;
    }
  }

  /** A command that ends with 0 if the client is installed. */
  private List<String> check() {
    return switch (this) {
      case KCAT -> List.of("kcat", "-V");
      case CONFLUENT_PYTHON -> List.of(PYTHON, "-c", "import confluent_kafka");
      case KAFKA_PYTHON -> List.of(PYTHON, "-c", "import kafka");
      case PYTHON_SERIALIZERS -> List.of(NEW_PYTHON, "--version");
      case JAVASCRIPT_SERIALIZERS ->
          List.of("test", "-d", "src/test/javascript/node_modules/@confluentinc/schemaregistry");
      case KAFKAJS ->
          List.of("node", "-e", "require('./src/test/javascript/node_modules/kafkajs')");
      case KERBEROS -> List.of("test", "-x", Kdc.PROGRAMS + "/sbin/krb5kdc");
      case BROWSER -> List.of("sh", "-c", "command -v chromium && command -v chromedriver");
      case OLD_JAVA -> List.of(oldJava(), "-version");
    };
  }

  /** Skips the running test if the client is missing, or fails it if all clients are required. */
  void mustBeInstalled() throws InterruptedException {
    String missing = "This client is missing: install " + toInstall;
    if (System.getProperty("foreign.clients", "optional").equals("required")) {
      assertThat(isInstalled()).as(missing).isTrue();
    } else {
      assumeTrue(isInstalled(), missing);
    }
  }

  private boolean isInstalled() throws InterruptedException {
    Process process;
    try {
      process =
          new ProcessBuilder(check())
              .redirectErrorStream(true)
              .redirectOutput(ProcessBuilder.Redirect.DISCARD)
              .start();
    } catch (IOException e) {
      // There is no such program.
      return false;
    }
    try {
      return process.waitFor(LIMIT_SECONDS, TimeUnit.SECONDS) && process.exitValue() == 0;
    } finally {
      process.destroyForcibly();
    }
  }
}
