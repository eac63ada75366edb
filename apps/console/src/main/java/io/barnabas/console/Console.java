package io.barnabas.console;

import io.barnabas.api.StartupException;
import io.barnabas.console.http.HttpServer;
import io.barnabas.console.http.Reply;
import io.barnabas.console.metrics.ClientMetrics;
import io.barnabas.console.metrics.Metrics;
import io.barnabas.server.NodeWatch;
import io.barnabas.settings.ListenerAddress;
import io.barnabas.settings.NodeSettings;
import io.barnabas.world.Listener;
import io.barnabas.world.World;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Serves a node's health and metrics over HTTP. It starts before the node, and needs neither the
 * node's disk nor a quorum. Thread-safe.
 */
public final class Console implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(Console.class);

  private static final String CONTENTS =
      """
      /live     whether the process works
      /ready    whether the node serves clients
      /status   the node's state as JSON
      /metrics  metrics for Prometheus
      """;

  private final Optional<ListenerAddress> wanted;
  private final Optional<HttpServer> server;

  private Console(Optional<ListenerAddress> wanted, Optional<HttpServer> server) {
    this.wanted = wanted;
    this.server = server;
  }

  /**
   * Begins to answer.
   *
   * @param watch the node, which may not have begun to start
   * @throws StartupException if the address was given and cannot be used
   */
  public static Console start(World world, NodeSettings settings, NodeWatch watch)
      throws StartupException {
    Optional<ListenerAddress> wanted = ConsoleSettings.listener(settings);
    Optional<Listener> bound =
        wanted.isPresent()
            ? bind(
                world,
                wanted.get(),
                settings.values().ifGiven(ConsoleSettings.HTTP_LISTENER).isPresent())
            : Optional.empty();
    Health health = new Health(settings, watch);
    ClientMetrics clients = new ClientMetrics(world.clock());
    if (bound.isPresent()) {
      watch.receiveClientMetrics(clients);
    }
    Metrics metrics = new Metrics(world, settings, watch, clients);
    return new Console(
        wanted,
        bound.map(
            listener ->
                new HttpServer(
                    world,
                    listener,
                    wanted.orElseThrow().host(),
                    (path, reply) -> answer(path, reply, health, metrics))));
  }

  private static Optional<Listener> bind(World world, ListenerAddress wanted, boolean isNeeded)
      throws StartupException {
    InetSocketAddress address =
        wanted.host().isEmpty()
            ? new InetSocketAddress(wanted.port())
            : new InetSocketAddress(wanted.host(), wanted.port());
    try {
      return Optional.of(world.network().listen(address));
    } catch (IOException e) {
      if (isNeeded) {
        throw new StartupException(
            "The address %s:%s of http.listener cannot be used: %s."
                .formatted(wanted.host(), wanted.port(), e.getMessage()),
            e);
      }
      return Optional.empty();
    }
  }

  private static void answer(String path, Reply reply, Health health, Metrics metrics)
      throws IOException {
    switch (path) {
      case "/" -> reply.text(Reply.OK, CONTENTS);
      case "/live" -> reply.text(Reply.OK, "The process works.\n");
      case "/ready" -> {
        Optional<String> obstacle = health.obstacle();
        reply.text(
            obstacle.isPresent() ? Reply.UNAVAILABLE : Reply.OK,
            obstacle.orElse("The node serves clients.") + "\n");
      }
      case "/status" -> reply.json(health.status());
      case "/metrics" -> reply.onPlatformThread(metrics::write);
      default -> reply.text(Reply.NOT_FOUND, "There is no such page. These exist:\n" + CONTENTS);
    }
  }

  /**
   * Called after the node has started. Logs if the HTTP port was in use. The line waits until now,
   * because it would distract from a failed start.
   */
  public void started() {
    if (wanted.isPresent() && server.isEmpty()) {
      LOG.info(
          "Port {} is in use, so this node runs without metrics. http.listener gives it another"
              + " port",
          wanted.get().port());
    }
  }

  /** The bound address; empty if the node has none. */
  public Optional<InetSocketAddress> address() {
    return server.map(HttpServer::address);
  }

  /** Ends all responses. Safe to repeat. */
  @Override
  public void close() {
    server.ifPresent(HttpServer::close);
  }
}
