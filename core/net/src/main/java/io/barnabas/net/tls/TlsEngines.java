package io.barnabas.net.tls;

import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.spec.InvalidKeySpecException;
import javax.net.ssl.SSLEngine;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.security.ssl.DefaultSslEngineFactory;
import org.apache.kafka.common.security.ssl.SslPrincipalMapper;

/**
 * One listener's keys and trusted certificates, read from its files once. Makes the TLS engine of
 * each connection. Thread-safe.
 */
public final class TlsEngines {
  private static final String CONVERT =
      ". A PEM key must be in PKCS#8. If it begins with BEGIN RSA PRIVATE KEY or BEGIN EC PRIVATE"
          + " KEY, convert it: openssl pkcs8 -topk8 -nocrypt -in old.key -out new.key";

  private final DefaultSslEngineFactory factory;
  private final TlsSettings settings;
  private final SslPrincipalMapper principalMapper;

  private TlsEngines(DefaultSslEngineFactory factory, TlsSettings settings) {
    this.factory = factory;
    this.settings = settings;
    principalMapper = SslPrincipalMapper.fromRules(settings.principalMappingRules());
  }

  /**
   * Loads the key store and trust store that the settings name, and checks that each private key
   * matches its certificate.
   *
   * @throws TlsException if a file cannot be used; the message names the listener
   */
  public static TlsEngines load(TlsSettings settings) throws TlsException {
    DefaultSslEngineFactory factory = new DefaultSslEngineFactory();
    try {
      factory.configure(settings.configs());
      KeyStore keys = factory.keystore();
      if (keys != null) {
        KeyPairs.check(keys, settings.keyPassword());
      }
    } catch (KafkaException | IllegalArgumentException | GeneralSecurityException e) {
      throw new TlsException(
          "The key and trust stores of the listener %s cannot be used: %s"
              .formatted(settings.listener(), reason(e)),
          e);
    }
    return new TlsEngines(factory, settings);
  }

  /** Returns whether the file of the key store or trust store has changed since it was loaded. */
  boolean isOutdated() {
    return factory.shouldBeRebuilt(settings.configs());
  }

  public TlsSettings settings() {
    return settings;
  }

  /** The error's message, with that of its innermost cause, which names the actual problem. */
  private static String reason(Throwable e) {
    Throwable innermost = e;
    String advice = "";
    while (innermost.getCause() != null) {
      innermost = innermost.getCause();
      advice = innermost instanceof InvalidKeySpecException ? CONVERT : advice;
    }
    String outer = String.valueOf(e.getMessage());
    String inner = String.valueOf(innermost.getMessage());
    return (outer.contains(inner) ? outer : "%s: %s".formatted(outer, inner)) + advice;
  }

  /** Creates the server-side TLS engine for a connection that this node has accepted. */
  SSLEngine createServerEngine(String host, int port) {
    return factory.createServerSslEngine(host, port);
  }

  /**
   * Creates the client-side TLS engine for a connection to another node, whose certificate must
   * match the host.
   */
  SSLEngine createClientEngine(String host, int port) {
    return factory.createClientSslEngine(host, port, settings.endpointIdentificationAlgorithm());
  }

  /** Returns the mapper that derives a user name from the distinguished name in a certificate. */
  SslPrincipalMapper principalMapper() {
    return principalMapper;
  }

  public KeyStore keyStore() {
    return factory.keystore();
  }

  public KeyStore trustStore() {
    return factory.truststore();
  }
}
