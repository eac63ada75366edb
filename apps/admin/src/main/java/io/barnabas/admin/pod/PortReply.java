package io.barnabas.admin.pod;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.barnabas.world.Clock;
import io.barnabas.world.Connection;
import io.barnabas.world.World;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.time.Duration;

/** How a TCP port has responded to a short request. */
enum PortReply {
  /** The response begins with the expected text. */
  EXPECTED,
  /** The connection stayed open for the whole time limit, without a complete response. */
  SILENT,
  /** The connection failed or was closed, or the response is not the expected text. */
  OTHER;

  private static final Duration CONNECT_LIMIT = Duration.ofSeconds(2);

  /** Sends the request on a new connection, and reads as many bytes as the expected text has. */
  static PortReply of(
      World world, InetSocketAddress address, String request, String expected, Duration limit) {
    try (Connection connection = world.network().connect(address, CONNECT_LIMIT.toNanos())) {
      long beganNanos = world.clock().nanoTime();
      Clock.Timer timer = world.clock().schedule(limit.toNanos(), connection::close);
      try {
        connection.write(US_ASCII.encode(request));
        ByteBuffer response = Connection.fill(connection, ByteBuffer.allocate(expected.length()));
        return response.equals(US_ASCII.encode(expected)) ? EXPECTED : OTHER;
      } catch (IOException _) {
        return world.clock().nanoTime() - beganNanos >= limit.toNanos() ? SILENT : OTHER;
      } finally {
        timer.cancel();
      }
    } catch (IOException _) {
      return OTHER;
    }
  }
}
