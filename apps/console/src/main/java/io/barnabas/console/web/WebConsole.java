package io.barnabas.console.web;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.barnabas.api.SharedDeclarations;
import io.barnabas.console.access.AccessControl;
import io.barnabas.console.access.AccessControl.Visit;
import io.barnabas.console.access.AccessPolicy;
import io.barnabas.console.access.Cluster;
import io.barnabas.console.access.RequestCaller;
import io.barnabas.console.api.Endpoints;
import io.barnabas.console.endpoint.ApiException;
import io.barnabas.console.endpoint.ApiException.Code;
import io.barnabas.console.endpoint.Endpoint;
import io.barnabas.net.http.Reply;
import io.barnabas.net.http.Request;
import io.barnabas.net.http.RequestHead;
import io.barnabas.net.http.Workers;
import io.barnabas.net.http.Workers.Stalled;
import io.barnabas.reports.json.Json;
import io.barnabas.world.Printable;
import io.barnabas.world.RareLog;
import io.barnabas.world.World;
import java.io.IOException;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Handles the requests for the console's page and its API. Thread-safe. */
public final class WebConsole implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(WebConsole.class);

  /**
   * The header that every request except GET must have, to prevent CSRF. A form cannot send it, and
   * another site's script can only with CORS permission.
   */
  static final String CHANGE_HEADER = "X-Barnabas-Request";

  private static final String CONTENT_POLICY =
      "default-src 'self'; object-src 'none'; base-uri 'none'; form-action 'self';"
          + " frame-ancestors 'none'";

  private static final int MAX_BODY_BYTES = 2 << 20;
  private static final int MAX_SIGN_IN_BYTES = 16 << 10;
  private static final int MAX_LOGGED_LENGTH = 200;

  /** About what the view of 10,000 partitions takes while it is built. */
  private static final long VIEW_BYTES = 8 << 20;

  /** The part of the console's heap for views. Searches and exports have the rest. */
  private static final int VIEWS_PERCENT = 60;

  private final Cluster cluster;
  private final AccessControl access;
  private final Router router;
  private final StaticFiles files = new StaticFiles();

  // Each kind of request has its own workers, so that searches do not delay views or changes.
  private final Workers views;
  private final Workers searches;
  private final Workers transfers;
  private final Workers changes;

  private final ConsoleMemory memory;
  private final RareLog defects;
  private volatile byte @Nullable [] openApi;

  /**
   * Creates the console, without connecting to the cluster yet.
   *
   * @param more endpoints besides those that every console has
   */
  public WebConsole(World world, Cluster cluster, AccessPolicy policy, List<Endpoint<?, ?>> more) {
    this.cluster = cluster;
    access = new AccessControl(world, cluster, policy);
    router = new Router(Stream.concat(Endpoints.all().stream(), more.stream()).toList());
    long fitting = SharedDeclarations.CONSOLE.bytes() / 100 * VIEWS_PERCENT / VIEW_BYTES;
    memory = new ConsoleMemory(world);
    views =
        new Workers(
            world, "barnabas-console-view", Math.clamp(fitting, 2, 6), 24, Stalled.GIVES_WAY);
    searches =
        new Workers(
            world, "barnabas-console-search", Math.clamp(fitting, 1, 2), 6, Stalled.GIVES_WAY);
    transfers = new Workers(world, "barnabas-console-transfer", 1, 2, Stalled.STAYS);
    changes = new Workers(world, "barnabas-console-change", 3, 6, Stalled.GIVES_WAY);
    defects = new RareLog(world.clock(), TimeUnit.MINUTES.toNanos(1), 10);
  }

  public void respond(Request request, Reply reply) throws IOException {
    RequestHead head = request.head();
    reply.keepAlive();
    reply.addHeader("Content-Security-Policy", CONTENT_POLICY);
    reply.addHeader("X-Frame-Options", "DENY");
    reply.addHeader("X-Content-Type-Options", "nosniff");
    reply.addHeader("Cross-Origin-Resource-Policy", "same-origin");
    reply.addHeader("Referrer-Policy", "same-origin");
    if (head.path().startsWith("/api/")) {
      reply.addHeader("Cache-Control", "no-store");
      try {
        respondFromApi(request, reply);
      } catch (IOException | RuntimeException e) {
        fail(head, reply, e);
      }
    } else if (access.acceptsHostName(head.hostName())) {
      files.respond(head, reply);
    } else {
      reply.sendText(Reply.MISDIRECTED, unknownHost().getMessage() + "\n");
    }
  }

  private void respondFromApi(Request request, Reply reply) throws IOException {
    RequestHead head = request.head();
    requireSameSite(head);
    Visit visit = access.visit(request, reply);
    List<Endpoint<?, ?>> ofSession = new SessionEndpoints(cluster, visit).all();
    if (head.path().equals(Router.ROOT + "/openapi.json") && head.isGetOrHead()) {
      reply.sendWhole(Reply.OK, Reply.JSON, openApi(ofSession));
    } else if (head.path().equals(Router.ROOT + SessionEndpoints.PATH)) {
      call(new Call(new Router(ofSession).find(head), request, reply), visit, MAX_SIGN_IN_BYTES);
    } else {
      Router.Match match = router.find(head);
      visit.identify();
      visit.require(match.endpoint().kind());
      Call call = new Call(match, request, reply);
      call.readShortBody();
      Workers.Task task = () -> call(call, visit, MAX_BODY_BYTES);
      long bytes = heapBytes(match.endpoint());
      if (match.endpoint().action() instanceof Endpoint.Local) {
        call(call, visit, MAX_BODY_BYTES);
      } else if (!workers(match.endpoint())
          .run(visit.fairShareKey(), reply, () -> memory.run(bytes, task))) {
        throw new ApiException(Code.UNAVAILABLE, "The console is busy. Try again.");
      }
    }
  }

  private static long heapBytes(Endpoint<?, ?> endpoint) {
    return switch (endpoint.kind()) {
      case STATE -> VIEW_BYTES;
      case RECORDS -> RequestCaller.MEMORY_BYTES;
      case CHANGES ->
          MAX_BODY_BYTES
              + (endpoint.action() instanceof Endpoint.Transfer ? RequestCaller.MEMORY_BYTES : 0);
    };
  }

  private Workers workers(Endpoint<?, ?> endpoint) {
    return switch (endpoint.kind()) {
      case STATE -> views;
      case RECORDS -> endpoint.action() instanceof Endpoint.Exporter ? transfers : searches;
      case CHANGES -> endpoint.action() instanceof Endpoint.Transfer ? transfers : changes;
    };
  }

  private static void call(Call call, Visit visit, int maxBodyBytes) throws IOException {
    try (RequestCaller caller = visit.caller()) {
      call.run(caller, maxBodyBytes);
    }
  }

  /**
   * Rejects cross-site requests. It trusts the browser's Sec-Fetch-Site header if present, and
   * otherwise compares Origin with Host, which a proxy may have replaced.
   */
  private void requireSameSite(RequestHead head) {
    if (!access.acceptsHostName(head.hostName())) {
      throw unknownHost();
    }
    Optional<String> site = head.header("sec-fetch-site");
    String host = head.header("host").orElse("");
    boolean isSameOrigin =
        site.isPresent()
            ? List.of("same-origin", "none").contains(site.get())
            : head.header("origin").stream()
                .allMatch(origin -> origin.replaceFirst("^https?://", "").equalsIgnoreCase(host));
    if (!isSameOrigin) {
      throw new ApiException(Code.FORBIDDEN, "The API takes no requests from other web sites.");
    }
    if (!head.isGetOrHead() && head.header(CHANGE_HEADER.toLowerCase(Locale.ROOT)).isEmpty()) {
      throw new ApiException(
          Code.FORBIDDEN,
          "Except for GET, a request needs the header %s: 1.".formatted(CHANGE_HEADER));
    }
  }

  private static ApiException unknownHost() {
    return new ApiException(
        Code.UNKNOWN_HOST,
        "The console does not know this host name. Use an IP address, or add the name to"
            + " console.host.names.");
  }

  private byte[] openApi(List<Endpoint<?, ?>> ofSession) {
    byte[] known = openApi;
    if (known == null) {
      known =
          Json.bytesOf(
              OpenApi.of(Stream.concat(ofSession.stream(), router.endpoints().stream()).toList()));
      openApi = known;
    }
    return known;
  }

  /**
   * Sends an error response, and logs unexpected errors. If the response has already begun, it is
   * left incomplete, so that the client sees a broken download.
   */
  private void fail(RequestHead head, Reply reply, Exception failure) throws IOException {
    ErrorResponse error = ErrorResponse.of(failure);
    if (error.status() == ErrorResponse.INTERNAL && defects.isDue(failure.getClass().getName())) {
      LOG.error(
          "Unexpected error in {}", Printable.line(head.toString(), MAX_LOGGED_LENGTH), failure);
    }
    if (reply.hasBegun()) {
      LOG.debug("A response of the console was cut short", failure);
      return;
    }
    if (error.status() == Code.SIGN_IN_REQUIRED.status()) {
      // A browser would respond to a Basic challenge with a dialog, and then remember the password.
      boolean isBrowser = head.headerContains("user-agent", "mozilla");
      reply.addHeader("WWW-Authenticate", (isBrowser ? "Bearer" : "Basic") + " realm=\"Barnabas\"");
    }
    reply.sendWhole(error.status(), Reply.JSON, (Json.of(error) + "\n").getBytes(UTF_8));
  }

  @Override
  public void close() {
    access.close();
  }
}
