package io.barnabas.schemas.service;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.barnabas.net.Client;
import io.barnabas.net.http.BadBodyException;
import io.barnabas.net.http.HttpServer;
import io.barnabas.net.http.Reply;
import io.barnabas.net.http.Request;
import io.barnabas.net.http.RequestHead;
import io.barnabas.reports.schemas.SchemaRequest;
import io.barnabas.reports.schemas.SchemaResponse;
import io.barnabas.reports.schemas.SchemaStats;
import io.barnabas.schemas.rest.ErrorCode;
import io.barnabas.schemas.rest.RestException;
import io.barnabas.schemas.rest.RestRequest;
import io.barnabas.schemas.state.SchemaDeclarations;
import io.barnabas.schemas.topic.RegistryNode;
import io.barnabas.world.Counters;
import io.barnabas.world.heap.HeapAllowance;
import io.barnabas.world.heap.HeapLease;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.apache.kafka.common.security.auth.KafkaPrincipal;

/** Serves the REST API on the registry's listener. Thread-safe. */
public final class RegistryPages implements HttpServer.Pages {
  private static final String V1 = "application/vnd.schemaregistry.v1+json";
  private static final List<String> TYPES =
      List.of(V1, "application/vnd.schemaregistry+json", "application/json");

  /**
   * The request header by which Confluent's newer clients state that they accept unknown JSON
   * fields.
   */
  private static final String TAKES_NEW_FIELDS = "confluent-accept-unknown-properties";

  /** The name of the registry's listener for an authorizer. */
  private static final String LISTENER_NAME = "SchemaRegistry";

  private static final int MAX_BODY_BYTES = 2 << 20;

  /**
   * Bodies up to this size are not charged to the heap share, since the connection limit bounds
   * their total.
   */
  private static final int SHORT_BYTES = 2 << 10;

  /**
   * The factor between a body's size and its heap use: it exists as bytes, as text, as parsed
   * fields and as a record.
   */
  private static final int COPIES = 4;

  /**
   * The part of the heap share that request bodies may not use, so that stalled uploads leave space
   * for the responses that consumers wait for.
   */
  private static final int SPARE_BYTES = 4 << 20;

  /**
   * How long an HTTP request is retried inside the node. It outlasts a failover, because older
   * clients do not retry.
   */
  private static final long RETRY_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(10);

  private final Counters counters;
  private final HttpAccess http;
  private final RestService service;
  private final HttpLogins logins;
  private final HeapAllowance heap;

  public RegistryPages(RegistryNode node, HttpAccess http, RestService service) {
    this.http = http;
    this.service = service;
    counters = node.world().counters();
    logins = new HttpLogins(node.world(), http);
    heap = node.world().heap().of(SchemaDeclarations.SCHEMA_REQUESTS);
  }

  @Override
  public void respond(Request request, Reply reply) throws IOException {
    reply.keepAlive();
    try {
      InetSocketAddress local = http.listener().localAddress();
      Client client =
          logins.authenticate(
              new Client(-1, LISTENER_NAME, local, new InetSocketAddress(request.peer(), 0)),
              request,
              reply);
      refuseWebPages(request.head(), client);
      try (HeapLease held = HeapLease.of(heap)) {
        SchemaResponse response = serve(request, body(request, held), reply, client);
        if (request.head().isGetOrHead()) {
          reserveHeapUpTo(2L * response.body().length(), 0, held);
        } else {
          // The change may already have been made, so the response must not be refused for lack of
          // heap.
          held.take(Math.max(0, 2L * response.body().length() - held.heldBytes()));
        }
        send(response, request, reply);
      }
    } catch (RestException e) {
      send(e.response(), request, reply);
    }
  }

  private void reserveHeapUpTo(long bytes, long spareBytes, HeapLease held) {
    long more = bytes - held.heldBytes();
    if (more <= 0 || bytes <= (long) COPIES * SHORT_BYTES) {
      return;
    }
    if (heap.usedBytes() + more + spareBytes > heap.maxBytes()) {
      heap.recordRefusal();
    } else if (held.tryTake(more)) {
      return;
    }
    throw ErrorCode.UNAVAILABLE.because("Too many large requests are running. Try again.");
  }

  /**
   * Refuses changes from web pages, and anonymous requests under a foreign host name that come from
   * a browser or to a loopback listener. Otherwise any web page could use an unauthenticated
   * registry on a developer's machine through DNS rebinding. Other programs may use any name for a
   * non-loopback address.
   */
  private void refuseWebPages(RequestHead head, Client client) {
    if (head.header("origin").isPresent() && !head.isGetOrHead()) {
      throw ErrorCode.DENIED.because("The registry takes no changes from web pages.");
    }
    InetAddress bound = http.listener().localAddress().getAddress();
    boolean isBrowser =
        head.header("accept-language").isPresent() || head.headerContains("user-agent", "mozilla/");
    if (client.principal().equals(KafkaPrincipal.ANONYMOUS)
        && (isBrowser || (bound != null && bound.isLoopbackAddress()))
        && head.hasPublicHostName()
        && !head.hostName().equalsIgnoreCase(http.address().host())) {
      throw ErrorCode.MISDIRECTED.because(
          "Without authentication, use localhost or an IP address as the registry's host.");
    }
  }

  private SchemaResponse serve(Request request, String body, Reply reply, Client client)
      throws IOException {
    RequestHead head = request.head();
    Optional<String> type = head.header("content-type").map(RegistryPages::mediaType);
    if (!body.isEmpty()
        && type.filter(each -> !TYPES.contains(each) && !each.equals("application/octet-stream"))
            .isPresent()) {
      throw ErrorCode.UNSUPPORTED_MEDIA_TYPE.because("Send the body with Content-Type: %s.", V1);
    }
    String path = head.query().isEmpty() ? head.path() : head.path() + "?" + head.query();
    // The head was read as Latin-1, and curl does not escape other letters.
    SchemaRequest sent =
        new SchemaRequest(
            head.isGetOrHead() ? "GET" : head.method(),
            new String(path.getBytes(StandardCharsets.ISO_8859_1), UTF_8),
            body);
    return reply.runProtectedFromEviction(() ->
        service.serve(
            new RestRequest(sent, head.headerContains(TAKES_NEW_FIELDS, "true")),
            client,
            RETRY_TIMEOUT_NANOS));
  }

  /**
   * Reads the request body as UTF-8. Heap is reserved as the bytes arrive, so that a large
   * Content-Length alone reserves nothing.
   */
  private String body(Request request, HeapLease held) throws IOException {
    ByteArrayOutputStream body = new ByteArrayOutputStream();
    OutputStream counting =
        new OutputStream() {
          @Override
          public void write(int oneByte) {
            write(new byte[] {(byte) oneByte}, 0, 1);
          }

          @Override
          public void write(byte[] bytes, int offset, int length) {
            reserveHeapUpTo((long) COPIES * (body.size() + length), SPARE_BYTES, held);
            body.write(bytes, offset, length);
          }
        };
    try {
      request.copyBody(MAX_BODY_BYTES, counting);
      return UTF_8.newDecoder().decode(ByteBuffer.wrap(body.toByteArray())).toString();
    } catch (CharacterCodingException _) {
      throw ErrorCode.BAD_REQUEST.because("The body must be UTF-8.");
    } catch (BadBodyException e) {
      throw (e.isTooLong() ? ErrorCode.BODY_TOO_LARGE : ErrorCode.BAD_REQUEST)
          .because("%s", String.valueOf(e.getMessage()));
    }
  }

  private void send(SchemaResponse response, Request request, Reply reply) throws IOException {
    counters.count(SchemaStats.RESPONSES, Integer.toString(response.status())).increment();
    if (response.status() == ErrorCode.UNAUTHENTICATED.status()) {
      reply.addHeader("WWW-Authenticate", "Basic realm=\"Barnabas\"");
    }
    reply.addHeader("X-Content-Type-Options", "nosniff");
    List<String> accepted =
        Stream.of(request.head().header("accept").orElse("").split(",", -1))
            .map(RegistryPages::mediaType)
            .toList();
    reply.sendWhole(
        response.status(),
        TYPES.stream().filter(accepted::contains).findFirst().orElse(V1),
        response.body().getBytes(UTF_8));
  }

  private static String mediaType(String header) {
    return header.split(";", 2)[0].strip().toLowerCase(Locale.ROOT);
  }
}
