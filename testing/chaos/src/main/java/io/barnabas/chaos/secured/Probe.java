package io.barnabas.chaos.secured;

import io.barnabas.harness.RawClient;
import io.barnabas.harness.RawSasl;
import io.barnabas.harness.TlsStores;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.security.cert.X509Certificate;
import java.util.HashMap;
import java.util.Map;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;

/** Asks one listener for its certificate, or tries a password there. Any thread. */
final class Probe {
  private static final int LIMIT_MS = 2_000;

  private final Map<String, String> settings;

  /** Shows the first node's present certificate, because the quorum's listener asks for one. */
  Probe(Authority authority) {
    settings = new HashMap<>(authority.trusting());
    settings.putAll(authority.showing(1));
  }

  /**
   * The serial number of the certificate that a listener shows.
   *
   * @throws IOException if the listener does not respond
   */
  long serial(InetSocketAddress listener) throws IOException {
    try (SSLSocket socket = socket()) {
      shakeHands(socket, listener);
      X509Certificate shown = (X509Certificate) socket.getSession().getPeerCertificates()[0];
      return shown.getSerialNumber().longValueExact();
    }
  }

  /**
   * Whether a listener accepts a password.
   *
   * @throws IOException if the listener neither accepts nor refuses it
   */
  boolean accepts(InetSocketAddress listener, User user, String password) throws IOException {
    try (SSLSocket socket = socket()) {
      shakeHands(socket, listener);
      return RawSasl.acceptsScram(RawClient.over(socket)::call, user.label(), password);
    }
  }

  /** Each socket has a context of its own: a resumed session would name an earlier certificate. */
  private SSLSocket socket() throws IOException {
    return (SSLSocket) TlsStores.sockets(settings).createSocket();
  }

  private static void shakeHands(SSLSocket socket, InetSocketAddress listener) throws IOException {
    SSLParameters parameters = socket.getSSLParameters();
    parameters.setEndpointIdentificationAlgorithm("HTTPS");
    // The quorum's listener speaks gRPC. The other listener ignores this.
    parameters.setApplicationProtocols(new String[] {"h2"});
    socket.setSSLParameters(parameters);
    socket.setTcpNoDelay(true);
    socket.setSoTimeout(LIMIT_MS);
    socket.connect(listener, LIMIT_MS);
    socket.startHandshake();
  }
}
