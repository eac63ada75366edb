package io.barnabas.api.forwarding;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.nio.BufferUnderflowException;
import org.apache.kafka.common.errors.SerializationException;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.common.security.authenticator.DefaultKafkaPrincipalBuilder;

/** Translates a client's identity and address to and from the fields of an Envelope. */
final class Principals {
  private static final InetAddress UNKNOWN = InetAddress.getLoopbackAddress();

  private Principals() {}

  static byte[] write(KafkaPrincipal principal) {
    return serde().serialize(principal);
  }

  /**
   * Deserializes the principal field of an Envelope.
   *
   * @throws SerializationException if the bytes are not a principal
   */
  static KafkaPrincipal read(byte[] serialized) {
    try {
      return serde().deserialize(serialized);
    } catch (BufferUnderflowException | IllegalArgumentException e) {
      throw new SerializationException("No principal", e);
    }
  }

  private static DefaultKafkaPrincipalBuilder serde() {
    return new DefaultKafkaPrincipalBuilder(null, null);
  }

  static byte[] address(InetSocketAddress client) {
    InetAddress address = client.getAddress();
    return (address == null ? UNKNOWN : address).getAddress();
  }

  /**
   * The client's address in an Envelope, without a port.
   *
   * @throws UnknownHostException if the bytes are no address
   */
  static InetSocketAddress readAddress(byte[] address) throws UnknownHostException {
    return new InetSocketAddress(InetAddress.getByAddress(address), 0);
  }
}
