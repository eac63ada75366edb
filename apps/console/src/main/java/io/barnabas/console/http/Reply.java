package io.barnabas.console.http;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.barnabas.reports.json.Json;
import io.barnabas.world.Connection;
import io.barnabas.world.World;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Semaphore;

/** The response to one request. One of the methods is called, once. */
public final class Reply {
  /** The page is in the response. */
  public static final String OK = "200 OK";

  /** There is no page at this path. */
  public static final String NOT_FOUND = "404 Not Found";

  /** The node is not ready for clients. */
  public static final String UNAVAILABLE = "503 Service Unavailable";

  static final String BAD_REQUEST = "400 Bad Request";
  static final String METHOD_NOT_ALLOWED = "405 Method Not Allowed";
  static final String MISDIRECTED = "421 Misdirected Request";

  private static final String PLAIN = "text/plain; charset=utf-8";
  private static final String METRICS = "text/plain; version=0.0.4; charset=utf-8";
  private static final ByteBuffer NOTHING = ByteBuffer.allocate(0).asReadOnlyBuffer();

  private final World world;
  private final Connection connection;
  private final RequestHead request;
  private final Semaphore longPages;

  Reply(World world, Connection connection, RequestHead request, Semaphore longPages) {
    this.world = world;
    this.connection = connection;
    this.request = request;
    this.longPages = longPages;
  }

  /** Takes the parts of a page in their order. */
  @FunctionalInterface
  public interface Target {
    /** Sends the remaining bytes. Waits while the client does not read. */
    void write(ByteBuffer part) throws IOException;
  }

  @FunctionalInterface
  public interface Body {
    void writeTo(Target target) throws IOException;
  }

  public void text(String status, String text) throws IOException {
    whole(status, PLAIN, text);
  }

  /** Sends numbers, booleans and texts by name. */
  public void json(Map<String, ?> values) throws IOException {
    whole(OK, "application/json", Json.of(values) + "\n");
  }

  private void whole(String status, String type, String text) throws IOException {
    ByteBuffer body = UTF_8.encode(text);
    ByteBuffer head = head(status, type, "Content-Length: " + body.remaining());
    connection.write(head, request.isHeadOnly() ? NOTHING : body);
  }

  /**
   * Sends metrics, which take long to write, from a platform thread. A virtual thread would keep
   * one of the few system threads that serve Kafka's clients.
   */
  public void onPlatformThread(Body metrics) throws IOException {
    if (!longPages.tryAcquire()) {
      text(UNAVAILABLE, "Too many scrapes are running. Try again.\n");
      return;
    }
    try {
      writeOnPlatformThread(metrics);
    } finally {
      longPages.release();
    }
  }

  private void writeOnPlatformThread(Body metrics) throws IOException {
    CompletableFuture<Void> written = new CompletableFuture<>();
    world
        .threads()
        .startPlatform(
            "barnabas-metrics",
            () -> {
              try {
                parts(metrics);
                written.complete(null);
              } catch (IOException | RuntimeException | LinkageError | StackOverflowError e) {
                written.completeExceptionally(e);
              }
            })
        .join();
    try {
      written.join();
    } catch (CompletionException e) {
      if (e.getCause() instanceof IOException broken) {
        throw broken;
      }
      throw e;
    }
  }

  /** In chunks, so that a client notices if the connection breaks before the end. */
  private void parts(Body body) throws IOException {
    if (!request.isModern()) {
      connection.write(head(OK, METRICS));
      if (!request.isHeadOnly()) {
        body.writeTo(connection::write);
      }
      return;
    }
    connection.write(head(OK, METRICS, "Transfer-Encoding: chunked"));
    if (request.isHeadOnly()) {
      return;
    }
    body.writeTo(
        part -> {
          if (part.hasRemaining()) {
            ByteBuffer length = ascii(Integer.toHexString(part.remaining()) + "\r\n");
            connection.write(length, part, ascii("\r\n"));
          }
        });
    connection.write(ascii("0\r\n\r\n"));
  }

  private static ByteBuffer head(String status, String type, String... more) {
    List<String> lines = new ArrayList<>();
    lines.add("HTTP/1.1 " + status);
    lines.add("Content-Type: " + type);
    lines.addAll(List.of(more));
    lines.add("Connection: close\r\n\r\n");
    return ascii(String.join("\r\n", lines));
  }

  private static ByteBuffer ascii(String text) {
    return ISO_8859_1.encode(text);
  }
}
