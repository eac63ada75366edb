package io.barnabas.cli.client;

import io.barnabas.admin.AdminException;
import io.barnabas.admin.InvalidArgumentException;
import io.barnabas.admin.client.PortProtocol;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;

/** The bootstrap addresses that the user gave, each as {@code host:port}. */
record Addresses(List<String> all) {
  /**
   * The timeout for connecting to one address. It is long enough for TCP to retransmit a lost SYN
   * packet once.
   */
  static final int CONNECT_LIMIT_MS = 1_200;

  Addresses {
    all = List.copyOf(all);
  }

  /**
   * The result of probing one bootstrap address.
   *
   * @param index the position of the address in the user's list
   * @param port the protocol detected on the port; empty if the connection failed
   * @param problem why no client can use the address; an empty string if it is usable
   */
  record Found(int index, InetSocketAddress address, Optional<PortProtocol> port, String problem) {}

  /**
   * Parses comma-separated bootstrap addresses. Each may begin with a listener name, as in
   * PLAINTEXT://host:9092.
   *
   * @param protocol the clients' {@code security.protocol}
   * @throws InvalidArgumentException if an address's prefix requires TLS or SASL and the protocol
   *     lacks it
   */
  static Addresses parse(String text, String protocol) {
    return new Addresses(
        Arrays.stream(text.split(",", -1))
            .map(each -> hostAndPort(each.strip(), protocol))
            .toList());
  }

  private static String hostAndPort(String address, String protocol) {
    int end = address.indexOf("://");
    if (end < 0) {
      return address;
    }
    String named = address.substring(0, end).toUpperCase(Locale.ROOT);
    boolean lacksTls = named.matches("(SASL_)?SSL") && !protocol.endsWith("SSL");
    boolean lacksSasl = named.matches("SASL_(SSL|PLAINTEXT)") && !protocol.startsWith("SASL");
    if (lacksTls || lacksSasl) {
      throw new InvalidArgumentException(
          "The address '%s' needs a file with security.protocol=%s in --client-config."
              .formatted(address, named));
    }
    return address.substring(end + "://".length());
  }

  /**
   * Probes all bootstrap addresses in parallel, and returns the first that a Kafka client can use.
   *
   * @param speaksTls whether the clients use TLS, in which case the probe cannot verify that a
   *     broker is behind the port
   * @throws AdminException if no address has a broker; the message gives the reason for each
   *     address
   * @throws InvalidArgumentException if an address is malformed
   */
  Found awaitBroker(boolean speaksTls) {
    List<InetSocketAddress> targets = all.stream().map(Addresses::address).toList();
    BlockingQueue<Found> results = new LinkedBlockingQueue<>();
    for (int i = 0; i < targets.size(); i++) {
      int index = i;
      Thread.ofVirtual()
          .start(() -> results.add(probeAddress(index, targets.get(index), speaksTls)));
    }
    Map<Integer, String> problems = new TreeMap<>();
    boolean isSomethingThere = false;
    while (problems.size() < targets.size()) {
      Found found = take(results);
      if (found.problem().isEmpty()) {
        return found;
      }
      problems.put(found.index(), all.get(found.index()) + ": " + found.problem());
      isSomethingThere |= found.port().isPresent();
    }
    if (isSomethingThere) {
      throw new AdminException(
          "No broker responds at %s. Say where one is with --bootstrap."
              .formatted(String.join("; ", problems.values())));
    }
    throw new AdminException(
        "No node can be reached: %s. Start one with 'barnabas start', or say where it is with"
                .formatted(String.join("; ", problems.values()))
            + " --bootstrap.");
  }

  private static Found probeAddress(int index, InetSocketAddress target, boolean speaksTls) {
    if (target.isUnresolved()) {
      return new Found(index, target, Optional.empty(), "the host is unknown");
    }
    try {
      PortProtocol port = PortProtocol.probe(target, CONNECT_LIMIT_MS, speaksTls);
      return new Found(index, target, Optional.of(port), port.problem());
    } catch (IOException e) {
      return new Found(index, target, Optional.empty(), String.valueOf(e.getMessage()));
    }
  }

  private static Found take(BlockingQueue<Found> results) {
    try {
      return results.take();
    } catch (InterruptedException e) {
      throw new IllegalStateException("the program never interrupts a thread", e);
    }
  }

  private static InetSocketAddress address(String text) {
    int colon = text.lastIndexOf(':');
    try {
      String host = text.substring(0, colon).replace("[", "").replace("]", "");
      return new InetSocketAddress(host, Integer.parseInt(text.substring(colon + 1)));
    } catch (RuntimeException e) {
      throw new InvalidArgumentException("The address '%s' is not like host:port.".formatted(text));
    }
  }
}
