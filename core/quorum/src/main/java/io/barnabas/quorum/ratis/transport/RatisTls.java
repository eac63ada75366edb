package io.barnabas.quorum.ratis.transport;

import javax.net.ssl.KeyManager;
import javax.net.ssl.TrustManager;

/** The certificates that the nodes of a quorum show and trust. Both sides are checked. */
public sealed interface RatisTls {
  /** Whether the connections that this node opens have TLS. */
  default boolean connectsWithTls() {
    return true;
  }

  /** The key manager and trust manager that were loaded from a key store and a trust store. */
  record Managers(KeyManager keys, TrustManager trusted) implements RatisTls {}

  /**
   * The node's port also takes plain text, so that a quorum can change to TLS one node at a time.
   *
   * @param connectsWithTls whether the connections that this node opens have TLS
   */
  record BesidePlainText(RatisTls keys, boolean connectsWithTls) implements RatisTls {}
}
