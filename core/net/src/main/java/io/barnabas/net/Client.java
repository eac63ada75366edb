package io.barnabas.net;

import java.net.InetSocketAddress;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.kafka.common.security.auth.KafkaPrincipal;

/**
 * The other end of a connection.
 *
 * @param connectionId unique for as long as the node runs
 * @param listenerName the listener that the client connected to, PLAINTEXT for example
 * @param remoteAddress the client's address; without a port if another node forwarded the request
 * @param principal the client's proven identity
 * @param software the client's library
 * @param browser if this is a client of the web console, the address of the browser that it works
 *     for. The client says so in its id, so this is for people to read, and grants nothing
 */
public record Client(
    long connectionId,
    String listenerName,
    InetSocketAddress localAddress,
    InetSocketAddress remoteAddress,
    KafkaPrincipal principal,
    ClientSoftware software,
    Optional<String> browser) {

  /** The client id of the web console is this, followed by the address of the browser. */
  public static final String CONSOLE_ID_PREFIX = "barnabas-console@";

  private static final Pattern CONSOLE_ID =
      Pattern.compile(CONSOLE_ID_PREFIX + "([0-9a-f.:]{1,45})");

  /** A client that has not named its library. */
  public Client(
      long connectionId,
      String listenerName,
      InetSocketAddress localAddress,
      InetSocketAddress remoteAddress,
      KafkaPrincipal principal) {
    this(
        connectionId,
        listenerName,
        localAddress,
        remoteAddress,
        principal,
        ClientSoftware.UNKNOWN,
        Optional.empty());
  }

  /** A client that has proved no identity. */
  public Client(
      long connectionId,
      String listenerName,
      InetSocketAddress localAddress,
      InetSocketAddress remoteAddress) {
    this(connectionId, listenerName, localAddress, remoteAddress, KafkaPrincipal.ANONYMOUS);
  }

  /**
   * Whether the client has a connection, whose thread serves only its requests. A node's requests
   * to itself have none, and their handlers must not wait.
   */
  public boolean hasConnection() {
    return connectionId >= 0;
  }

  /** The client's address in digits. */
  public String host() {
    return remoteAddress.getAddress() == null
        ? remoteAddress.getHostString()
        : remoteAddress.getAddress().getHostAddress();
  }

  /** The key for rations of the heap: the principal, or the host of an anonymous client. */
  public String user() {
    return principal.equals(KafkaPrincipal.ANONYMOUS) ? "/" + host() : principal.toString();
  }

  public Client as(KafkaPrincipal proved) {
    return new Client(
        connectionId, listenerName, localAddress, remoteAddress, proved, software, browser);
  }

  public Client with(ClientSoftware named) {
    return new Client(
        connectionId, listenerName, localAddress, remoteAddress, principal, named, browser);
  }

  /** The same client after it has given its id. */
  public Client named(String clientId) {
    Matcher console = CONSOLE_ID.matcher(clientId);
    return console.matches()
        ? new Client(
            connectionId,
            listenerName,
            localAddress,
            remoteAddress,
            principal,
            software,
            Optional.of(console.group(1)))
        : this;
  }

  /** The client's address for log lines. */
  public String place() {
    return host() + browser.map(address -> " (console, for " + address + ")").orElse("");
  }
}
