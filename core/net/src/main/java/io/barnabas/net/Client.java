package io.barnabas.net;

import java.net.InetSocketAddress;
import org.apache.kafka.common.security.auth.KafkaPrincipal;

/**
 * The other end of a connection.
 *
 * @param connectionId unique for as long as the node runs
 * @param listenerName the listener that the client connected to, PLAINTEXT for example
 * @param remoteAddress the client's address; without a port if another node forwarded the request
 * @param principal the client's proven identity
 * @param software the client's library
 */
public record Client(
    long connectionId,
    String listenerName,
    InetSocketAddress localAddress,
    InetSocketAddress remoteAddress,
    KafkaPrincipal principal,
    ClientSoftware software) {

  /** A client that has not named its library. */
  public Client(
      long connectionId,
      String listenerName,
      InetSocketAddress localAddress,
      InetSocketAddress remoteAddress,
      KafkaPrincipal principal) {
    this(
        connectionId, listenerName, localAddress, remoteAddress, principal, ClientSoftware.UNKNOWN);
  }

  /** A client that has proved no identity. */
  public Client(
      long connectionId,
      String listenerName,
      InetSocketAddress localAddress,
      InetSocketAddress remoteAddress) {
    this(connectionId, listenerName, localAddress, remoteAddress, KafkaPrincipal.ANONYMOUS);
  }

  /** The client's address in digits. */
  public String host() {
    return remoteAddress.getAddress() == null
        ? remoteAddress.getHostString()
        : remoteAddress.getAddress().getHostAddress();
  }

  public Client as(KafkaPrincipal proved) {
    return new Client(connectionId, listenerName, localAddress, remoteAddress, proved, software);
  }

  public Client with(ClientSoftware named) {
    return new Client(connectionId, listenerName, localAddress, remoteAddress, principal, named);
  }
}
