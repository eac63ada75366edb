package io.barnabas.chaos.scenario.kubernetes;

import io.barnabas.harness.Commands;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManagerFactory;

/**
 * A certificate authority that writes the Secret "certificate" in the form that cert-manager does.
 *
 * @param host the address of the node ports
 */
record Certificates(Path directory, Release release, String host) {
  private static final String NEW =
      "openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 2";
  private static final int MOST_NODES = 5;
  private static final int LIMIT_MS = 30_000;

  void createAuthority() throws IOException, InterruptedException {
    make("ca", List.of());
  }

  /** Creates or replaces the Secret, with a new key. */
  void issue(int serial) throws IOException, InterruptedException {
    StringBuilder names = new StringBuilder("subjectAltName=IP:" + host);
    for (int id = 0; id < MOST_NODES; id++) {
      names.append(",DNS:barnabas-%s.%s.svc".formatted(id, release.namespace()));
    }
    List<String> options =
        new ArrayList<>(List.of("-CA", file("ca.crt"), "-CAkey", file("ca.key")));
    options.addAll(List.of("-set_serial", Integer.toString(serial), "-addext", names.toString()));
    options.addAll(List.of("-addext", "basicConstraints=CA:FALSE"));
    make("tls", options);
    String secret =
        release.run(
            "kubectl create secret generic certificate --dry-run=client --output yaml --from-file "
                + String.join(",", file("ca.crt"), file("tls.crt"), file("tls.key")));
    Path manifest = Files.writeString(directory.resolve("certificate.yaml"), secret);
    release.run("kubectl apply --filename " + manifest);
  }

  /** The settings of a client that trusts this authority. */
  Map<String, String> trusting() {
    return Map.of("ssl.truststore.type", "PEM", "ssl.truststore.location", file("ca.crt"));
  }

  /** The serial number of the certificate that a new connection to a node port gets. */
  int serialAt(int port) throws IOException, GeneralSecurityException {
    KeyStore trusted = KeyStore.getInstance(KeyStore.getDefaultType());
    trusted.load(null, null);
    try (var in = Files.newInputStream(Path.of(file("ca.crt")))) {
      trusted.setCertificateEntry(
          "ca", CertificateFactory.getInstance("X.509").generateCertificate(in));
    }
    var managers = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
    managers.init(trusted);
    SSLContext context = SSLContext.getInstance("TLS");
    context.init(null, managers.getTrustManagers(), null);
    try (var socket = (SSLSocket) context.getSocketFactory().createSocket(host, port)) {
      socket.setSoTimeout(LIMIT_MS);
      var shown = (X509Certificate) socket.getSession().getPeerCertificates()[0];
      return shown.getSerialNumber().intValueExact();
    }
  }

  private void make(String name, List<String> options) throws IOException, InterruptedException {
    List<String> command = new ArrayList<>(List.of(NEW.split(" ", -1)));
    command.addAll(List.of("-subj", "/CN=" + name));
    command.addAll(List.of("-keyout", file(name + ".key"), "-out", file(name + ".crt")));
    command.addAll(options);
    Commands.run(command);
  }

  private String file(String name) {
    return directory.resolve(name).toString();
  }
}
