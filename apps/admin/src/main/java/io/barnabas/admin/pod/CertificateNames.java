package io.barnabas.admin.pod;

import java.net.InetAddress;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.security.auth.x500.X500Principal;

/**
 * The hosts for which a server's certificate is valid, by the rules of Java's host name
 * verification.
 *
 * @param hostNames may have wildcards, each of which matches within one label
 */
public record CertificateNames(List<String> hostNames, List<InetAddress> addresses) {
  // The tags of subject alternative names, from RFC 5280.
  private static final int DNS_NAME = 2;
  private static final int IP_ADDRESS = 7;

  private static final Pattern COMMON_NAME = Pattern.compile("(?:^|(?<!\\\\)[,+])CN=([^,+]+)");

  public CertificateNames {
    hostNames = List.copyOf(hostNames);
    addresses = List.copyOf(addresses);
  }

  /**
   * Reads the host names and IP addresses for which a certificate is valid. The common name counts
   * only if the certificate has no DNS name.
   */
  public static CertificateNames of(X509Certificate certificate)
      throws CertificateParsingException {
    List<String> hostNames = new ArrayList<>();
    List<InetAddress> addresses = new ArrayList<>();
    Collection<List<?>> alternatives = certificate.getSubjectAlternativeNames();
    for (List<?> name : alternatives == null ? List.<List<?>>of() : alternatives) {
      if (name.getFirst().equals(DNS_NAME)) {
        hostNames.add((String) name.get(1));
      } else if (name.getFirst().equals(IP_ADDRESS)) {
        addresses.add(InetAddress.ofLiteral((String) name.get(1)));
      }
    }
    Matcher commonName =
        COMMON_NAME.matcher(certificate.getSubjectX500Principal().getName(X500Principal.RFC2253));
    if (hostNames.isEmpty() && commonName.find()) {
      hostNames.add(commonName.group(1));
    }
    return new CertificateNames(hostNames, addresses);
  }

  /** Whether a client accepts the certificate from this host, which is a name or an IP address. */
  public boolean covers(String host) {
    try {
      return addresses.contains(InetAddress.ofLiteral(host));
    } catch (IllegalArgumentException _) {
      String name = host.toLowerCase(Locale.ROOT).replaceFirst("\\.$", "");
      return hostNames.stream().map(CertificateNames::asPattern).anyMatch(name::matches);
    }
  }

  private static String asPattern(String hostName) {
    return Pattern.quote(hostName.toLowerCase(Locale.ROOT)).replace("*", "\\E[^.]*\\Q");
  }
}
