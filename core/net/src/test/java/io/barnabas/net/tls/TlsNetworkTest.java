package io.barnabas.net.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.barnabas.net.NetworkDeclarations;
import io.barnabas.world.Connection;
import io.barnabas.world.DiskFile;
import io.barnabas.world.Listener;
import io.barnabas.world.WorldThread;
import io.barnabas.world.simulated.DelayRange;
import io.barnabas.world.simulated.RunEnd;
import io.barnabas.world.simulated.SimulatedWorld;
import io.barnabas.world.simulated.SimulationOptions;
import io.barnabas.world.simulated.fixtures.Certificates;
import io.barnabas.world.simulated.fixtures.Heaps;
import io.barnabas.world.simulated.seeds.Seeds;
import java.io.EOFException;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.SocketException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLEngine;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.SslConfigs;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class TlsNetworkTest {
  private static final int PORT = Served.PORT;
  private static final long SECOND_NANOS = TimeUnit.SECONDS.toNanos(1);
  private static final InetSocketAddress THERE = InetSocketAddress.createUnresolved("n1", PORT);

  @TempDir static Path directory;

  private static Certificates certificates;
  private static Map<String, String> server;
  private static Map<String, String> client;

  @BeforeAll
  static void make() throws Exception {
    certificates = new Certificates(directory);
    server = certificates.showing("node");
    server.putAll(certificates.trustingIn("peer"));
    client = certificates.showing("peer");
    client.putAll(certificates.trustingIn("node"));
    // Made before the simulation, in which no process can be waited for.
    certificates.trustingIn("stranger", "elsewhere");
  }

  private static Map<String, String> with(Map<String, String> settings, String... more) {
    Map<String, String> all = new TreeMap<>(settings);
    for (int i = 0; i < more.length; i += 2) {
      all.put(more[i], more[i + 1]);
    }
    return all;
  }

  private static TlsEngines engines(Map<String, String> settings) throws TlsException {
    ConfigDef definitions =
        new ConfigDef()
            .define("ssl.client.auth", ConfigDef.Type.STRING, "none", ConfigDef.Importance.LOW, "");
    SslConfigs.addClientSslSupport(definitions);
    Map<String, Object> configs = definitions.parse(settings);
    configs.values().removeIf(Objects::isNull);
    configs.put("ssl.protocol", "TLSv1.3");
    return TlsEngines.load(new TlsSettings("SSL", configs));
  }

  private interface Body {
    void run(SimulatedWorld world) throws Exception;
  }

  private static void simulate(long seed, Body body) {
    SimulatedWorld world =
        new SimulatedWorld(seed, SimulationOptions.defaults().withMaxSteps(10_000_000));
    world.run(() -> body.run(world));
  }

  private static byte[] bytes(int count, long seed) {
    byte[] bytes = new byte[count];
    for (int i = 0; i < count; i++) {
      bytes[i] = (byte) (seed * 31 + i * 7L + i / 251);
    }
    return bytes;
  }

  private static byte[] read(Connection connection, int count) throws IOException {
    ByteBuffer buffer = ByteBuffer.allocate(count);
    while (buffer.hasRemaining()) {
      if (connection.read(buffer) < 0) {
        throw new EOFException();
      }
    }
    return buffer.array();
  }

  @ParameterizedTest
  @ValueSource(strings = {"TLSv1.2", "TLSv1.3"})
  @Tag("seeded")
  void allBytesArriveInBothDirectionsHoweverTheyAreCut(String protocol) {
    for (long seed : Seeds.scaled(10)) {
      long number = seed;
      simulate(
          number,
          world -> {
            Map<String, String> required =
                with(server, "ssl.client.auth", "required", "ssl.enabled.protocols", protocol);
            Served served = new Served(world, engines(required), true);
            byte[] sent = bytes(200_000, number);
            try (Connection connection =
                new TlsNetwork(world, engines(client)).connect(THERE, SECOND_NANOS)) {
              WorldThread writer =
                  world.threads().startVirtual("write", () -> writeAll(world, connection, sent));
              assertThat(read(connection, sent.length)).isEqualTo(sent);
              writer.join();
            }
            assertThat(served.principals)
                .isNotEmpty()
                .containsOnly(new KafkaPrincipal(KafkaPrincipal.USER_TYPE, "CN=peer"));
          });
    }
  }

  private static void writeAll(SimulatedWorld world, Connection connection, byte[] bytes) {
    try {
      for (int done = 0; done < bytes.length; ) {
        int count = Math.min(bytes.length - done, world.randomness().nextInt(50_000));
        connection.write(
            ByteBuffer.wrap(bytes, done, count / 3),
            ByteBuffer.allocate(0),
            ByteBuffer.wrap(bytes, done + count / 3, count - count / 3));
        done += count;
      }
    } catch (IOException e) {
      throw new AssertionError(e);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"PROXY UNKNOWN\r\n", "\r\n\r\n\0\r\nQUIT\n"})
  void aHeaderOfTheProxyProtocolIsNamed(String header) {
    simulate(
        1,
        world -> {
          Served served = new Served(world, engines(server), true);
          try (Connection connection = world.network().connect(THERE, SECOND_NANOS)) {
            connection.write(StandardCharsets.US_ASCII.encode(header));
            assertThat(served.refusal()).hasMessageContaining("PROXY protocol");
          }
        });
  }

  @Test
  void filesAreSentFromAnyPosition() {
    simulate(
        1,
        world -> {
          Served _ = new Served(world, engines(server), true);
          byte[] stored = bytes(100_000, 7);
          DiskFile file = world.disk().openForAppend(Path.of("/file"));
          file.append(ByteBuffer.wrap(stored));
          try (Connection connection =
              new TlsNetwork(world, engines(client)).connect(THERE, SECOND_NANOS)) {
            WorldThread writer =
                world
                    .threads()
                    .startVirtual(
                        "write",
                        () -> {
                          try {
                            connection.write(file, 123, 99_000);
                          } catch (IOException e) {
                            throw new AssertionError(e);
                          }
                        });
            assertThat(read(connection, 99_000)).isEqualTo(Arrays.copyOfRange(stored, 123, 99_123));
            writer.join();
            assertThatThrownBy(() -> connection.write(file, 99_990, 20))
                .isInstanceOf(EOFException.class);
          }
        });
  }

  private static TlsConnection over(SimulatedWorld world, Connection stream, SSLEngine engine)
      throws TlsException {
    Handshakes handshakes = new Handshakes(world, 1);
    return new TlsConnection(
        stream,
        engine,
        engines(client).principalMapper(),
        new TlsPacketBuffers(world),
        handshakes,
        SECOND_NANOS);
  }

  @Test
  void aFileIsSentManyPacketsAtATime() {
    simulate(
        1,
        world -> {
          Served _ = new Served(world, engines(server), false);
          DiskFile file = world.disk().openForAppend(Path.of("/file"));
          file.append(ByteBuffer.wrap(bytes(160_000, 7)));
          var stream = new WatchedConnection(world.network().connect(THERE, SECOND_NANOS));
          try (TlsConnection connection =
              over(world, stream, engines(client).createClientEngine("n1", PORT))) {
            connection.ensureHandshake();
            stream.writes = 0;
            connection.write(file, 0, 160_000);
            assertThat(stream.writes).isEqualTo(3);
          }
        });
  }

  private static long borrowedBytes(SimulatedWorld world) {
    return world.heap().of(NetworkDeclarations.TLS_BUFFERS).usedBytes();
  }

  /**
   * Sends a megabyte in the pieces of a response, and receives its echo once all of it has arrived.
   * The last two rows have no heap for large buffers.
   */
  @ParameterizedTest
  @CsvSource({
    "TLSv1.2, true, 8, 10",
    "TLSv1.3, true, 8, 10",
    "TLSv1.2, false, 64, 70",
    "TLSv1.3, false, 68, 70"
  })
  @Tag("slow")
  void aMegabyteTakesFewSystemCalls(String protocol, boolean hasHeap, int writes, int maxReads) {
    withEchoOfMegabyte(
        protocol,
        hasHeap,
        (world, stream, connection) -> {
          assertThat(stream.writes).isEqualTo(writes);
          assertThat(read(connection, 1 << 20)).isEqualTo(bytes(1 << 20, 7));
          assertThat(stream.readCapacities).hasSizeLessThanOrEqualTo(maxReads);
          assertThat(borrowedBytes(world)).isZero();
        });
  }

  @Test
  void aConnectionThatIsClosedWithinAMessageReturnsItsLargeBuffer() {
    withEchoOfMegabyte(
        "TLSv1.3",
        true,
        (world, _, connection) -> {
          read(connection, 100_000);
          assertThat(borrowedBytes(world)).isEqualTo(TlsPacketBuffers.LARGE_BYTES);
          connection.close();
          connection.close();
          assertThat(borrowedBytes(world)).isZero();
        });
  }

  private interface EchoCheck {
    void run(SimulatedWorld world, WatchedConnection stream, TlsConnection connection)
        throws IOException;
  }

  private static void withEchoOfMegabyte(String protocol, boolean hasHeap, EchoCheck check) {
    SimulatedWorld world =
        new SimulatedWorld(
            1, SimulationOptions.defaults().withNetwork(DelayRange.ofMicros(10, 20), 4 << 20));
    RunEnd end =
        world.run(() -> {
          if (!hasHeap) {
            world.resizeHeap(Heaps.bytesFor(NetworkDeclarations.TLS_BUFFERS, 100_000));
          }
          Served _ =
              new Served(world, engines(with(server, "ssl.enabled.protocols", protocol)), true);
          ArrivedBytes socket =
              new ArrivedBytes(world, world.network().connect(THERE, SECOND_NANOS));
          WatchedConnection stream = new WatchedConnection(socket);
          try (TlsConnection connection =
              over(world, stream, engines(client).createClientEngine("n1", PORT))) {
            connection.ensureHandshake();
            stream.writes = 0;
            byte[] sent = bytes(1 << 20, 7);
            for (int at = 0; at < sent.length; at += 1 << 18) {
              connection.write(ByteBuffer.wrap(sent, at, 1 << 18));
            }
            world.threads().sleep(SECOND_NANOS);
            stream.readCapacities.clear();
            check.run(world, stream, connection);
          }
        });
    assertThat(end).isEqualTo(RunEnd.FINISHED);
  }

  @Test
  void packetsJustAboveTheSmallBufferKeepTheLargeOne() {
    simulate(
        1,
        world -> {
          Served _ = new Served(world, engines(server), true);
          var stream = new WatchedConnection(world.network().connect(THERE, SECOND_NANOS));
          try (TlsConnection connection =
              over(world, stream, engines(client).createClientEngine("n1", PORT))) {
            for (int i = 0; i < 5; i++) {
              stream.readCapacities.clear();
              connection.write(ByteBuffer.wrap(bytes(700, i)));
              assertThat(read(connection, 700)).isEqualTo(bytes(700, i));
            }
            assertThat(stream.readCapacities).isNotEmpty().allMatch(capacity -> capacity > 700);
          }
        });
  }

  /** The clients that the server admits, and the servers that the client trusts. */
  @Test
  void strangersAreRefusedByEitherSide() {
    simulate(
        1,
        world -> {
          Map<String, String> required = with(server, "ssl.client.auth", "required");
          Map<String, String> anonymous = certificates.trustingIn("node");
          anonymous.putAll(certificates.showing("stranger"));
          Served served = new Served(world, engines(required), false);
          assertThatThrownBy(
                  () -> {
                    try (Connection connection =
                        new TlsNetwork(world, engines(anonymous)).connect(THERE, SECOND_NANOS)) {
                      read(connection, 1);
                    }
                  })
              .isInstanceOf(TlsException.class);
          assertThat(served.refusal()).isInstanceOf(TlsException.class);
        });
    simulate(
        1,
        world -> {
          Served served = new Served(world, engines(server), false);
          Map<String, String> mistrusting = certificates.showing("peer");
          mistrusting.putAll(certificates.trustingIn("stranger"));
          assertThatThrownBy(
                  () -> new TlsNetwork(world, engines(mistrusting)).connect(THERE, SECOND_NANOS))
              .isInstanceOf(TlsException.class)
              .hasMessageContaining("no TLS with it");
          assertThat(served.refusal()).isInstanceOf(TlsException.class);
        });
  }

  @Test
  void theCertificateMustBeOfTheHostUnlessThatDoesNotMatter() {
    Map<String, String> trusting = with(client);
    simulate(
        1,
        world -> {
          trusting.putAll(certificates.trustingIn("elsewhere"));
          Map<String, String> elsewhere = certificates.showing("elsewhere");
          Served _ = new Served(world, engines(elsewhere), true);
          assertThatThrownBy(
                  () -> new TlsNetwork(world, engines(trusting)).connect(THERE, SECOND_NANOS))
              .isInstanceOf(TlsException.class)
              .hasMessageContaining("n1");
          TlsEngines careless =
              engines(with(trusting, "ssl.endpoint.identification.algorithm", ""));
          try (Connection connection =
              new TlsNetwork(world, careless).connect(THERE, SECOND_NANOS)) {
            connection.write(ByteBuffer.wrap(new byte[] {7}));
            assertThat(read(connection, 1)).containsExactly(7);
          }
        });
  }

  @Test
  void plaintextAndSilentClientsAreDisconnected() {
    simulate(
        1,
        world -> {
          Served served = new Served(world, engines(server), false);
          try (Connection plain = world.network().connect(THERE, SECOND_NANOS)) {
            plain.write(ByteBuffer.wrap(bytes(1_000, 1)));
            assertThat(served.refusal()).isInstanceOf(TlsException.class);
          }
        });
    simulate(
        1,
        world -> {
          Served served = new Served(world, engines(server), false);
          world.network().connect(THERE, SECOND_NANOS).close();
          // This is only a check whether the port is open, so there is no client to report.
          assertThat(served.refusal()).isInstanceOf(SocketException.class);
        });
    simulate(
        1,
        world -> {
          Served served = new Served(world, engines(server), false);
          long begin = world.clock().nanoTime();
          try (Connection silent = world.network().connect(THERE, SECOND_NANOS)) {
            assertThat(served.refusal())
                .isInstanceOf(TlsException.class)
                .hasMessageContaining("did not come in time")
                .message()
                .as("equal in each attempt")
                .doesNotContainPattern("[0-9]");
            assertThat(silent.read(ByteBuffer.allocate(10))).isEqualTo(-1);
          }
          assertThat(world.clock().nanoTime() - begin)
              .isBetween(10 * SECOND_NANOS, 11 * SECOND_NANOS);
        });
  }

  @Test
  void aServerThatSaysNothingIsGivenUpInTime() {
    simulate(
        1,
        world -> {
          Listener listener = world.machine("n1").network().listen(new InetSocketAddress(PORT));
          long begin = world.clock().nanoTime();
          assertThatThrownBy(
                  () -> new TlsNetwork(world, engines(client)).connect(THERE, SECOND_NANOS))
              .isInstanceOf(TlsException.class);
          assertThat(world.clock().nanoTime() - begin).isBetween(SECOND_NANOS, 2 * SECOND_NANOS);
          listener.close();
        });
  }

  @Test
  void ofTooManyHandshakesTheOldestEnds() {
    simulate(
        1,
        world -> {
          Handshakes handshakes = new Handshakes(world, 2);
          Served _ = new Served(world, engines(server), false);
          List<Connection> streams = new ArrayList<>();
          for (int i = 0; i < 3; i++) {
            streams.add(world.network().connect(THERE, SECOND_NANOS));
            handshakes.begin(streams.get(i), 60 * SECOND_NANOS);
          }
          assertThatThrownBy(() -> streams.get(0).write(ByteBuffer.allocate(1)))
              .isInstanceOf(IOException.class);
          streams.get(1).write(ByteBuffer.allocate(1));
          assertThat(handshakes.end(streams.get(0))).isFalse();
          assertThat(handshakes.end(streams.get(1))).isTrue();
          assertThat(handshakes.end(streams.get(2))).isTrue();
        });
  }

  /**
   * TLS 1.2 could renegotiate everything, which is refused. TLS 1.3 only changes keys, which must
   * work.
   */
  @ParameterizedTest
  @ValueSource(strings = {"TLSv1.2", "TLSv1.3"})
  void onlyKeysMayChangeOnceBothSidesHaveAgreed(String protocol) {
    simulate(
        1,
        world -> {
          Served served =
              new Served(world, engines(with(server, "ssl.enabled.protocols", protocol)), true);
          SSLEngine engine = engines(client).createClientEngine("n1", PORT);
          try (TlsConnection connection =
              over(world, world.network().connect(THERE, SECOND_NANOS), engine)) {
            connection.write(ByteBuffer.wrap(new byte[] {1}));
            assertThat(read(connection, 1)).containsExactly(1);
            engine.beginHandshake();
            if (protocol.equals("TLSv1.3")) {
              connection.write(ByteBuffer.wrap(new byte[] {2}));
              assertThat(read(connection, 1)).containsExactly(2);
              connection.write(ByteBuffer.wrap(new byte[] {3}));
              assertThat(read(connection, 1)).containsExactly(3);
            } else {
              ByteBuffer packet = ByteBuffer.allocate(engine.getSession().getPacketBufferSize());
              engine.wrap(ByteBuffer.allocate(0), packet);
              connection.stream().write(packet.flip());
              assertThat(served.refusal())
                  .isInstanceOf(TlsException.class)
                  .hasMessageContaining("negotiate again");
            }
          }
        });
  }
}
