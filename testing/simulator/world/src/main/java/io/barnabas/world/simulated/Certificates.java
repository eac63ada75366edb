package io.barnabas.world.simulated;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Keys and certificates of the machines n1 to n3 and of the local host, made by the JDK's tool in a
 * directory of the real disk.
 */
public final class Certificates {
  private static final String PASSWORD = "a password of a test";
  private static final String TYPE = "PKCS12";

  private final Path directory;

  /** Makes a certificate when it is asked for first. */
  public Certificates(Path directory) {
    this.directory = directory;
  }

  private Path keys(String name) {
    return directory.resolve(name + ".p12");
  }

  /**
   * Makes a key and a self-signed certificate for the local host, unless they exist under this
   * name. The certificate "nameless" names a host only in its common name. A name like
   * "O=shop@host" gives the subject and the only host.
   */
  private KeyStore make(String name) throws Exception {
    if (!Files.exists(keys(name))) {
      run(
          "-genkeypair",
          "-keystore",
          keys(name).toString(),
          "-storepass",
          PASSWORD,
          "-alias",
          "it",
          "-keyalg",
          "EC",
          "-dname",
          name.contains("@") ? name.substring(0, name.indexOf('@')) : "CN=" + name,
          "-ext",
          switch (name) {
            case "elsewhere" -> "SAN=dns:elsewhere";
            case "nameless" -> "KeyUsage=digitalSignature";
            case String at when at.contains("@") ->
                "SAN:c=dns:" + at.substring(at.indexOf('@') + 1);
            default -> "SAN=ip:127.0.0.1,dns:localhost,dns:n1,dns:n2,dns:n3";
          });
    }
    KeyStore store = KeyStore.getInstance(TYPE);
    try (InputStream in = Files.newInputStream(keys(name))) {
      store.load(in, PASSWORD.toCharArray());
    }
    return store;
  }

  private static void run(String... arguments) throws IOException, InterruptedException {
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "keytool").toString());
    command.addAll(List.of(arguments));
    Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
    String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    if (process.waitFor() != 0) {
      throw new IOException(output);
    }
  }

  private Path trusting(String... trustedNames) throws Exception {
    Path file = directory.resolve("trust-" + String.join("-", trustedNames) + ".p12");
    KeyStore store = KeyStore.getInstance(TYPE);
    store.load(null, null);
    for (String each : trustedNames) {
      store.setCertificateEntry(each, make(each).getCertificate("it"));
    }
    try (OutputStream out = Files.newOutputStream(file)) {
      store.store(out, PASSWORD.toCharArray());
    }
    return file;
  }

  /** The settings of a client or node that shows a certificate. */
  public Map<String, String> showing(String name) throws Exception {
    make(name);
    return new TreeMap<>(
        Map.of(
            "ssl.keystore.type", TYPE,
            "ssl.keystore.location", keys(name).toString(),
            "ssl.keystore.password", PASSWORD));
  }

  /** The settings of a client or node that trusts these certificates. */
  public Map<String, String> trustingIn(String... trustedNames) throws Exception {
    return new TreeMap<>(
        Map.of(
            "ssl.truststore.type", TYPE,
            "ssl.truststore.location", trusting(trustedNames).toString(),
            "ssl.truststore.password", PASSWORD));
  }

  /** The settings of a client or node that shows a certificate and trusts these, with PEM files. */
  public Map<String, String> inPemFiles(String name, String... trustedNames) throws Exception {
    StringBuilder shown = new StringBuilder();
    KeyStore store = make(name);
    shown
        .append(pem("PRIVATE KEY", store.getKey("it", PASSWORD.toCharArray()).getEncoded()))
        .append(pem("CERTIFICATE", store.getCertificate("it").getEncoded()));
    StringBuilder trusted = new StringBuilder();
    for (String each : trustedNames) {
      trusted.append(pem("CERTIFICATE", make(each).getCertificate("it").getEncoded()));
    }
    Path keyFile = directory.resolve(name + ".pem");
    Path trustFile = directory.resolve("trust-of-" + name + ".pem");
    Files.writeString(keyFile, shown);
    Files.writeString(trustFile, trusted);
    return new TreeMap<>(
        Map.of(
            "ssl.keystore.type",
            "PEM",
            "ssl.keystore.location",
            keyFile.toString(),
            "ssl.truststore.type",
            "PEM",
            "ssl.truststore.location",
            trustFile.toString()));
  }

  private static String pem(String what, byte[] bytes) {
    String text = Base64.getMimeEncoder(64, new byte[] {'\n'}).encodeToString(bytes);
    return "-----BEGIN %s-----\n%s\n-----END %s-----\n".formatted(what, text, what);
  }
}
