package io.barnabas.cli.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.admin.client.PortProtocol;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What responds at a port, with servers that respond as others do. */
class AddressesTest {
  /** Of the connection's response: the size, the id that was sent, no error, and one API. */
  private static final String VERSIONS = "00000010 0d0a0d0a 0000 00000001 ";

  @ParameterizedTest
  @CsvSource({
    "BROKER, " + VERSIONS + "0003 0000 000d",
    "CONTROLLER, " + VERSIONS + "0034 0000 0002",
    "QUORUM, 000012 04 00 00000000 000300000000",
    "TLS, 15 03 03 0002 02 50 00",
    "FOREIGN, ffffffff 0d0a0d0a 0000",
    "CLOSED, ''"
  })
  void whatRespondsIsKnownByItsFirstBytes(PortProtocol port, String bytes) throws Exception {
    assertThat(at(HexFormat.of().parseHex(bytes.replace(" ", "")))).isEqualTo(port);
  }

  @Test
  void aWebServerIsNamed() throws Exception {
    assertThat(at("HTTP/1.1 400 Bad Request\r\n".getBytes(StandardCharsets.US_ASCII)))
        .isEqualTo(PortProtocol.HTTP);
  }

  @Test
  void theRequestHasTheEmptyLineThatAWebServerWaitsFor() throws Exception {
    try (ServerSocket server = server()) {
      CompletableFuture<String> request = CompletableFuture.supplyAsync(() -> request(server));
      PortProtocol.probe(address(server), 60_000, false);
      assertThat(request.join()).contains("\r\n\r\n");
    }
  }

  private static String request(ServerSocket server) {
    try (Socket client = server.accept()) {
      int size = client.getInputStream().readNBytes(4)[3];
      return new String(client.getInputStream().readNBytes(size), StandardCharsets.ISO_8859_1);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Test
  void aServerThatOnlyTakesConnectionsIsSilent() throws Exception {
    try (ServerSocket server = server()) {
      assertThat(PortProtocol.probe(address(server), 5_000, false)).isEqualTo(PortProtocol.SILENT);
      assertThat(PortProtocol.probe(address(server), 5_000, true)).isEqualTo(PortProtocol.UNASKED);
    }
  }

  private static PortProtocol at(byte[] response) throws Exception {
    try (ServerSocket server = server()) {
      CompletableFuture<Void> responded =
          CompletableFuture.runAsync(() -> respond(server, response));
      PortProtocol port = PortProtocol.probe(address(server), 60_000, false);
      responded.join();
      return port;
    }
  }

  private static void respond(ServerSocket server, byte[] response) {
    try (Socket client = server.accept()) {
      // All of it, or the system would end the connection before the response is read.
      int size = client.getInputStream().readNBytes(4)[3];
      client.getInputStream().readNBytes(size);
      client.getOutputStream().write(response);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static ServerSocket server() throws IOException {
    return new ServerSocket(0, 5, InetAddress.getLoopbackAddress());
  }

  private static InetSocketAddress address(ServerSocket server) {
    return new InetSocketAddress(server.getInetAddress(), server.getLocalPort());
  }
}
