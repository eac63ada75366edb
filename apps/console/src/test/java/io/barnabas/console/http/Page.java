package io.barnabas.console.http;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.barnabas.world.Connection;
import io.barnabas.world.World;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.concurrent.TimeUnit;

/**
 * An HTTP response.
 *
 * @param status such as 200
 * @param body without the marks of its chunks
 */
public record Page(int status, String body) {
  private static final int PART_BYTES = 4096;

  /** Reads a page as Prometheus does. */
  public static Page get(World world, InetSocketAddress address, String path) throws IOException {
    return parse(exchange(world, address, "GET " + path + " HTTP/1.1\r\nHost: n1\r\n\r\n"));
  }

  /**
   * The text of a request that ends its connection.
   *
   * @param line the method and the path
   */
  public static String request(String line, String body, String... headers) {
    return "%s HTTP/1.1\r\n%s\r\nConnection: close\r\nContent-Length: %s\r\n\r\n%s"
        .formatted(line, String.join("\r\n", headers), body.getBytes(UTF_8).length, body);
  }

  /** Sends some text, and returns all that comes back until the other side ends. */
  public static String exchange(World world, InetSocketAddress address, String request)
      throws IOException {
    try (Connection connection = world.network().connect(address, TimeUnit.SECONDS.toNanos(10))) {
      connection.write(ByteBuffer.wrap(request.getBytes(UTF_8)));
      ByteArrayOutputStream all = new ByteArrayOutputStream();
      ByteBuffer part = ByteBuffer.allocate(PART_BYTES);
      while (connection.read(part) >= 0) {
        all.write(part.array(), 0, part.position());
        part.clear();
      }
      return all.toString(UTF_8);
    }
  }

  /** Parses a response. */
  public static Page parse(String response) {
    int end = response.indexOf("\r\n\r\n");
    String head = response.substring(0, end);
    String body = response.substring(end + 4);
    return new Page(
        Integer.parseInt(head.split(" ", 3)[1]),
        head.contains("Transfer-Encoding: chunked") ? joined(body) : body);
  }

  /** The lengths of chunks count bytes. */
  private static String joined(String text) {
    String chunks = new String(text.getBytes(UTF_8), ISO_8859_1);
    StringBuilder joined = new StringBuilder();
    int at = 0;
    while (true) {
      int line = chunks.indexOf("\r\n", at);
      int length = Integer.parseInt(chunks.substring(at, line), 16);
      if (length == 0) {
        return new String(joined.toString().getBytes(ISO_8859_1), UTF_8);
      }
      joined.append(chunks, line + 2, line + 2 + length);
      at = line + 2 + length + 2;
    }
  }
}
