package io.barnabas.security.controller;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.quorum.ratis.RatisQuorum;
import io.barnabas.quorum.ratis.config.RatisOptions;
import io.barnabas.quorum.ratis.config.RatisOptions.Voter;
import io.barnabas.quorum.ratis.config.RatisTuning;
import io.barnabas.quorum.ratis.transport.RatisTls;
import io.barnabas.world.real.RealWorld;
import io.barnabas.world.simulated.fixtures.Certificates;
import io.barnabas.world.simulated.fixtures.FreePorts;
import io.barnabas.world.tasks.TaskBoard;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManager;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A peer that is trusted no longer gets no new connection by resuming its TLS session. */
@Timeout(value = 600, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("slow")
class QuorumTlsSessionsTest {
  private static final String HOST = "127.0.0.1";
  private static final String TRUSTED = "ssl.truststore.location";

  /** All tests use the same keys, because making one takes a process. */
  @TempDir static Path keys;

  @TempDir Path directory;

  private final int nodePort = FreePorts.one();
  private Map<String, String> ofNode;
  private Map<String, String> ofPeer;
  private QuorumTls tls;
  private SSLContext peer;

  @BeforeEach
  void trustEachOther() throws Exception {
    Certificates certificates = new Certificates(keys);
    ofNode = certificates.inPemFiles("node", "node", "peer");
    ofPeer = certificates.inPemFiles("peer", "node");
    tls = QuorumTlsTest.load(ofNode);
    RatisTls.Managers managers = (RatisTls.Managers) QuorumTlsTest.load(ofPeer).forRatis();
    peer = SSLContext.getInstance("TLS");
    peer.init(new KeyManager[] {managers.keys()}, new TrustManager[] {managers.trusted()}, null);
  }

  @ParameterizedTest
  @ValueSource(strings = {"TLSv1.3", "TLSv1.2"})
  void thePortRefusesThePeer(String protocol) throws IOException {
    try (RatisQuorum _ = open(FreePorts.one())) {
      assertThat(nodeSpeaks(connect(), protocol)).isTrue();
      trustOnlyTheNode();
      assertThat(nodeSpeaks(connect(), protocol)).isFalse();
    }
  }

  /** The node asks the second voter for its cluster again and again. */
  @ParameterizedTest
  @ValueSource(strings = {"TLSv1.3", "TLSv1.2"})
  void theNodeRefusesThePeersPort(String protocol) throws IOException {
    try (ServerSocket port =
            peer.getServerSocketFactory().createServerSocket(0, 0, InetAddress.ofLiteral(HOST));
        RatisQuorum _ = open(port.getLocalPort())) {
      assertThat(nodeSpeaks(port.accept(), protocol)).isTrue();
      trustOnlyTheNode();
      assertThat(nodeSpeaks(port.accept(), protocol)).isFalse();
    }
  }

  private RatisQuorum open(int peerPort) throws IOException {
    return RatisQuorum.open(
        RealWorld.create(),
        new RatisOptions(
            directory.resolve("quorum"),
            1,
            new UUID(1, 1),
            UUID::randomUUID,
            Optional.empty(),
            HOST,
            nodePort,
            HOST,
            nodePort,
            List.of(new Voter(1, HOST, nodePort), new Voter(2, HOST, peerPort)),
            Optional.of(tls.forRatis()),
            RatisTuning.defaults()));
  }

  private Socket connect() throws IOException {
    return peer.getSocketFactory().createSocket(HOST, nodePort);
  }

  private void trustOnlyTheNode() throws IOException {
    QuorumTlsTest.replace(
        Path.of(Objects.requireNonNull(ofNode.get(TRUSTED))),
        Files.readString(Path.of(Objects.requireNonNull(ofPeer.get(TRUSTED)))));
    tls.reloadIfChanged(new TaskBoard(() -> 0));
  }

  /** Whether the node begins HTTP/2 after the handshake. Closes the connection. */
  private static boolean nodeSpeaks(Socket connection, String protocol) throws IOException {
    try (SSLSocket socket = (SSLSocket) connection) {
      SSLParameters parameters = socket.getSSLParameters();
      parameters.setProtocols(new String[] {protocol});
      parameters.setApplicationProtocols(new String[] {"h2"});
      socket.setSSLParameters(parameters);
      return socket.getInputStream().read() >= 0;
    } catch (SSLException | SocketException refused) {
      return false;
    }
  }
}
