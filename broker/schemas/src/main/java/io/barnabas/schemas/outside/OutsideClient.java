package io.barnabas.schemas.outside;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.barnabas.reports.json.InvalidJsonException;
import io.barnabas.reports.json.Json;
import io.barnabas.world.Clock;
import io.barnabas.world.Printable;
import io.barnabas.world.World;
import java.io.IOException;
import java.net.ConnectException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.AtomicInteger;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.security.ssl.DefaultSslEngineFactory;
import org.jspecify.annotations.Nullable;

/**
 * The HTTP client for the external schema registry. It follows no redirects, which could send the
 * node's credentials elsewhere. Its connections and threads are created at the first request.
 * Thread-safe.
 */
final class OutsideClient implements AutoCloseable {
  static final int OK = 200;

  private static final int BAD_GATEWAY = 502;

  /** The HTTP status for a failure that may be temporary, so that the client retries. */
  private static final int UNAVAILABLE = 503;

  private static final int MAX_BODY_BYTES = 4 << 20;
  private static final String CONTENT_TYPE = "application/vnd.schemaregistry.v1+json";

  private record Failure(Optional<String> message) {}

  private final World world;
  private final OutsideAddress address;

  /** The index of the address to try first. */
  private final AtomicInteger current = new AtomicInteger();

  /**
   * The HTTP client, or null until the first request. This field and {@code isClosed} are guarded
   * by this object's monitor.
   */
  private @Nullable HttpClient client;

  private boolean isClosed;

  OutsideClient(World world, OutsideAddress address) {
    this.world = world;
    this.address = address;
  }

  /**
   * Sends a request to each of the registry's URLs in turn until one responds, and returns the body
   * of a successful response.
   *
   * @param body the JSON to POST, or empty for a GET
   * @throws Refusal for any other outcome
   */
  String send(String path, String body, long deadlineNanos) {
    List<String> failures = new ArrayList<>();
    int count = address.urls().size();
    int first = current.get();
    for (int i = 0; i < count; i++) {
      int index = (first + i) % count;
      String url = address.urls().get(index);
      try {
        // Each URL gets a share of the remaining time, so that an unresponsive one leaves time to
        // try the others.
        long limitNanos = (deadlineNanos - world.clock().nanoTime()) / (count - i);
        HttpResponse<byte[]> response = exchange(request(url + path, body), limitNanos);
        if (response.statusCode() < 500) {
          current.set(index);
          return bodyOrThrow(url, response);
        }
        failures.add("%s responds with the status %s".formatted(url, response.statusCode()));
      } catch (IOException e) {
        failures.add("%s: %s".formatted(url, e.getMessage()));
      }
    }
    throw new Refusal(
        UNAVAILABLE,
        "The node cannot use the registry of schema.registry.url. %s."
            .formatted(String.join("; ", failures)));
  }

  private HttpRequest request(String url, String body) {
    HttpRequest.Builder request =
        HttpRequest.newBuilder(URI.create(url)).header("Accept", CONTENT_TYPE);
    if (!body.isEmpty()) {
      request.header("Content-Type", CONTENT_TYPE).POST(HttpRequest.BodyPublishers.ofString(body));
    }
    address
        .userInfo()
        .map(pair -> Base64.getEncoder().encodeToString(pair.value().getBytes(UTF_8)))
        .ifPresent(encoded -> request.header("Authorization", "Basic " + encoded));
    return request.build();
  }

  private HttpResponse<byte[]> exchange(HttpRequest request, long limitNanos) throws IOException {
    CompletableFuture<HttpResponse<byte[]>> response =
        client()
            .sendAsync(
                request,
                HttpResponse.BodyHandlers.limiting(
                    HttpResponse.BodyHandlers.ofByteArray(), MAX_BODY_BYTES));
    // HttpClient's own timeouts do not cover reading the response body.
    Clock.Timer limit =
        world.clock().schedule(Math.max(0, limitNanos), () -> response.cancel(true));
    try {
      return response.join();
    } catch (CancellationException | CompletionException e) {
      throw new IOException(
          switch (e instanceof CompletionException ? e.getCause() : e) {
            case CancellationException _ -> "it does not respond in time";
            case ConnectException _ -> "nothing responds there";
            case SSLException cause ->
                "TLS fails (see schema.registry.ssl.truststore.location): " + cause.getMessage();
            case null -> "the request fails";
            case Throwable cause -> Printable.line(String.valueOf(cause.getMessage()), 200);
          },
          e);
    } finally {
      limit.cancel();
    }
  }

  private static String bodyOrThrow(String url, HttpResponse<byte[]> response) {
    int status = response.statusCode();
    String body = new String(response.body(), UTF_8);
    return switch (status) {
      case OK -> body;
      case 401, 403 ->
          throw new Refusal(
              BAD_GATEWAY,
              "%s refuses the node with the status %s. Check schema.registry.basic.auth.user.info."
                  .formatted(url, status));
      default ->
          throw message(body)
              .filter(_ -> status == 404 || status == 409 || status == 422)
              .map(message -> new Refusal(status, Printable.shortened(message, 4_000)))
              .orElseGet(() ->
                  new Refusal(
                      BAD_GATEWAY,
                      "%s responds with the status %s. Check schema.registry.url."
                          .formatted(url, status)));
    };
  }

  private static Optional<String> message(String body) {
    try {
      return Json.read(body, Failure.class).message();
    } catch (InvalidJsonException e) {
      return Optional.empty();
    }
  }

  private synchronized HttpClient client() throws IOException {
    if (isClosed) {
      throw new IOException("the node is stopping");
    }
    if (client == null) {
      HttpClient.Builder builder = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1);
      client =
          address.tls().isEmpty()
              ? builder.build()
              : builder.sslContext(createSslContext()).build();
    }
    return client;
  }

  private SSLContext createSslContext() throws IOException {
    try (DefaultSslEngineFactory factory = new DefaultSslEngineFactory()) {
      factory.configure(new ConfigDef().withClientSslSupport().parse(address.tls()));
      return factory.sslContext();
    } catch (KafkaException | IllegalArgumentException e) {
      throw new IOException(
          "schema.registry.ssl.truststore.location cannot be used: " + e.getMessage(), e);
    }
  }

  @Override
  public synchronized void close() {
    isClosed = true;
    if (client != null) {
      client.shutdownNow();
    }
  }
}
