package io.barnabas.admin.pod;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.InputStream;
import java.nio.file.Path;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** It runs openssl, which the default tier of tests must not need. */
@Tag("slow")
class CertificateNamesTest {
  private static final String NEW_CERTIFICATE =
      "openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /O=x/CN=common";

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          DNS:a.ns.svc,DNS:B.ns.svc | b.ns.svc     | true
          DNS:a.ns.svc              | b.ns.svc     | false
          DNS:a.ns.svc              | a-ns.svc     | false
          DNS:*.ns.svc              | log-3.ns.svc | true
          DNS:log-*.ns.svc          | log-3.ns.svc | true
          DNS:*.svc                 | log-3.ns.svc | false
          IP:192.0.2.1              | 192.0.2.1    | true
          DNS:192.0.2.1             | 192.0.2.1    | false
          IP:192.0.2.1              | common       | true
          DNS:a.ns.svc              | common       | false
          ''                        | common       | true
          """)
  void aCertificateCoversTheHostsThatJavaAccepts(
      String names, String host, boolean isCovered, @TempDir Path directory) throws Exception {
    List<String> command = new ArrayList<>(List.of(NEW_CERTIFICATE.split(" ", -1)));
    command.addAll(List.of("-keyout", directory.resolve("key").toString()));
    if (!names.isEmpty()) {
      command.addAll(List.of("-addext", "subjectAltName=" + names));
    }
    try (InputStream pem = new ProcessBuilder(command).start().getInputStream()) {
      var certificate =
          (X509Certificate) CertificateFactory.getInstance("X.509").generateCertificate(pem);
      assertThat(CertificateNames.of(certificate).covers(host)).isEqualTo(isCovered);
    }
  }
}
