package io.barnabas.net.http;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.barnabas.net.http.OpenConnections.Slot;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;

/**
 * The response to one HTTP request. It is sent once, either whole or in chunks. Not thread-safe.
 */
public final class Reply {
  public static final int OK = 200;
  public static final int NOT_MODIFIED = 304;
  public static final int BAD_REQUEST = 400;
  public static final int NOT_FOUND = 404;
  public static final int METHOD_NOT_ALLOWED = 405;
  public static final int MISDIRECTED = 421;
  public static final int UNAVAILABLE = 503;

  public static final String JSON = "application/json";

  private static final String PLAIN = "text/plain; charset=utf-8";
  private static final ByteBuffer NOTHING = ByteBuffer.allocate(0).asReadOnlyBuffer();

  private final Slot slot;
  private final Request request;
  private final List<String> headers = new ArrayList<>();
  private boolean keepsAlive;
  private boolean hasBegun;
  private boolean isComplete;

  Reply(Slot slot, Request request) {
    this.slot = slot;
    this.request = request;
  }

  /** Receives the pieces of a streamed response body, in order. */
  @FunctionalInterface
  public interface Target {
    /**
     * Sends the buffer's remaining bytes to the HTTP client. Blocks while the client does not read.
     */
    void write(ByteBuffer part) throws IOException;
  }

  @FunctionalInterface
  public interface Body {
    void writeTo(Target target) throws IOException;
  }

  /** Adds a header. Its value must not come from the client. */
  public void addHeader(String name, String value) {
    headers.add(name + ": " + value);
  }

  /** Keeps the connection open for further requests. By default it is closed after the response. */
  public void keepAlive() {
    keepsAlive = true;
  }

  /** Gives the request this much time from now on, after which its connection is closed. */
  public void resetDeadline(long nanos) {
    slot.resetDeadline(nanos);
  }

  /**
   * Runs work that has its own time limit, and returns its result. Meanwhile this connection is not
   * closed to make room for a new one.
   */
  public <T> T runProtectedFromEviction(Supplier<T> work) {
    slot.setEvictionProtected(true);
    try {
      return work.get();
    } finally {
      slot.setEvictionProtected(false);
    }
  }

  /**
   * Returns whether sending the response has begun, so that it is too late to send a different one.
   */
  public boolean hasBegun() {
    return hasBegun;
  }

  public void sendText(int status, String text) throws IOException {
    sendWhole(status, PLAIN, text.getBytes(UTF_8));
  }

  public void sendWhole(int status, String type, byte[] body) throws IOException {
    ByteBuffer head = buildResponseHead(status, type, "Content-Length: " + body.length);
    boolean hasBody = !request.head().isHeadOnly() && status != NOT_MODIFIED;
    slot.write(head, hasBody ? ByteBuffer.wrap(body) : NOTHING);
    isComplete = true;
  }

  /**
   * Sends a body of unknown length in chunks, so that a client notices if the connection breaks
   * before the end. The response begins with the first part.
   */
  public void sendChunked(String type, Body body) throws IOException {
    if (request.head().isHeadOnly()) {
      beginParts(type);
    } else {
      body.writeTo(part -> writePart(type, part));
      beginParts(type);
      if (request.head().isHttp11()) {
        slot.write(ascii("0\r\n\r\n"));
      }
    }
    isComplete = true;
  }

  private void beginParts(String type) throws IOException {
    if (!hasBegun) {
      boolean hasChunks = request.head().isHttp11();
      slot.write(
          hasChunks
              ? buildResponseHead(OK, type, "Transfer-Encoding: chunked")
              : buildResponseHead(OK, type));
    }
  }

  private void writePart(String type, ByteBuffer part) throws IOException {
    beginParts(type);
    if (!request.head().isHttp11()) {
      slot.write(part);
    } else if (part.hasRemaining()) {
      ByteBuffer length = ascii(Integer.toHexString(part.remaining()) + "\r\n");
      slot.write(length, part, ascii("\r\n"));
    }
  }

  /** Returns whether the response is complete and the connection stays open for another request. */
  boolean keepsConnectionOpen() {
    return isComplete && keepsAlive;
  }

  Slot slot() {
    return slot;
  }

  private ByteBuffer buildResponseHead(int status, String type, String... more) {
    hasBegun = true;
    keepsAlive &= request.allowsKeepAlive();
    List<String> lines = new ArrayList<>();
    lines.add("HTTP/1.1 " + status + " " + reason(status));
    lines.add("Content-Type: " + type);
    lines.addAll(List.of(more));
    lines.addAll(headers);
    if (!keepsAlive) {
      lines.add("Connection: close");
    }
    return ascii(String.join("\r\n", lines) + "\r\n\r\n");
  }

  private static String reason(int status) {
    return switch (status) {
      case 200 -> "OK";
      case 304 -> "Not Modified";
      case 400 -> "Bad Request";
      case 401 -> "Unauthorized";
      case 403 -> "Forbidden";
      case 404 -> "Not Found";
      case 405 -> "Method Not Allowed";
      case 409 -> "Conflict";
      case 413 -> "Content Too Large";
      case 415 -> "Unsupported Media Type";
      case 421 -> "Misdirected Request";
      case 422 -> "Unprocessable Content";
      case 429 -> "Too Many Requests";
      case 503 -> "Service Unavailable";
      case 504 -> "Gateway Timeout";
      default -> "Error";
    };
  }

  private static ByteBuffer ascii(String text) {
    return ISO_8859_1.encode(text);
  }
}
