package io.barnabas.net.peers;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.net.server.OtherNetwork;
import io.barnabas.world.Connection;
import io.barnabas.world.Listener;
import io.barnabas.world.Network;
import io.barnabas.world.World;
import io.barnabas.world.simulated.RunEnd;
import io.barnabas.world.simulated.SimulatedWorld;
import io.barnabas.world.simulated.SimulationOptions;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.protocol.ApiKeys;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class ConnectTimeoutsTest {
  private static final PeerLimits LIMITS = new PeerLimits(1, 1_000, 2_000, 60_000, 30_000);
  private static final short VERSION = 12;

  enum Client {
    LINE,
    PEERS
  }

  private final SimulatedWorld world = new SimulatedWorld(1, SimulationOptions.defaults());
  private final List<Long> timeoutsSeconds = new ArrayList<>();

  /** A network whose handshakes take some time, and fail at the timeout as those of TLS do. */
  private record SlowHandshakes(World world, long handshakeSeconds, List<Long> timeoutsSeconds)
      implements Network {
    @Override
    public Connection connect(InetSocketAddress remote, long timeoutNanos) throws IOException {
      timeoutsSeconds.add(TimeUnit.NANOSECONDS.toSeconds(timeoutNanos));
      Connection open = world.network().connect(remote, timeoutNanos);
      long handshakeNanos = TimeUnit.SECONDS.toNanos(handshakeSeconds);
      world.threads().sleep(Math.min(handshakeNanos, timeoutNanos));
      if (handshakeNanos > timeoutNanos) {
        open.close();
        throw new IOException("the handshake took too long");
      }
      return open;
    }

    @Override
    public Listener listen(InetSocketAddress local) throws IOException {
      return world.network().listen(local);
    }

    @Override
    public List<InetAddress> addresses(String host) throws UnknownHostException {
      return world.network().addresses(host);
    }
  }

  @ParameterizedTest
  @EnumSource
  void aSlowHandshakeGetsMoreTimeAfterEachFailure(Client client) {
    assertThat(fourRequests(client, 5, "n1")).containsExactly(false, false, true, true);
    assertThat(timeoutsSeconds).containsExactly(2L, 4L, 8L);
  }

  @ParameterizedTest
  @EnumSource
  void theTimeoutIsBounded(Client client) {
    assertThat(fourRequests(client, 60, "n1")).containsOnly(false);
    assertThat(timeoutsSeconds).containsExactly(2L, 4L, 8L, 8L);
  }

  /** A longer wait would only delay the first connection after the network has healed. */
  @ParameterizedTest
  @EnumSource
  void anUnreachableHostGetsNoMoreTime(Client client) {
    assertThat(fourRequests(client, 0, "unreachable")).containsOnly(false);
    assertThat(timeoutsSeconds).containsExactly(2L, 2L, 2L, 2L);
  }

  /** Returns whether each request had a response. Only the host n1 exists. */
  private List<Boolean> fourRequests(Client client, long handshakeSeconds, String host) {
    World slow =
        new OtherNetwork(world, new SlowHandshakes(world, handshakeSeconds, timeoutsSeconds));
    InetSocketAddress to = InetSocketAddress.createUnresolved(host, FakePeer.PORT);
    List<Boolean> responded = new ArrayList<>();
    RunEnd end =
        world.run(() -> {
          FakePeer.start(world.machine("n1"), FakePeer::echo);
          try (PeerLine line = new PeerLine(slow, "test", LIMITS);
              Peers peers = new Peers(slow, "test", LIMITS)) {
            for (int i = 0; i < 4; i++) {
              responded.add(client == Client.LINE ? responds(line, to) : responds(peers, to));
            }
          }
        });
    assertThat(end).isEqualTo(RunEnd.FINISHED);
    return responded;
  }

  private static boolean responds(PeerLine line, InetSocketAddress to) {
    try {
      var _ = line.sendAndReceive(to, ApiKeys.METADATA, VERSION, FakePeer.ask("x"), 0);
      return true;
    } catch (IOException e) {
      return false;
    }
  }

  private static boolean responds(Peers peers, InetSocketAddress to) {
    return peers
        .send(to, ApiKeys.METADATA, VERSION, FakePeer.ask("x"), 30_000)
        .handle((_, failure) -> failure == null)
        .join();
  }
}
