package io.barnabas.security.controller;

import io.barnabas.security.settings.SecuritySettings;
import io.barnabas.settings.ClusterSettings;
import io.barnabas.settings.ListenerAddress;
import io.barnabas.settings.NodeSettings;
import io.barnabas.world.Clock;
import io.barnabas.world.RareLog;
import java.io.IOException;
import java.net.Socket;
import java.security.KeyStore;
import java.security.KeyStoreException;
import java.security.cert.Certificate;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.naming.InvalidNameException;
import javax.naming.ldap.LdapName;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedTrustManager;
import javax.security.auth.x500.X500Principal;
import org.apache.kafka.common.security.ssl.SslPrincipalMapper;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Accepts a trusted client certificate at the controller listener only if it belongs to a node. The
 * quorum checks no ACLs, so any other program there could change everything. A node's certificate
 * has the same name as this node's, is for a controller's host, or names a super user. Thread-safe.
 */
final class NodesOnlyTrustManager extends X509ExtendedTrustManager {
  private static final Logger LOG = LoggerFactory.getLogger(NodesOnlyTrustManager.class);
  private static final int MAX_SUBJECTS = 100;

  /** The kinds of alternative names that are host names and IP addresses. */
  private static final Set<Object> HOSTS = Set.of(2, 7);

  private final X509ExtendedTrustManager trusted;
  private final Set<X509Certificate> own;
  private final Set<String> controllers;
  private final Set<String> superUsers;
  private final SslPrincipalMapper names;
  private final RareLog refusals;

  /**
   * Wraps a trust manager so that it accepts only the certificates of nodes as clients.
   *
   * @param keys this node's key store
   */
  NodesOnlyTrustManager(
      X509ExtendedTrustManager trusted, KeyStore keys, NodeSettings settings, Clock clock)
      throws KeyStoreException {
    this.trusted = trusted;
    own = certificates(keys);
    controllers =
        Stream.concat(
                settings.cluster().voters().stream().map(ClusterSettings.Voter::host),
                settings.cluster().bootstrapServers().stream().map(ListenerAddress::host))
            .map(host -> host.toLowerCase(Locale.ROOT))
            .collect(Collectors.toSet());
    SecuritySettings security = SecuritySettings.of(settings);
    superUsers = security.authorizer().superUsers();
    names =
        SslPrincipalMapper.fromRules(
            security.controller().tls().orElseThrow().principalMappingRules());
    refusals = new RareLog(clock, TimeUnit.MINUTES.toNanos(1), MAX_SUBJECTS);
  }

  private static Set<X509Certificate> certificates(KeyStore keys) throws KeyStoreException {
    Set<X509Certificate> certificates = new HashSet<>();
    for (String alias : Collections.list(keys.aliases())) {
      Certificate certificate = keys.isKeyEntry(alias) ? keys.getCertificate(alias) : null;
      if (certificate instanceof X509Certificate own) {
        certificates.add(own);
      }
    }
    return certificates;
  }

  private void check(X509Certificate certificate) throws CertificateException {
    X500Principal subject = certificate.getSubjectX500Principal();
    String user = user(subject);
    if (hasOwnName(certificate) || superUsers.contains(user) || isController(certificate)) {
      return;
    }
    if (commonNames(subject).isEmpty()) {
      throw refusalWithoutName(certificate);
    }
    if (refusals.isDue(user)) {
      LOG.warn(
          "Refused a connection to the quorum's listener: its certificate is that of {}, which is"
              + " no node of the cluster. If it is one, add {} to super.users.",
          user,
          user);
    }
    throw new CertificateException("The certificate of %s is not that of a node".formatted(user));
  }

  /**
   * Logs and returns the error for a certificate without a common name. The message does not
   * suggest adding its subject to super.users, because other certificates may have the same
   * subject.
   */
  private CertificateException refusalWithoutName(X509Certificate certificate)
      throws CertificateException {
    String hosts = String.join(", ", hosts(certificate));
    if (refusals.isDue(hosts)) {
      LOG.warn(
          "Refused a connection to the quorum's listener: its certificate has no common name, and"
              + " is for [{}], where no controller runs. If it is a node's, give it a common name"
              + " and add its principal to super.users.",
          hosts.replaceAll("\\p{Cc}", "?"));
    }
    return new CertificateException(
        "The certificate for [%s] is not that of a node".formatted(hosts));
  }

  /**
   * Returns whether a certificate has the same identity as one of this node's. A subject without a
   * common name is not enough, since an authority may give it to all its certificates; then the
   * alternative names must be equal too.
   */
  private boolean hasOwnName(X509Certificate shown) throws CertificateException {
    X500Principal subject = shown.getSubjectX500Principal();
    Set<String> alternatives = alternativeNames(shown);
    for (X509Certificate mine : own) {
      if (mine.getSubjectX500Principal().equals(subject)
          && (!commonNames(subject).isEmpty()
              || mine.equals(shown)
              || (!alternatives.isEmpty() && alternatives.equals(alternativeNames(mine))))) {
        return true;
      }
    }
    return false;
  }

  /**
   * Returns all subject alternative names of a certificate, each as text that begins with the
   * number of its type.
   */
  private static Set<String> alternativeNames(X509Certificate certificate)
      throws CertificateException {
    return Optional.ofNullable(certificate.getSubjectAlternativeNames()).stream()
        .flatMap(Collection::stream)
        .map(name -> Arrays.deepToString(name.toArray()))
        .collect(Collectors.toSet());
  }

  private static List<String> hosts(X509Certificate certificate) throws CertificateException {
    return Optional.ofNullable(certificate.getSubjectAlternativeNames()).stream()
        .flatMap(Collection::stream)
        .filter(name -> HOSTS.contains(name.getFirst()))
        .map(name -> String.valueOf(name.getLast()))
        .toList();
  }

  private String user(X500Principal subject) {
    try {
      return "User:" + names.getName(subject.getName());
    } catch (IOException e) {
      // No principal mapping rule matches this name.
      return "User:" + subject.getName();
    }
  }

  /** Whether the certificate is for the host of a controller, as that of a controller has to be. */
  private boolean isController(X509Certificate certificate) throws CertificateException {
    List<String> hosts = hosts(certificate);
    return (hosts.isEmpty() ? commonNames(certificate.getSubjectX500Principal()) : hosts)
        .stream()
            .map(name -> name.toLowerCase(Locale.ROOT))
            .anyMatch(name -> controllers.stream().anyMatch(host -> nameMatchesHost(name, host)));
  }

  /**
   * Returns the common names (CN) of a subject. A certificate without alternative names has its
   * host there, which TLS clients accept too.
   */
  private static List<String> commonNames(X500Principal subject) {
    try {
      return new LdapName(subject.getName())
          .getRdns().stream()
              .filter(part -> part.getType().equalsIgnoreCase("CN"))
              .map(part -> String.valueOf(part.getValue()))
              .toList();
    } catch (InvalidNameException e) {
      // A subject that cannot be parsed names no host.
      return List.of();
    }
  }

  private static boolean nameMatchesHost(String name, String host) {
    int dot = host.indexOf('.');
    return name.equals(host)
        || (name.startsWith("*.") && dot > 0 && name.substring(1).equals(host.substring(dot)));
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String type) throws CertificateException {
    trusted.checkClientTrusted(chain, type);
    check(chain[0]);
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String type, Socket socket)
      throws CertificateException {
    trusted.checkClientTrusted(chain, type, socket);
    check(chain[0]);
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String type, SSLEngine engine)
      throws CertificateException {
    trusted.checkClientTrusted(chain, type, engine);
    check(chain[0]);
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String type) throws CertificateException {
    trusted.checkServerTrusted(chain, type);
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String type, Socket socket)
      throws CertificateException {
    trusted.checkServerTrusted(chain, type, socket);
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String type, SSLEngine engine)
      throws CertificateException {
    trusted.checkServerTrusted(chain, type, engine);
  }

  @Override
  public X509Certificate[] getAcceptedIssuers() {
    return trusted.getAcceptedIssuers();
  }
}
