package io.barnabas.settings;

import io.barnabas.net.sasl.SaslSettings;
import io.barnabas.net.sasl.SaslUser;
import java.util.Optional;

/**
 * How nodes authenticate at the controller listener. Its TLS is in {@link ClusterSettings#tls}.
 *
 * @param listener its name
 * @param protocol its security protocol
 * @param hasClientAuth whether {@code ssl.client.auth} asks for certificates there
 * @param demandsCertificates whether a certificate is what admits a peer to this node's listener
 * @param hasGrpcTls whether this node's listener also takes gRPC's own mutual TLS
 * @param sasl the mechanisms and users of this node's listener, if it has one with SASL
 * @param user as which this node authenticates, if the protocol has SASL
 */
public record ControllerSecurity(
    String listener,
    String protocol,
    boolean hasClientAuth,
    boolean demandsCertificates,
    boolean hasGrpcTls,
    Optional<SaslSettings> sasl,
    Optional<SaslUser> user) {
  /** A listener without TLS and SASL. */
  static ControllerSecurity plain(String listener) {
    return new ControllerSecurity(
        listener, "PLAINTEXT", false, false, false, Optional.empty(), Optional.empty());
  }
}
