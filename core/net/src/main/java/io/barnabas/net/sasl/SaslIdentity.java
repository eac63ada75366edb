package io.barnabas.net.sasl;

import javax.security.sasl.SaslClient;
import javax.security.sasl.SaslException;

/** The credentials with which this node authenticates at other nodes. Thread-safe. */
public interface SaslIdentity {
  String mechanism();

  /** The user's or principal's name, for the log. */
  String name();

  /**
   * Begins one authentication.
   *
   * @param host the host name of the other node
   * @param timeoutNanos how long to wait for a third party, such as Kerberos's KDC
   */
  Started startAuthentication(String host, long timeoutNanos) throws SaslException;

  /** A SASL client and the token that it sends first. Its further steps never wait. */
  final class Started {
    private final SaslClient client;
    private final byte[] firstToken;

    /** Runs the client's first step. */
    public Started(SaslClient client) throws SaslException {
      this.client = client;
      firstToken = client.evaluateChallenge(new byte[0]);
    }

    public SaslClient client() {
      return client;
    }

    public byte[] firstToken() {
      return firstToken;
    }
  }
}
