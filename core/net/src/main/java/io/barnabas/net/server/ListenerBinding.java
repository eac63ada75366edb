package io.barnabas.net.server;

import io.barnabas.net.sasl.SaslServers;
import io.barnabas.world.Network;
import java.net.InetSocketAddress;
import java.util.Optional;

/**
 * A listener that clients can connect to.
 *
 * @param name of the listener, PLAINTEXT for example
 * @param address to bind; port 0 means any free port
 * @param network opens the listener, such as one with TLS; empty for the world's own network
 * @param sasl takes the clients' authentications; empty if they need none
 */
public record ListenerBinding(
    String name, InetSocketAddress address, Optional<Network> network, Optional<SaslServers> sasl) {
  /** Describes a listener without SASL. */
  public ListenerBinding(String name, InetSocketAddress address, Optional<Network> network) {
    this(name, address, network, Optional.empty());
  }

  /** Describes a listener without TLS and SASL, on the {@code World}'s network. */
  public ListenerBinding(String name, InetSocketAddress address) {
    this(name, address, Optional.empty());
  }
}
