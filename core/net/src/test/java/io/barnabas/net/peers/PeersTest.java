package io.barnabas.net.peers;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.barnabas.world.Clock;
import io.barnabas.world.Connection;
import io.barnabas.world.Counters;
import io.barnabas.world.Disk;
import io.barnabas.world.Listener;
import io.barnabas.world.Monitor;
import io.barnabas.world.Network;
import io.barnabas.world.Randomness;
import io.barnabas.world.Threads;
import io.barnabas.world.World;
import io.barnabas.world.WorldThread;
import io.barnabas.world.heap.HeapAccount;
import io.barnabas.world.simulated.SimulatedMachine;
import io.barnabas.world.simulated.SimulatedWorld;
import io.barnabas.world.simulated.SimulationOptions;
import io.barnabas.world.simulated.filesystem.CrashMode;
import io.barnabas.world.simulated.seeds.Seeds;
import io.barnabas.world.tasks.TaskBoard;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.apache.kafka.common.message.BrokerHeartbeatRequestData;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.junit.jupiter.api.Test;

class PeersTest {
  private static final short VERSION = 12;
  private static final int TIMEOUT_MS = 2_000;
  private static final int SILENCE_MS = 3_500;
  private static final PeerLimits LIMITS = new PeerLimits(20, 10_000, 1_000, 5_000, SILENCE_MS);
  private static final InetSocketAddress NOWHERE = InetSocketAddress.createUnresolved("n1", 1);

  @FunctionalInterface
  private interface Body {
    void run(SimulatedWorld world, Peers peers) throws Exception;
  }

  private static void simulate(long seed, Body body) {
    SimulatedWorld world = new SimulatedWorld(seed, SimulationOptions.defaults());
    world.machine("n1");
    world.run(() -> {
      Peers peers = new Peers(world, "test", LIMITS);
      body.run(world, peers);
      peers.close();
      assertThat(peers.connectionCount()).isZero();
    });
  }

  private static CompletableFuture<ApiMessage> send(
      Peers peers, InetSocketAddress to, String what) {
    return peers.send(to, ApiKeys.METADATA, VERSION, FakePeer.ask(what), TIMEOUT_MS);
  }

  private static String clusterId(ApiMessage reply) {
    return ((MetadataResponseData) reply).clusterId();
  }

  /** Each new thread has ended before the thread that started it goes on. */
  private record QuickThreads(World world) implements World, Threads {
    @Override
    public WorldThread startVirtual(String name, Runnable body) {
      body.run();
      return world.threads().startVirtual(name, () -> {});
    }

    @Override
    public WorldThread startPlatform(String name, Runnable body) {
      return startVirtual(name, body);
    }

    @Override
    public void sleep(long nanos) {
      world.threads().sleep(nanos);
    }

    @Override
    public int processors() {
      return world.threads().processors();
    }

    @Override
    public Monitor newMonitor() {
      return world.threads().newMonitor();
    }

    @Override
    public Threads threads() {
      return this;
    }

    @Override
    public Clock clock() {
      return world.clock();
    }

    @Override
    public Network network() {
      return world.network();
    }

    @Override
    public Disk disk() {
      return world.disk();
    }

    @Override
    public Randomness randomness() {
      return world.randomness();
    }

    @Override
    public Counters counters() {
      return world.counters();
    }

    @Override
    public TaskBoard tasks() {
      return world.tasks();
    }

    @Override
    public HeapAccount heap() {
      return world.heap();
    }
  }

  @Test
  void aRequestFailsIfItsConnectionIsRefusedBeforeItIsQueued() {
    simulate(
        1,
        (world, _) -> {
          try (Peers peers = new Peers(new QuickThreads(world), "test", LIMITS)) {
            CompletableFuture<ApiMessage> reply = send(peers, NOWHERE, "a");
            assertThat(reply).isCompletedExceptionally();
            assertThat(reply.exceptionNow()).isInstanceOf(NotSentException.class);
          }
        });
  }

  @Test
  void manyRequestsShareAConnectionAndEachGetsItsOwnReply() {
    for (long seed : Seeds.atLeast(20)) {
      simulate(
          seed,
          (world, peers) -> {
            FakePeer peer = FakePeer.start(world.machine("n1"), FakePeer::echo);
            List<CompletableFuture<ApiMessage>> replies = new ArrayList<>();
            for (int i = 0; i < 20; i++) {
              replies.add(send(peers, peer.address(), "r" + i));
            }
            for (int i = 0; i < 20; i++) {
              assertThat(clusterId(replies.get(i).join())).isEqualTo("r" + i);
            }
            assertThat(peer.received).hasSize(20);
            assertThat(peer.connections).isEqualTo(1);
          });
    }
  }

  /** An HTTP/2 server begins each connection with a frame that could be the start of a response. */
  @Test
  void anInvalidResponseFailsOnlyItsRequest() {
    simulate(
        1,
        (world, peers) -> {
          SimulatedMachine machine = world.machine("n1");
          Listener listener = machine.network().listen(new InetSocketAddress(FakePeer.PORT));
          machine
              .threads()
              .startVirtual(
                  "http",
                  () -> {
                    try (Connection connection = listener.accept()) {
                      connection.write(ByteBuffer.wrap(new byte[] {0, 0, 0, 4, 0, 0, 0, 0}));
                      connection.read(ByteBuffer.allocate(100));
                    } catch (IOException e) {
                      throw new AssertionError(e);
                    }
                  });
          InetSocketAddress address =
              InetSocketAddress.createUnresolved(machine.name(), FakePeer.PORT);
          assertThatThrownBy(() -> send(peers, address, "a").join())
              .hasCauseInstanceOf(IOException.class)
              .hasMessageContaining("cannot be read");
        });
  }

  @Test
  void aRequestGoesInTheNewestVersionThatThePeerKnowsToo() {
    simulate(
        1,
        (world, peers) -> {
          List<Short> versions = new ArrayList<>();
          FakePeer peer =
              FakePeer.start(
                  world.machine("n1"),
                  (self, connection, header, asked) -> {
                    versions.add(header.apiVersion());
                    self.echo(connection, header, asked);
                  });
          peer.newestVersion = VERSION - 2;
          assertThat(clusterId(send(peers, peer.address(), "a").join())).isEqualTo("a");
          assertThat(clusterId(send(peers, peer.address(), "b").join())).isEqualTo("b");
          assertThat(versions).containsExactly((short) (VERSION - 2), (short) (VERSION - 2));
          assertThat(
                  peers
                      .versions(peer.address())
                      .join()
                      .newestCommonVersion(ApiKeys.METADATA, VERSION))
              .isEqualTo((short) (VERSION - 2));
        });
  }

  @Test
  void whatThePeerDoesNotServeIsNotSentAndHarmsNothingElse() {
    simulate(
        1,
        (world, peers) -> {
          FakePeer peer = FakePeer.start(world.machine("n1"), FakePeer::echo);
          CompletableFuture<ApiMessage> unknown =
              peers.send(
                  peer.address(),
                  ApiKeys.BROKER_HEARTBEAT,
                  (short) 2,
                  new BrokerHeartbeatRequestData(),
                  TIMEOUT_MS);
          CompletableFuture<ApiMessage> known = send(peers, peer.address(), "a");
          assertThatThrownBy(unknown::join)
              .hasCauseInstanceOf(NotSentException.class)
              .hasMessageContaining("does not serve BROKER_HEARTBEAT");
          assertThat(clusterId(known.join())).isEqualTo("a");
          assertThat(peer.connections).isEqualTo(1);
        });
  }

  @Test
  void whereNobodyListensNothingIsSent() {
    simulate(
        1,
        (world, peers) -> {
          CompletableFuture<ApiMessage> first = send(peers, NOWHERE, "a");
          CompletableFuture<ApiMessage> second = send(peers, NOWHERE, "b");
          assertThatThrownBy(first::join)
              .hasCauseInstanceOf(NotSentException.class)
              .hasMessageContaining("refused");
          assertThatThrownBy(second::join).hasCauseInstanceOf(NotSentException.class);
          FakePeer peer = FakePeer.start(world.machine("n1"), FakePeer::echo);
          assertThat(clusterId(send(peers, peer.address(), "c").join())).isEqualTo("c");
        });
  }

  /**
   * A failure that says that nothing was sent must be right, and no request may get another's
   * reply.
   */
  @Test
  void lostConnectionsEndWhatWaitsForThemAndTheNextOpensAnother() {
    int lost = 0;
    int notSent = 0;
    for (long seed : Seeds.atLeast(60)) {
      SimulatedWorld world = new SimulatedWorld(seed, SimulationOptions.defaults());
      int[] counts = new int[2];
      world.run(() -> {
        FakePeer peer =
            FakePeer.start(
                world.machine("n1"),
                (self, connection, header, asked) -> {
                  self.sleepMillis(self.random(10));
                  self.echo(connection, header, asked);
                });
        Peers peers = new Peers(world, "test", LIMITS);
        for (int i = 0; i < 40; i++) {
          String asked = "r" + i;
          CompletableFuture<ApiMessage> reply = send(peers, peer.address(), asked);
          world.threads().sleep(world.randomness().nextInt(5_000_000));
          if (world.randomness().nextInt(8) == 0) {
            world.breakConnections("local", "n1");
          }
          if (world.randomness().nextInt(4) == 0) {
            count(peer, reply, asked, counts);
          }
        }
        assertThat(clusterId(eventually(peers, peer))).isEqualTo("last");
        peers.close();
        assertThat(peers.connectionCount()).isZero();
      });
      lost += counts[0];
      notSent += counts[1];
    }
    assertThat(lost).isPositive();
    assertThat(notSent).isPositive();
  }

  private static void count(
      FakePeer peer, CompletableFuture<ApiMessage> reply, String asked, int[] counts) {
    try {
      assertThat(clusterId(reply.join())).isEqualTo(asked);
    } catch (CompletionException e) {
      if (e.getCause() instanceof NotSentException) {
        counts[1]++;
        assertThat(peer.received).doesNotContain(asked);
      } else {
        assertThat(e).hasCauseInstanceOf(IOException.class);
        counts[0]++;
      }
    }
  }

  private static ApiMessage eventually(Peers peers, FakePeer peer) {
    try {
      return send(peers, peer.address(), "last").join();
    } catch (CompletionException e) {
      return send(peers, peer.address(), "last").join();
    }
  }

  @Test
  void requestsToSlowOrSilentPeersTimeOut() {
    simulate(
        1,
        (world, peers) -> {
          FakePeer peer =
              FakePeer.start(
                  world.machine("n1"),
                  (self, connection, header, asked) -> {
                    self.sleepMillis(asked.equals("slow") ? TIMEOUT_MS * 3 / 2 : 0);
                    self.echo(connection, header, asked);
                  });
          send(peers, peer.address(), "quick").join();
          long begin = world.clock().nanoTime();
          CompletableFuture<ApiMessage> slow = send(peers, peer.address(), "slow");
          assertThatThrownBy(slow::join)
              .hasCauseInstanceOf(IOException.class)
              .hasMessageContaining("no response");
          assertThat(world.clock().nanoTime() - begin)
              .isBetween(TIMEOUT_MS * 1_000_000L, TIMEOUT_MS * 1_100_000L);
          assertThat(clusterId(send(peers, peer.address(), "again").join())).isEqualTo("again");
          world.silence("local", "n1");
          assertThatThrownBy(send(peers, peer.address(), "silent")::join)
              .hasCauseInstanceOf(IOException.class);
          assertThat(peers.connectionCount()).isEqualTo(1);
          world.threads().sleep((SILENCE_MS - TIMEOUT_MS) * 1_100_000L);
          assertThat(peers.connectionCount()).isZero();
          assertThatThrownBy(send(peers, peer.address(), "unreachable")::join)
              .hasCauseInstanceOf(NotSentException.class);
        });
  }

  /** However short the time limits of some requests are, and however long this goes on. */
  @Test
  void anAbandonedRequestHarmsNoOtherRequest() {
    simulate(
        1,
        (world, peers) -> {
          FakePeer peer =
              FakePeer.start(
                  world.machine("n1"),
                  (self, connection, header, asked) -> {
                    self.sleepMillis(50);
                    self.echo(connection, header, asked);
                  });
          for (int i = 0; i < 100; i++) {
            CompletableFuture<ApiMessage> patient = send(peers, peer.address(), "patient" + i);
            CompletableFuture<ApiMessage> hasty =
                peers.send(
                    peer.address(), ApiKeys.METADATA, VERSION, FakePeer.ask("hasty" + i), 10);
            CompletableFuture<ApiMessage> last = send(peers, peer.address(), "last" + i);
            assertThatThrownBy(hasty::join).hasMessageContaining("no response");
            assertThat(clusterId(patient.join())).isEqualTo("patient" + i);
            assertThat(clusterId(last.join())).isEqualTo("last" + i);
          }
          assertThat(peer.received).hasSize(300);
          assertThat(peer.connections).isEqualTo(1);
        });
  }

  @Test
  void aPeerThatSendsGarbageIsDisconnected() {
    FakePeer.Script wrongNumber =
        (self, connection, header, asked) ->
            connection.write(FakePeer.reply(header, asked).putInt(4, 7_777));
    FakePeer.Script tooLong =
        (self, connection, header, asked) ->
            connection.write(FakePeer.reply(header, asked).putInt(0, 10_001));
    FakePeer.Script negative =
        (self, connection, header, asked) ->
            connection.write(FakePeer.reply(header, asked).putInt(0, -1));
    FakePeer.Script noMessage =
        (self, connection, header, asked) -> {
          ByteBuffer reply = FakePeer.reply(header, asked);
          for (int i = 8; i < reply.limit(); i++) {
            reply.put(i, (byte) 0x7f);
          }
          connection.write(reply);
        };
    FakePeer.Script cutShort =
        (self, connection, header, asked) -> {
          connection.write(FakePeer.reply(header, asked).limit(9));
          connection.close();
        };
    FakePeer.Script unasked =
        (self, connection, header, asked) -> {
          self.echo(connection, header, asked);
          self.echo(connection, header, asked);
        };
    for (FakePeer.Script script : List.of(wrongNumber, tooLong, negative, noMessage, cutShort)) {
      simulate(
          1,
          (world, peers) -> {
            FakePeer peer = FakePeer.start(world.machine("n1"), script);
            for (int i = 0; i < 2; i++) {
              assertThatThrownBy(send(peers, peer.address(), "a")::join)
                  .hasCauseInstanceOf(IOException.class);
            }
            assertThat(peer.connections).isEqualTo(2);
          });
    }
    simulate(
        1,
        (world, peers) -> {
          FakePeer peer = FakePeer.start(world.machine("n1"), unasked);
          assertThat(clusterId(send(peers, peer.address(), "a").join())).isEqualTo("a");
          world.threads().sleep(1_000_000_000);
          assertThat(peers.connectionCount()).isZero();
        });
  }

  @Test
  void requestsAreBoundedAndIdleConnectionsClosed() {
    simulate(
        1,
        (world, peers) -> {
          FakePeer peer =
              FakePeer.start(
                  world.machine("n1"),
                  (self, connection, header, asked) -> {
                    self.sleepMillis(10);
                    self.echo(connection, header, asked);
                  });
          List<CompletableFuture<ApiMessage>> replies = new ArrayList<>();
          for (int i = 0; i < 20; i++) {
            replies.add(send(peers, peer.address(), "r" + i));
          }
          CompletableFuture<ApiMessage> tooMany = send(peers, peer.address(), "too many");
          assertThatThrownBy(tooMany::join).hasCauseInstanceOf(NotSentException.class);
          replies.forEach(CompletableFuture::join);
          assertThat(peers.connectionCount()).isEqualTo(1);
          world.threads().sleep(LIMITS.maxIdleMs() * 900_000);
          send(peers, peer.address(), "again").join();
          assertThat(peer.connections).isEqualTo(1);
          world.threads().sleep(LIMITS.maxIdleMs() * 1_100_000);
          assertThat(peers.connectionCount()).isZero();
          send(peers, peer.address(), "again").join();
          assertThat(peer.connections).isEqualTo(2);
        });
  }

  @Test
  void closingAndTheCrashOfAPeerEndAllThatWaits() {
    simulate(
        1,
        (world, peers) -> {
          FakePeer peer =
              FakePeer.start(
                  world.machine("n1"),
                  (self, connection, header, asked) -> self.sleepMillis(100_000));
          CompletableFuture<ApiMessage> waits = send(peers, peer.address(), "a");
          world.threads().sleep(100_000_000);
          world.machine("n1").crash(CrashMode.KEEP_ALL);
          assertThatThrownBy(waits::join).hasCauseInstanceOf(IOException.class);
          FakePeer.start(
              world.restart("n1"), (self, connection, header, asked) -> self.sleepMillis(100_000));
          CompletableFuture<ApiMessage> another = send(peers, peer.address(), "b");
          world.threads().sleep(100_000_000);
          peers.close();
          assertThat(another).isCompletedExceptionally();
          assertThatThrownBy(send(peers, peer.address(), "c")::join)
              .hasCauseInstanceOf(NotSentException.class);
        });
  }
}
