package io.barnabas.net.sasl;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpServer;
import io.barnabas.world.real.RealWorld;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** Keys of tokens from a server on this machine. */
class KeyServerTest {
  private static KeySource at(HttpServer server, String path) {
    URI address =
        URI.create("http://127.0.0.1:%s%s".formatted(server.getAddress().getPort(), path));
    return new KeyServer(
        RealWorld.create(),
        new TokenSettings.Keys(address, 1_000, 100, 1_000, Map.of()),
        TimeUnit.MINUTES.toNanos(10));
  }

  private static void respond(HttpServer server, String path, int status, int bytes) {
    server.createContext(
        path,
        exchange -> {
          exchange.sendResponseHeaders(status, bytes);
          exchange.getResponseBody().write(new byte[bytes]);
          exchange.close();
        });
  }

  @Test
  void itsResponsesAreReadUpToABound() throws Exception {
    HttpServer server =
        HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    respond(server, "/keys", 200, KeySource.MAX_BYTES);
    respond(server, "/long", 200, KeySource.MAX_BYTES + 1);
    respond(server, "/gone", 404, 1);
    server.start();
    try {
      assertThat(at(server, "/keys").read()).hasSize(KeySource.MAX_BYTES);
      assertThatThrownBy(() -> at(server, "/long").read())
          .isInstanceOf(IOException.class)
          .hasMessageContaining("more than");
      assertThatThrownBy(() -> at(server, "/gone").read()).hasMessageContaining("404");
    } finally {
      server.stop(0);
    }
    assertThatThrownBy(() -> at(server, "/keys").read()).hasMessageContaining("nothing responds");
  }
}
