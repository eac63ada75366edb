package io.barnabas.tiering.s3;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpHandler;
import com.sun.net.httpserver.HttpServer;
import io.barnabas.world.real.RealWorld;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;

/** An HTTP server on 127.0.0.1 whose responses a test decides. */
final class MockServer implements AutoCloseable {
  private final HttpServer server;
  private final List<HttpExchange> requests = new CopyOnWriteArrayList<>();

  /** The handlers take one request each, and the last one all further requests. */
  MockServer(HttpHandler... handlers) throws IOException {
    server = HttpServer.create(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0), 0);
    server.createContext(
        "/",
        exchange -> {
          requests.add(exchange);
          handlers[Math.min(requests.size(), handlers.length) - 1].handle(exchange);
        });
    server.start();
  }

  static HttpHandler respond(int status, String body) {
    return exchange -> {
      exchange.getRequestBody().readAllBytes();
      exchange.sendResponseHeaders(status, body.isEmpty() ? -1 : body.length());
      exchange.getResponseBody().write(body.getBytes(UTF_8));
      exchange.close();
    };
  }

  String url() {
    return "http://127.0.0.1:" + server.getAddress().getPort();
  }

  List<HttpExchange> requests() {
    return requests;
  }

  String lastHeader(String name) {
    return String.valueOf(requests.getLast().getRequestHeaders().getFirst(name));
  }

  S3Store client(String credentials, Duration timeout) {
    Optional<URI> endpoint = Optional.of(URI.create(url()));
    return new S3Store(
        RealWorld.create(),
        new S3Options("bucket", "tier/", endpoint, true, "us-east-1", credentials),
        timeout);
  }

  @Override
  public void close() {
    server.stop(0);
  }
}
