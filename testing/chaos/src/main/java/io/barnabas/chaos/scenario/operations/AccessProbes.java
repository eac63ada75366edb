package io.barnabas.chaos.scenario.operations;

import io.barnabas.chaos.clients.Traffic;
import io.barnabas.chaos.scenario.Report;
import io.barnabas.harness.ClientAccess;
import io.barnabas.harness.RawClient;
import io.barnabas.harness.TlsStores;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.SSLSocketFactory;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.errors.SaslAuthenticationException;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.protocol.ApiKeys;

/**
 * Tries the ways into a cluster that is being secured, as a client without ACLs. A first try while
 * the old ways are open shows that the tries can succeed. For one thread.
 */
final class AccessProbes {
  static final String USER_WITHOUT_ACLS = "guest";

  private static final int LIMIT_MS = 30_000;
  private static final short METADATA_VERSION = 12;

  /** The start of a connection of HTTP/2: its fixed text, and a frame without settings. */
  private static final byte[] HTTP_2 =
      "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n\0\0\0\4\0\0\0\0\0".getBytes(StandardCharsets.US_ASCII);

  /** A server of HTTP/2 begins with its settings. The fourth byte of a frame is its type. */
  private static final int SETTINGS_FRAME = 4;

  private static final int HEAD_BYTES = 4;

  private interface Attempt {
    boolean getsIn(int id) throws IOException, InterruptedException, ExecutionException;
  }

  private record Way(String name, boolean isOld, Attempt attempt) {}

  private final SecuringCluster cluster;
  private final List<Way> ways;
  private final Map<Way, Integer> openBefore = new HashMap<>();

  AccessProbes(SecuringCluster cluster) {
    this.cluster = cluster;
    ways =
        List.of(
            new Way("the old port", true, this::connectsToOldPort),
            new Way("CONTROLLER in plain text", true, this::reachesQuorumInPlainText),
            new Way(
                "CONTROLLER without a certificate",
                false,
                id -> reachesQuorumWithTls(id, TlsStores.sockets(cluster.keys().trusting()))),
            new Way("CLIENTS without authentication", false, this::getsMetadataUnauthenticated),
            new Way(
                "CLIENTS with a wrong password",
                false,
                id -> seesTopic(id, SecuringCluster.ADMIN, "wrong")),
            new Way(
                "CLIENTS without ACLs",
                false,
                id ->
                    seesTopic(id, USER_WITHOUT_ACLS, ClientAccess.passwordOf(USER_WITHOUT_ACLS))));
  }

  /** The first try. */
  void tryOldWays() throws IOException, InterruptedException, ExecutionException {
    for (Way way : ways) {
      if (way.isOld()) {
        openBefore.put(way, openNodes(way.attempt()));
      }
    }
  }

  /** The last try, of all ways. */
  void conclude(Report report) throws IOException, InterruptedException, ExecutionException {
    report.table("way in", "nodes that let a client in after step 1", "at the end");
    for (Way way : ways) {
      int open = openNodes(way.attempt());
      report.row(way.name(), way.isOld() ? openBefore.getOrDefault(way, 0) : "", open);
      if (open > 0) {
        report.complain("still open: " + way.name());
      }
      if (way.isOld() && openBefore.getOrDefault(way, 0) < SecuringCluster.NODES) {
        report.complain("closed too early: " + way.name());
      }
    }
    // The try without a certificate proves something only if the same try succeeds with one.
    int openWithKey =
        openNodes(id ->
            reachesQuorumWithTls(id, TlsStores.sockets(cluster.keys().settings(cluster.keys()))));
    report.row("CONTROLLER with the nodes' certificate (must be open)", "", openWithKey);
    if (openWithKey < SecuringCluster.NODES) {
      report.complain("the nodes' certificate did not open CONTROLLER at each node");
    }
  }

  private int openNodes(Attempt attempt)
      throws IOException, InterruptedException, ExecutionException {
    int open = 0;
    for (int id : cluster.nodes().ids()) {
      open += attempt.getsIn(id) ? 1 : 0;
    }
    return open;
  }

  private boolean connectsToOldPort(int id) throws IOException {
    try (RawClient _ = RawClient.connect(cluster.nodes().node(id).address())) {
      return true;
    } catch (ConnectException e) {
      return false;
    }
  }

  private boolean reachesQuorumInPlainText(int id) throws IOException {
    try (Socket socket =
        new Socket(InetAddress.getLoopbackAddress(), cluster.nodes().quorumPort(id))) {
      return speaksHttp2(socket);
    }
  }

  private boolean reachesQuorumWithTls(int id, SSLSocketFactory sockets) throws IOException {
    try (SSLSocket socket = withTls(sockets, cluster.nodes().quorumPort(id))) {
      SSLParameters parameters = socket.getSSLParameters();
      parameters.setApplicationProtocols(new String[] {"h2"});
      socket.setSSLParameters(parameters);
      return speaksHttp2(socket);
    }
  }

  private static boolean speaksHttp2(Socket socket) throws IOException {
    byte[] head = responseTo(socket, HTTP_2);
    return head.length == HEAD_BYTES && head[0] == 0 && head[HEAD_BYTES - 1] == SETTINGS_FRAME;
  }

  private boolean getsMetadataUnauthenticated(int id) throws IOException {
    try (SSLSocket socket =
        withTls(TlsStores.sockets(cluster.keys().trusting()), cluster.securedPort(id))) {
      socket.startHandshake();
      ByteBuffer request =
          RawClient.frame(ApiKeys.METADATA, METADATA_VERSION, 1, new MetadataRequestData());
      byte[] bytes = new byte[request.remaining()];
      request.get(bytes);
      return responseTo(socket, bytes).length > 0;
    }
  }

  private static SSLSocket withTls(SSLSocketFactory sockets, int port) throws IOException {
    return (SSLSocket) sockets.createSocket("127.0.0.1", port);
  }

  /** The first bytes of the response; none if the node ends the connection instead. */
  private static byte[] responseTo(Socket socket, byte[] request) throws IOException {
    socket.setSoTimeout(LIMIT_MS);
    try {
      socket.getOutputStream().write(request);
      return socket.getInputStream().readNBytes(HEAD_BYTES);
    } catch (SocketException | SSLException e) {
      return new byte[0];
    }
  }

  private boolean seesTopic(int id, String user, String password)
      throws InterruptedException, ExecutionException {
    Map<String, String> node = Map.of("bootstrap.servers", "127.0.0.1:" + cluster.securedPort(id));
    try (Admin client = Admin.create(cluster.secured(user, password).with(node))) {
      client.describeTopics(List.of(Traffic.TOPIC)).allTopicNames().get();
      return true;
    } catch (ExecutionException e) {
      boolean isRefused =
          password.equals(ClientAccess.passwordOf(user))
              ? e.getCause() instanceof TopicAuthorizationException
              : e.getCause() instanceof SaslAuthenticationException;
      if (!isRefused) {
        throw e;
      }
      return false;
    }
  }
}
