package io.barnabas.net;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.kafka.common.security.auth.KafkaPrincipal;

/**
 * Identifies the client at the other end of a connection.
 *
 * @param connectionId unique for as long as the node runs
 * @param listenerName the listener that the client connected to, PLAINTEXT for example
 * @param remoteAddress the client's address; without a port if another node forwarded the request
 * @param principal the client's authenticated identity
 * @param software the client's library
 * @param browser if the client is the web console, the address of the browser on whose behalf it
 *     acts. The address comes from the client id, so it is for display only and grants nothing
 * @param built present if a plug-in has built the principal
 * @param origin determines the listener and the security protocol that an authorizer is told
 */
public record Client(
    long connectionId,
    String listenerName,
    InetSocketAddress localAddress,
    InetSocketAddress remoteAddress,
    KafkaPrincipal principal,
    ClientSoftware software,
    Optional<String> browser,
    Optional<BuiltPrincipal> built,
    Origin origin) {

  /** The start of the web console's client id. The address of the user's browser follows it. */
  public static final String CONSOLE_ID_PREFIX = "barnabas-console@";

  /** The start of the client id with which a starting node applies a file or creates topics. */
  public static final String STARTUP_ID_PREFIX = "barnabas-startup-";

  private static final Pattern CONSOLE_ID =
      Pattern.compile(CONSOLE_ID_PREFIX + "([0-9a-f.:]{1,45})");

  /** Creates a client whose library name and version are not known. */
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
        Optional.empty(),
        Optional.empty(),
        new Origin.Listener());
  }

  /** Creates an anonymous client, which has not authenticated. */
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

  /** Returns the client's numeric IP address, or its host name if the address is unresolved. */
  public String host() {
    return remoteAddress.getAddress() == null
        ? remoteAddress.getHostString()
        : remoteAddress.getAddress().getHostAddress();
  }

  /**
   * Returns the key under which this client's use of the heap is limited: its principal, or its
   * host if it is anonymous.
   */
  public String heapLimitKey() {
    return principal.equals(KafkaPrincipal.ANONYMOUS) ? "/" + host() : principal.toString();
  }

  public Client withPrincipal(KafkaPrincipal proved) {
    return new Client(
        connectionId,
        listenerName,
        localAddress,
        remoteAddress,
        proved,
        software,
        browser,
        Optional.empty(),
        origin);
  }

  public Client withPrincipal(BuiltPrincipal proved) {
    return new Client(
        connectionId,
        listenerName,
        localAddress,
        remoteAddress,
        proved.plain(),
        software,
        browser,
        Optional.of(proved),
        origin);
  }

  public Client withOrigin(Origin other) {
    return new Client(
        connectionId,
        listenerName,
        localAddress,
        remoteAddress,
        principal,
        software,
        browser,
        built,
        other);
  }

  /** Returns this client as the sender of a request that the active controller decides. */
  public Client atController() {
    return withOrigin(new Origin.Controller());
  }

  public Client withSoftware(ClientSoftware named) {
    return new Client(
        connectionId,
        listenerName,
        localAddress,
        remoteAddress,
        principal,
        named,
        browser,
        built,
        origin);
  }

  /**
   * Returns a copy with the browser address from the client id if that id is the web console's.
   * Otherwise returns this client unchanged.
   */
  public Client withBrowserFromClientId(String clientId) {
    Matcher console = CONSOLE_ID.matcher(clientId);
    return console.matches()
        ? new Client(
            connectionId,
            listenerName,
            localAddress,
            remoteAddress,
            principal,
            software,
            Optional.of(console.group(1)),
            built,
            origin)
        : this;
  }

  /**
   * Returns a copy with the browser's address as the remote address if the client id is the web
   * console's, and otherwise empty. Any client can claim that id, so the result may only restrict.
   */
  public Optional<Client> atBrowser(String clientId) {
    Matcher console = CONSOLE_ID.matcher(clientId);
    try {
      return console.matches()
          ? Optional.of(
              new Client(
                  connectionId,
                  listenerName,
                  localAddress,
                  new InetSocketAddress(InetAddress.ofLiteral(console.group(1)), 0),
                  principal,
                  software,
                  browser,
                  built,
                  origin))
          : Optional.empty();
    } catch (IllegalArgumentException _) {
      // The console sends only valid addresses, so this is another client.
      return Optional.empty();
    }
  }

  /**
   * Returns the client's host for log lines. For the web console, the browser's address is
   * appended.
   */
  public String addressForLog() {
    return host() + browser.map(address -> " (console, for " + address + ")").orElse("");
  }
}
