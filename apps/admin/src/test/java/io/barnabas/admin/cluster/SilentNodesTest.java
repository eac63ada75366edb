package io.barnabas.admin.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.barnabas.admin.AdminException;
import io.barnabas.admin.client.Deadline;
import io.barnabas.admin.client.NodeClient;
import io.barnabas.admin.client.PortProtocol;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.util.List;
import java.util.Properties;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.message.ResponseHeaderData;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.requests.RequestUtils;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Commands against ports that take connections and stay silent, as those of frozen nodes do. */
@Timeout(120)
class SilentNodesTest {
  @Test
  void aSilentPortWithTlsIsTriedOnce() throws Exception {
    try (ServerSocketChannel frozen = server()) {

      Deadline deadline = new Deadline(() -> 0, () -> 0);
      try (NodeProbe node =
          new NodeProbe(address(frozen), PortProtocol.UNASKED, config(frozen, "SSL"), deadline)) {
        assertThatThrownBy(node::quorum)
            .isInstanceOf(AdminException.class)
            .hasMessageContaining("accepts connections, but does not respond over TLS.");
      }
      assertThat(waitingConnections(frozen)).isEqualTo(1);
    }
  }

  @Test
  void aNodeThatHasSentAByteGetsMoreTimeThanASilentOne() throws Exception {
    try (ServerSocketChannel slow = server();
        ServerSocketChannel frozen = server();
        NodeClient client = new NodeClient(config(slow, "PLAINTEXT"), true)) {
      List<Node> nodes = List.of(node(1, slow), node(2, frozen));
      CompletableFuture<List<Node>> connected =
          CompletableFuture.supplyAsync(() -> client.connect(nodes, 1_000));
      try (Socket toSlow = slow.accept().socket();
          Socket toFrozen = frozen.accept().socket()) {
        toSlow.getOutputStream().write(0); // The first byte of the response's length.
        toFrozen.getInputStream().readAllBytes(); // Returns when the client gives this node up.
        byte[] response = apiVersionsResponse(toSlow);
        toSlow.getOutputStream().write(response, 1, response.length - 1);
        assertThat(connected.join()).containsExactly(nodes.getFirst());
      }
    }
  }

  private static byte[] apiVersionsResponse(Socket client) throws IOException {
    DataInputStream in = new DataInputStream(client.getInputStream());
    RequestHeader request = RequestHeader.parse(ByteBuffer.wrap(in.readNBytes(in.readInt())));
    ByteBuffer response =
        RequestUtils.serialize(
            new ResponseHeaderData().setCorrelationId(request.correlationId()),
            (short) 0,
            new ApiVersionsResponseData(),
            request.apiVersion());
    return ByteBuffer.allocate(Integer.BYTES + response.remaining())
        .putInt(response.remaining())
        .put(response)
        .array();
  }

  private static int waitingConnections(ServerSocketChannel server) throws IOException {
    server.configureBlocking(false);
    int count = 0;
    for (SocketChannel each = server.accept(); each != null; each = server.accept()) {
      each.close();
      count++;
    }
    return count;
  }

  private static Properties config(ServerSocketChannel server, String protocol) {
    Properties config = new Properties();
    config.put("bootstrap.servers", "127.0.0.1:" + address(server).getPort());
    config.put("security.protocol", protocol);
    return config;
  }

  private static ServerSocketChannel server() throws IOException {
    return ServerSocketChannel.open()
        .bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
  }

  private static InetSocketAddress address(ServerSocketChannel server) {
    return (InetSocketAddress) server.socket().getLocalSocketAddress();
  }

  private static Node node(int id, ServerSocketChannel server) {
    return new Node(id, address(server).getAddress().getHostAddress(), address(server).getPort());
  }
}
