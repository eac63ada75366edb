package io.barnabas.admin.client;

import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import org.apache.kafka.common.protocol.ApiKeys;

/**
 * The kind of server that listens at a port. Kafka's clients would only time out at a wrong port,
 * so the port is sent an ApiVersions request of version 0, and the response is classified.
 */
public enum PortProtocol {
  /** The port is a broker's listener for clients. */
  BROKER(""),
  /** The port takes connections, but does not respond in time. The node may be starting. */
  SILENT(""),
  /**
   * The port accepts connections. It was not probed, because the clients are configured to use TLS.
   */
  UNASKED(""),
  /** A controller of Apache Kafka. */
  CONTROLLER("this is a port for controllers; clients have another one, see listeners"),
  /** The quorum's port of a Barnabas controller, which speaks HTTP/2. */
  QUORUM("this is the port of the metadata quorum; clients have another one, see listeners"),
  /** The port expects TLS, but the clients are not set to use it. */
  TLS(
      "this port requires TLS: name a file with security.protocol=SSL or SASL_SSL in"
          + " --client-config"),
  /** An HTTP server responds at the port. */
  HTTP("a web server responds there, such as a node's http.listener; see listeners"),
  /** The server closes the connection without a response. */
  CLOSED("the server there closes the connection of a Kafka client"),
  /** The server responds in a protocol that is not recognized. */
  FOREIGN("the server there is not a broker");

  /**
   * How long to wait for the response to the probe. A running node responds sooner, but a starting
   * node may stay silent for long.
   */
  private static final int RESPONSE_LIMIT_MS = 300;

  /**
   * The correlation ID of the probe. Its bytes are CR LF CR LF, the empty line that makes an HTTP
   * server respond.
   */
  private static final int CORRELATION_ID = 0x0d0a0d0a;

  private static final int HEAD_BYTES = 8;
  private static final int MAX_RESPONSE_BYTES = 1 << 16;
  private static final int TLS_ALERT = 21;
  private static final int TLS_MAJOR_VERSION = 3;
  private static final int HTTP2_SETTINGS = 4;

  private final String problem;

  PortProtocol(String problem) {
    this.problem = problem;
  }

  /** Returns why a Kafka client cannot use a port of this kind, or an empty string if it can. */
  public String problem() {
    return problem;
  }

  /**
   * Connects to an address, and finds out which kind of server listens there.
   *
   * @param speaksTls whether the clients use TLS; then this method only checks that the port is
   *     open
   * @throws IOException if there is no connection to the port
   */
  public static PortProtocol probe(InetSocketAddress address, int connectLimitMs, boolean speaksTls)
      throws IOException {
    try (Socket socket = new Socket()) {
      socket.connect(address, connectLimitMs);
      socket.setSoTimeout(RESPONSE_LIMIT_MS);
      return speaksTls ? UNASKED : ask(socket);
    }
  }

  private static PortProtocol ask(Socket socket) {
    byte[] head = new byte[HEAD_BYTES];
    int read = 0;
    try {
      socket.getOutputStream().write(request());
      InputStream in = socket.getInputStream();
      int more = in.read(head);
      while (more > 0) {
        read += more;
        more = in.read(head, read, HEAD_BYTES - read);
      }
      ByteBuffer response = ByteBuffer.wrap(head);
      int size = response.getInt();
      if (read == HEAD_BYTES && response.getInt() == CORRELATION_ID) {
        return classifyKafkaServer(in, size - Integer.BYTES);
      }
    } catch (SocketTimeoutException e) {
      return read == 0 ? SILENT : classifyOtherServer(head);
    } catch (IOException e) {
      return read == 0 ? CLOSED : classifyOtherServer(head);
    }
    return read == 0 ? CLOSED : classifyOtherServer(head);
  }

  private static byte[] request() {
    byte[] name = "barnabas-cli".getBytes(StandardCharsets.US_ASCII);
    ByteBuffer request =
        ByteBuffer.allocate(2 * Integer.BYTES + 3 * Short.BYTES + name.length)
            .putInt(Integer.BYTES + 3 * Short.BYTES + name.length)
            .putShort(ApiKeys.API_VERSIONS.id)
            .putShort((short) 0)
            .putInt(CORRELATION_ID)
            .putShort((short) name.length)
            .put(name);
    return request.array();
  }

  /**
   * Reads the rest of an ApiVersions response, and tells a broker from a controller: only brokers
   * support the Metadata API.
   */
  private static PortProtocol classifyKafkaServer(InputStream in, int bytes) throws IOException {
    if (bytes < Short.BYTES + Integer.BYTES || bytes > MAX_RESPONSE_BYTES) {
      return FOREIGN;
    }
    byte[] response = in.readNBytes(bytes);
    if (response.length < bytes) {
      throw new EOFException();
    }
    ByteBuffer apis = ByteBuffer.wrap(response).position(Short.BYTES + Integer.BYTES);
    while (apis.remaining() >= 3 * Short.BYTES) {
      if (apis.getShort() == ApiKeys.METADATA.id) {
        return BROKER;
      }
      apis.position(apis.position() + 2 * Short.BYTES);
    }
    return CONTROLLER;
  }

  private static PortProtocol classifyOtherServer(byte[] head) {
    if (head[0] == TLS_ALERT && head[1] == TLS_MAJOR_VERSION) {
      return TLS;
    }
    boolean isForWholeConnection = head[4] == 0 && Arrays.equals(head, 5, 8, new byte[3], 0, 3);
    if (head[3] == HTTP2_SETTINGS && isForWholeConnection) {
      return QUORUM;
    }
    return new String(head, StandardCharsets.US_ASCII).startsWith("HTTP/") ? HTTP : FOREIGN;
  }
}
