package io.barnabas.console;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.barnabas.net.http.HttpServer;
import io.barnabas.net.http.Reply;
import io.barnabas.net.http.Request;
import io.barnabas.net.http.RequestHead;
import io.barnabas.net.http.Workers;
import io.barnabas.net.http.Workers.Stalled;
import io.barnabas.reports.json.Json;
import io.barnabas.world.World;
import java.io.IOException;
import java.net.InetAddress;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * The pages for health checks and scrapers. They need no sign-in, and neither the node's disk nor a
 * quorum. Each response ends its connection, because simple scripts read until then. Thread-safe.
 */
final class MonitoringPages implements HttpServer.Pages {
  /** The most scrapes at a time. Each has a thread, and a row for each replica in the heap. */
  static final int MAX_SCRAPES = 4;

  private static final int MAX_WAITING_SCRAPES = 8;

  private static final String METRICS = "text/plain; version=0.0.4; charset=utf-8";

  private static final String CONTENTS =
      """
      /live     whether the process works
      /ready    whether the node serves clients
      /in-sync  whether it has also caught up, so that the next node may stop
      /status   the node's state as JSON
      /metrics  metrics for Prometheus
      """;

  private final Health health;
  private final Reply.Body metrics;
  private final Predicate<String> hostNames;
  private final Workers scrapes;

  /**
   * Creates the handler of the health and metrics pages.
   *
   * @param hostNames the public names that the Host header may have
   */
  MonitoringPages(World world, Health health, Reply.Body metrics, Predicate<String> hostNames) {
    this.health = health;
    this.metrics = metrics;
    this.hostNames = hostNames;
    scrapes =
        new Workers(world, "barnabas-metrics", MAX_SCRAPES, MAX_WAITING_SCRAPES, Stalled.GIVES_WAY);
  }

  @Override
  public void respond(Request request, Reply reply) throws IOException {
    RequestHead head = request.head();
    if (!head.isGetOrHead()) {
      reply.sendText(Reply.METHOD_NOT_ALLOWED, "Only GET and HEAD are served here.\n");
    } else if (!hostNames.test(head.hostName()) && head.hasPublicHostName()) {
      reply.sendText(
          Reply.MISDIRECTED,
          "This listener is on a loopback address. Use localhost or the address as the host.\n");
    } else {
      respond(head, request.peer(), reply);
    }
  }

  private void respond(RequestHead head, InetAddress peer, Reply reply) throws IOException {
    switch (head.path()) {
      case "/" -> reply.sendText(Reply.OK, CONTENTS);
      case "/live" -> reply.sendText(Reply.OK, "The process works.\n");
      case "/ready" ->
          sendProbeResult(
              head.query().equals("exclude=authorizer")
                  ? health.reasonNotReadyForSuperUsers()
                  : health.reasonNotReady(),
              health.readyMessage(),
              reply);
      case "/in-sync" ->
          sendProbeResult(
              health.reasonNotInSync(), "The node serves clients, and has caught up.", reply);
      case "/status" ->
          reply.sendWhole(Reply.OK, Reply.JSON, (Json.of(health.status()) + "\n").getBytes(UTF_8));
      case "/metrics" -> {
        if (!scrapes.run(peer.getHostAddress(), reply, () -> reply.sendChunked(METRICS, metrics))) {
          reply.sendText(Reply.UNAVAILABLE, "Too many scrapes are running. Try again.\n");
        }
      }
      default ->
          reply.sendText(Reply.NOT_FOUND, "There is no such page. These exist:\n" + CONTENTS);
    }
  }

  private static void sendProbeResult(Optional<String> obstacle, String otherwise, Reply reply)
      throws IOException {
    reply.sendText(
        obstacle.isPresent() ? Reply.UNAVAILABLE : Reply.OK, obstacle.orElse(otherwise) + "\n");
  }
}
