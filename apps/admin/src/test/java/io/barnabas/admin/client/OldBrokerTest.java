package io.barnabas.admin.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.reports.events.EventsQuery;
import io.barnabas.reports.groups.GroupQuery;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Properties;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.requests.ApiVersionsResponse;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.requests.RequestUtils;
import org.apache.kafka.common.requests.ResponseHeader;
import org.apache.kafka.common.utils.Utils;
import org.junit.jupiter.api.Test;

/** A broker that has no DescribeCluster, as Kafka before 2.8. */
class OldBrokerTest {
  private static final int ID = 7;

  @Test
  void isTooOldToReport() throws IOException {
    try (ServerSocket server = new ServerSocket(0, 8, InetAddress.getLoopbackAddress())) {
      Thread.ofVirtual().start(() -> accept(server));
      Properties config = new Properties();
      config.put("bootstrap.servers", "127.0.0.1:" + server.getLocalPort());
      try (Reports reports = new Reports(config)) {
        for (Responses<?> responses :
            List.of(reports.ask(ID, new GroupQuery("g")), reports.askAny(EventsQuery.latest(1)))) {
          assertThat(responses.missing())
              .map(node -> node.node() + " " + node.reason())
              .containsExactly(ID + " TOO_OLD");
        }
      }
    }
  }

  private static void accept(ServerSocket server) {
    try {
      while (true) {
        Socket socket = server.accept();
        Thread.ofVirtual().start(() -> serve(socket));
      }
    } catch (IOException closed) {
      // The test has ended.
    }
  }

  private static void serve(Socket socket) {
    try (socket) {
      DataInputStream in = new DataInputStream(socket.getInputStream());
      DataOutputStream out = new DataOutputStream(socket.getOutputStream());
      while (true) {
        RequestHeader request = RequestHeader.parse(ByteBuffer.wrap(in.readNBytes(in.readInt())));
        ResponseHeader header = request.toResponseHeader();
        ApiMessage body =
            request.apiKey() == ApiKeys.METADATA ? metadata(socket.getLocalPort()) : versions();
        ByteBuffer response =
            RequestUtils.serialize(
                header.data(), header.headerVersion(), body, request.apiVersion());
        out.writeInt(response.remaining());
        out.write(Utils.toArray(response));
      }
    } catch (IOException closed) {
      // The client has closed the connection.
    }
  }

  private static ApiMessage versions() {
    ApiVersionsResponseData response = new ApiVersionsResponseData();
    response.apiKeys().add(ApiVersionsResponse.toApiVersion(ApiKeys.API_VERSIONS));
    response
        .apiKeys()
        .add(ApiVersionsResponse.toApiVersion(ApiKeys.METADATA).setMaxVersion((short) 9));
    return response;
  }

  private static ApiMessage metadata(int port) {
    MetadataResponseData response = new MetadataResponseData();
    response
        .brokers()
        .add(
            new MetadataResponseData.MetadataResponseBroker()
                .setNodeId(ID)
                .setHost("127.0.0.1")
                .setPort(port));
    return response;
  }
}
