package io.barnabas.mirror.source;

import io.barnabas.net.peers.PeerLimits;
import io.barnabas.net.peers.PeerLine;
import io.barnabas.world.Network;
import io.barnabas.world.World;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.kafka.common.errors.InvalidConfigurationException;
import org.apache.kafka.common.utils.Utils;

/** The addresses of a source cluster, and the way to connect to its brokers. Thread-safe. */
public final class SourceConnector {
  private static final Pattern HOST = Pattern.compile("[\\w.:%-]{1,255}");
  private static final int MAX_PORT = 65_535;
  private static final int CONNECT_TIMEOUT_MS = 10_000;
  private static final int MAX_IDLE_MS = 60_000;

  /** Kafka's default for the largest request, and so for the largest batch. */
  private static final int MAX_RESPONSE_BYTES = 100 << 20;

  private final World world;
  private final List<InetSocketAddress> bootstrap;
  private final Network network;
  private final String clientId;
  private final PeerLimits limits;
  private final ResponseMemory memory;

  private SourceConnector(
      World world,
      List<InetSocketAddress> bootstrap,
      SourceSettings settings,
      ResponseMemory memory) {
    this.memory = memory;
    this.world = world;
    this.bootstrap = bootstrap;
    network = settings.network(world);
    clientId = settings.clientId();
    int timeoutMs = settings.requestTimeoutMs();
    limits =
        new PeerLimits(
            1, MAX_RESPONSE_BYTES, Math.min(timeoutMs, CONNECT_TIMEOUT_MS), MAX_IDLE_MS, timeoutMs);
  }

  /**
   * Validates the settings, and opens no connection.
   *
   * @param bootstrapServers HOST:PORT, separated by commas
   * @throws InvalidConfigurationException with a sentence that repeats no value
   */
  static SourceConnector of(
      World world, String bootstrapServers, SourceSettings settings, ResponseMemory memory) {
    List<InetSocketAddress> bootstrap =
        Stream.of(bootstrapServers.split(",", -1)).map(each -> parse(each.strip())).toList();
    return new SourceConnector(world, bootstrap, settings, memory);
  }

  private static InetSocketAddress parse(String server) {
    return Optional.of(server)
        .filter(text -> text.matches(".{1,300}:\\d{1,5}"))
        .map(Utils::getHost)
        .flatMap(host -> address(host, Utils.getPort(server)))
        .orElseThrow(
            () -> new InvalidConfigurationException("The source must be a list of HOST:PORT."));
  }

  /** Returns an unresolved address, or empty if the host or the port is invalid. */
  static Optional<InetSocketAddress> address(String host, int port) {
    return HOST.matcher(host).matches() && port > 0 && port <= MAX_PORT
        ? Optional.of(InetSocketAddress.createUnresolved(host, port))
        : Optional.empty();
  }

  /** A client of the whole cluster, with connections of its own. */
  public SourceClient client() {
    return new SourceClient(this, bootstrap);
  }

  /** A connection to one broker. It opens with the first request. */
  public SourceBroker broker(InetSocketAddress address) {
    ResponseMemory.Share share = memory.newShare();
    return new SourceBroker(
        address, new PeerLine(world, network, clientId, limits, share::resize), share);
  }
}
