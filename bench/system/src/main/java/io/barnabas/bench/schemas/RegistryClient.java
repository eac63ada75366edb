package io.barnabas.bench.schemas;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedReader;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.CharBuffer;
import java.util.Map;
import java.util.Optional;

/** One connection to a registry, which costs far less than the JDK's client. */
final class RegistryClient implements AutoCloseable {
  private static final String LENGTH = "Content-Length: ";
  private static final String WANTS_GUIDS = "Confluent-Accept-Unknown-Properties: true\r\n";

  private final Socket socket;
  private final BufferedReader in;

  RegistryClient(int port) throws IOException {
    socket = new Socket(InetAddress.getLoopbackAddress(), port);
    socket.setTcpNoDelay(true);
    in = new BufferedReader(new InputStreamReader(socket.getInputStream(), UTF_8));
  }

  static Map<String, String> nodeSettings(int port) {
    return Map.of("schema.registry.listener", "http://127.0.0.1:" + port);
  }

  record Response(int status, String body) {}

  /** Both bodies must be ASCII. */
  Response send(String line, String body) throws IOException {
    socket
        .getOutputStream()
        .write(
            (line + " HTTP/1.1\r\n" + WANTS_GUIDS + LENGTH + body.length() + "\r\n\r\n" + body)
                .getBytes(UTF_8));
    int status = Integer.parseInt(line().split(" ", 3)[1]);
    int length = 0;
    for (String header = line(); !header.isEmpty(); header = line()) {
      length =
          header.startsWith(LENGTH) ? Integer.parseInt(header.substring(LENGTH.length())) : length;
    }
    CharBuffer text = CharBuffer.allocate(length);
    while (text.hasRemaining()) {
      if (in.read(text) < 0) {
        throw new EOFException("the response is incomplete");
      }
    }
    return new Response(status, text.flip().toString());
  }

  /** Returns the response's body. */
  String expectSuccess(String line, String body) throws IOException {
    Response response = send(line, body);
    if (response.status() != 200) {
      throw new IOException(line + " got " + response.status());
    }
    return response.body();
  }

  private String line() throws IOException {
    return Optional.ofNullable(in.readLine()).orElseThrow(EOFException::new);
  }

  @Override
  public void close() throws IOException {
    socket.close();
  }
}
