package io.barnabas.console;

import io.barnabas.api.Lifecycle;
import io.barnabas.api.StartupException;
import io.barnabas.console.access.NodeCluster;
import io.barnabas.console.metrics.ClientMetrics;
import io.barnabas.console.metrics.Metrics;
import io.barnabas.console.web.WebConsole;
import io.barnabas.net.http.HttpServer;
import io.barnabas.net.http.Reply;
import io.barnabas.net.http.Request;
import io.barnabas.server.NodeWatch;
import io.barnabas.server.http.HttpListeners;
import io.barnabas.settings.ListenerAddress;
import io.barnabas.settings.NodeSettings;
import io.barnabas.settings.Setting;
import io.barnabas.world.Listener;
import io.barnabas.world.World;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A node's HTTP listeners, with its health, its metrics and the web console. It starts before the
 * node. Thread-safe.
 */
public final class Console implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(Console.class);

  private final World world;
  private final NodeSettings settings;
  private final Lifecycle parts = new Lifecycle();
  private final Optional<ListenerAddress> wanted;
  private final Optional<HttpServer> server;
  private final Optional<ListenerAddress> ownWanted;
  private final Optional<HttpServer> ownServer;

  private Console(World world, NodeSettings settings, NodeWatch watch) throws StartupException {
    this.world = world;
    this.settings = settings;
    wanted = ConsoleSettings.listener(settings);
    ownWanted = ConsoleSettings.ownListener(settings);
    Optional<Listener> bound = bind(ConsoleSettings.HTTP_LISTENER, wanted);
    Optional<Listener> ownBound;
    try {
      ownBound = bind(ConsoleSettings.OWN_LISTENER, ownWanted);
    } catch (StartupException e) {
      bound.ifPresent(Listener::close);
      parts.stopAll();
      throw e;
    }
    server =
        bound.map(listener ->
            parts.add(
                "The HTTP listener", new HttpServer(world, listener, pages(listener, watch))));
    ownServer =
        ownBound.map(listener ->
            parts.add(
                "The console's listener",
                new HttpServer(world, listener, withConsole(watch, Console::respondToOthers))));
  }

  /**
   * Binds the HTTP listeners and starts serving requests.
   *
   * @param watch gives access to the node, which need not have started yet
   * @throws StartupException if an explicitly configured address cannot be bound
   */
  public static Console start(World world, NodeSettings settings, NodeWatch watch)
      throws StartupException {
    return new Console(world, settings, watch);
  }

  private Optional<Listener> bind(Setting<String> setting, Optional<ListenerAddress> given)
      throws StartupException {
    if (given.isEmpty()) {
      return Optional.empty();
    }
    ListenerAddress wanted = given.get();
    try {
      return Optional.of(new HttpListeners(world, settings, parts).bind(setting, wanted));
    } catch (IOException e) {
      if (settings.values().ifGiven(setting).isPresent()) {
        parts.stopAll();
        throw HttpListeners.unusable(setting, wanted, e);
      }
      return Optional.empty();
    }
  }

  private HttpServer.Pages pages(Listener listener, NodeWatch watch) {
    ClientMetrics clients = new ClientMetrics(world.clock());
    watch.receiveClientMetrics(clients);
    Metrics metrics = new Metrics(world, settings, watch, clients);
    HttpServer.Pages monitoring =
        new MonitoringPages(
            world, new Health(settings, watch), metrics::write, monitoringNames(listener));
    return settings.get(ConsoleSettings.ENABLE) && ownWanted.isEmpty()
        ? withConsole(watch, monitoring)
        : monitoring;
  }

  private HttpServer.Pages withConsole(NodeWatch watch, HttpServer.Pages others) {
    return parts.add("The web console", new ConsolePages(new Factory(watch), others));
  }

  private static void respondToOthers(Request request, Reply reply) throws IOException {
    reply.sendText(
        Reply.NOT_FOUND,
        "This address serves only the console. Metrics and health are at http.listener.\n");
  }

  /**
   * Creates the web console on its first use. It is not a lambda, because that would load the
   * console's classes during the node's startup.
   */
  private final class Factory implements Supplier<WebConsole> {
    private final NodeWatch watch;

    Factory(NodeWatch watch) {
      this.watch = watch;
    }

    @Override
    public WebConsole get() {
      return new WebConsole(
          world,
          new NodeCluster(settings, watch, ConsoleSettings.clientListener(settings)),
          ConsoleSettings.policy(settings),
          List.of());
    }
  }

  /**
   * Returns the test for the public host names under which metrics and health are served. A
   * loopback listener accepts only configured names, to prevent DNS rebinding attacks from web
   * pages. Other listeners accept any name, because the names that scrapers use are not known.
   */
  private Predicate<String> monitoringNames(Listener listener) {
    InetAddress bound = listener.localAddress().getAddress();
    boolean isLoopback = bound != null && bound.isLoopbackAddress();
    return name -> !isLoopback || ConsoleSettings.givenNames(settings).contains(name);
  }

  /**
   * Called after the node has started. Logs the console's address, or that the HTTP port was in
   * use. The line waits until now, because it would distract from a failed start.
   */
  public void logAddresses() {
    if (wanted.isPresent() && server.isEmpty()) {
      LOG.info(
          "Port {} is in use, so this node runs without metrics{}. http.listener gives it another"
              + " port",
          wanted.get().port(),
          ownServer.isPresent() ? "" : " and console");
    }
    Optional<HttpServer> serving = ownServer.or(() -> server);
    if (serving.isPresent() && settings.get(ConsoleSettings.ENABLE)) {
      ListenerAddress listener = ownWanted.or(() -> wanted).orElseThrow();
      LOG.info(
          "The console is at {}", ConsoleSettings.url(listener, serving.get().address().getPort()));
    }
  }

  /** The bound address of metrics and health; empty if the node has none. */
  public Optional<InetSocketAddress> address() {
    return server.map(HttpServer::address);
  }

  /** Closes the HTTP listeners and aborts the responses in progress. Safe to repeat. */
  @Override
  public void close() {
    parts.stopAll();
  }
}
