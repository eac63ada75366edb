package io.barnabas.net.peers;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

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
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.junit.jupiter.api.Test;

class PeerLineTest {
  private static final short VERSION = 12;
  private static final int WAIT_MS = 500;
  private static final int SILENCE_MS = 3_000;
  private static final PeerLimits LIMITS = new PeerLimits(1, 100_000, 1_000, 5_000, SILENCE_MS);
  private static final int MIB = 1 << 20;

  private final SimulatedWorld world = new SimulatedWorld(1, SimulationOptions.defaults());

  @FunctionalInterface
  private interface Body {
    void run(PeerLine line) throws Exception;
  }

  /** Each connection takes 100 ms longer to open. */
  private record SlowAuthentications(World world) implements Network {
    @Override
    public Connection connect(InetSocketAddress remote, long timeoutNanos) throws IOException {
      Connection open = world.network().connect(remote, timeoutNanos);
      world.threads().sleep(TimeUnit.MILLISECONDS.toNanos(100));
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

  private void simulateSlowAuthentications(Body body) {
    simulate(new OtherNetwork(world, new SlowAuthentications(world)), LIMITS, body);
  }

  private void simulate(Body body) {
    simulate(LIMITS, body);
  }

  private void simulate(PeerLimits limits, Body body) {
    simulate(world, limits, body);
  }

  private void simulate(World ofLine, PeerLimits limits, Body body) {
    RunEnd end =
        world.run(() -> {
          try (PeerLine line = new PeerLine(ofLine, "test", limits)) {
            body.run(line);
          }
        });
    assertThat(end).isEqualTo(RunEnd.FINISHED);
  }

  private static String ask(PeerLine line, InetSocketAddress to, String what) throws IOException {
    return ((MetadataResponseData)
            line.sendAndReceive(to, ApiKeys.METADATA, VERSION, FakePeer.ask(what), WAIT_MS))
        .clusterId();
  }

  private void later(long millis, Runnable action) {
    world.clock().schedule(TimeUnit.MILLISECONDS.toNanos(millis), action);
  }

  @Test
  void repliesOfAnyLengthComeOverOneConnection() {
    simulate(line -> {
      FakePeer peer = FakePeer.start(world.machine("n1"), FakePeer::echo);
      for (int length : List.of(1, 30_000, 10, 31_000, 20_000, 1)) {
        String what = "x".repeat(length);
        assertThat(ask(line, peer.address(), what)).isEqualTo(what);
      }
      assertThat(peer.connections).isEqualTo(1);
    });
  }

  /** A follower that catches up gets its records in long replies, one after the other. */
  @Test
  void memoryForLongRepliesIsLetGoSomeTimeAfterTheLast() {
    FakePeer.Script longOrShort =
        (self, connection, header, asked) -> {
          // The parser of a message ignores the bytes that follow it.
          ByteBuffer reply = FakePeer.reply(header, asked);
          int bytes = asked.equals("long") ? 10 * MIB : reply.remaining() - Integer.BYTES;
          connection.write(reply.putInt(0, bytes));
          ByteBuffer rest = ByteBuffer.allocate(Integer.BYTES + bytes - reply.limit());
          if (rest.hasRemaining()) {
            connection.write(rest);
          }
        };
    simulate(
        new PeerLimits(1, 20 * MIB, 1_000, 5_000, SILENCE_MS),
        line -> {
          InetSocketAddress peer = FakePeer.start(world.machine("n1"), longOrShort).address();
          for (int second = 0; second < 20; second++) {
            ask(line, peer, second % 5 == 0 ? "long" : "short");
            assertThat(line.bufferCapacityBytes()).isEqualTo(11 * MIB);
            world.threads().sleep(TimeUnit.SECONDS.toNanos(1));
          }
          for (int second = 0; second < 10; second++) {
            ask(line, peer, "short");
            world.threads().sleep(TimeUnit.SECONDS.toNanos(1));
          }
          assertThat(line.bufferCapacityBytes()).isLessThan(MIB);
          assertThat(ask(line, peer, "short")).isEqualTo("short");
        });
  }

  @Test
  void anInvalidResponseEndsTheConnection() {
    FakePeer.Script wrongNumber =
        (self, connection, header, asked) ->
            connection.write(FakePeer.reply(header, asked).putInt(4, 7_777));
    FakePeer.Script tooLong =
        (self, connection, header, asked) ->
            connection.write(FakePeer.reply(header, asked).putInt(0, 100_001));
    FakePeer.Script negative =
        (self, connection, header, asked) ->
            connection.write(FakePeer.reply(header, asked).putInt(0, -1));
    FakePeer.Script cutShort =
        (self, connection, header, asked) -> {
          connection.write(FakePeer.reply(header, asked).limit(9));
          connection.close();
        };
    List<FakePeer.Script> scripts = List.of(wrongNumber, tooLong, negative, cutShort);
    simulate(line -> {
      for (int i = 0; i < scripts.size(); i++) {
        FakePeer peer = FakePeer.start(world.machine("bad-" + i), scripts.get(i));
        for (int j = 0; j < 2; j++) {
          assertThatThrownBy(() -> ask(line, peer.address(), "a")).isInstanceOf(IOException.class);
        }
        assertThat(peer.connections).isEqualTo(2);
      }
    });
  }

  @Test
  void aReplyMayTakeAsLongAsThePeerMayWaitAndBeSilent() {
    simulate(line -> {
      FakePeer peer =
          FakePeer.start(
              world.machine("n1"),
              (self, connection, header, asked) -> {
                self.sleepMillis(Integer.parseInt(asked));
                self.echo(connection, header, asked);
              });
      assertThat(ask(line, peer.address(), "3300")).isEqualTo("3300");
      long begun = world.clock().nanoTime();
      assertThatThrownBy(() -> ask(line, peer.address(), "9000"))
          .isInstanceOf(IOException.class)
          .hasMessageContaining("no response in time");
      assertThat(TimeUnit.NANOSECONDS.toMillis(world.clock().nanoTime() - begun))
          .isBetween(3_500L, 3_600L);
      assertThat(ask(line, peer.address(), "1")).isEqualTo("1");
    });
  }

  @Test
  void anAbortEndsOneRequest() {
    simulate(line -> {
      FakePeer peer =
          FakePeer.start(
              world.machine("n1"),
              (self, connection, header, asked) -> {
                self.sleepMillis(100);
                self.echo(connection, header, asked);
              });
      assertThat(ask(line, peer.address(), "a")).isEqualTo("a");
      later(50, line::abortRequest);
      assertThatThrownBy(() -> ask(line, peer.address(), "b")).isInstanceOf(IOException.class);
      assertThat(ask(line, peer.address(), "c")).isEqualTo("c");
      line.abortRequest();
      assertThatThrownBy(() -> ask(line, peer.address(), "d")).isInstanceOf(IOException.class);
      assertThat(ask(line, peer.address(), "e")).isEqualTo("e");
    });
  }

  @Test
  void aRequestThatIsGivenUpBeforeItIsSentLeavesTheConnectionOpen() {
    simulateSlowAuthentications(line -> {
      FakePeer peer = FakePeer.start(world.machine("n1"), FakePeer::echo);
      later(50, line::abortRequest);
      assertThatThrownBy(() -> ask(line, peer.address(), "a"))
          .hasMessageEndingWith("the request was given up");
      assertThat(ask(line, peer.address(), "b")).isEqualTo("b");
      assertThat(peer.received).hasSize(1);
      assertThat(peer.connections).isEqualTo(1);
    });
  }

  @Test
  void aReplyGetsAsMuchTimeAsTheConnectionTookToOpen() {
    simulateSlowAuthentications(line -> {
      FakePeer peer =
          FakePeer.start(
              world.machine("n1"),
              (self, connection, header, asked) -> {
                self.sleepMillis(asked.equals("late") ? WAIT_MS : 20);
                self.echo(connection, header, asked);
              });
      assertThat(ask(line, peer.address(), "first")).isEqualTo("first");
      later(1, line::abortRequest);
      assertThat(ask(line, peer.address(), "soon")).isEqualTo("soon");
      assertThat(ask(line, peer.address(), "next")).isEqualTo("next");
      assertThat(peer.connections).isEqualTo(1);
      later(1, line::abortRequest);
      assertThatThrownBy(() -> ask(line, peer.address(), "late"))
          .hasMessageEndingWith("the request was given up");
    });
  }

  @Test
  void aClosedLineSendsNoMoreRequests() {
    simulate(line -> {
      FakePeer peer = FakePeer.start(world.machine("n1"), (self, connection, header, asked) -> {});
      later(50, line::close);
      for (int i = 0; i < 2; i++) {
        assertThatThrownBy(() -> ask(line, peer.address(), "a")).isInstanceOf(IOException.class);
      }
      assertThat(peer.received).hasSize(1);
    });
  }

  @Test
  void aConnectionThatWasIdleForLongIsNotTrusted() {
    simulate(line -> {
      FakePeer peer = FakePeer.start(world.machine("n1"), FakePeer::echo);
      assertThat(ask(line, peer.address(), "a")).isEqualTo("a");
      world.threads().sleep(TimeUnit.MILLISECONDS.toNanos(LIMITS.maxIdleMs()));
      assertThat(ask(line, peer.address(), "b")).isEqualTo("b");
      assertThat(peer.connections).isEqualTo(2);
    });
  }
}
