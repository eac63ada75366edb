package io.barnabas.net.peers;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.barnabas.world.simulated.SimulatedWorld;
import io.barnabas.world.simulated.SimulationOptions;
import java.io.IOException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.junit.jupiter.api.Test;

class HeartbeatConnectionsTest {
  private static final short VERSION = 12;
  private static final int SESSION_MS = 3_000;

  private static String ask(Peers peers, FakePeer peer, String what) {
    var reply =
        peers.send(peer.address(), ApiKeys.METADATA, VERSION, FakePeer.ask(what), SESSION_MS / 2);
    return ((MetadataResponseData) reply.join()).clusterId();
  }

  @Test
  void aLateReplyOpensAnotherConnectionAndTheOldOneStaysForTheSession() {
    SimulatedWorld world = new SimulatedWorld(1, SimulationOptions.defaults());
    world.run(() -> {
      FakePeer peer =
          FakePeer.start(
              world.machine("n1"),
              (self, connection, header, asked) -> {
                if (!asked.equals("lost")) {
                  self.echo(connection, header, asked);
                }
              });
      try (Peers peers = new Peers(world, "test", PeerLimits.forHeartbeats(SESSION_MS))) {
        AtomicInteger ended = new AtomicInteger();
        peers.onConnectionEnd(ended::incrementAndGet);
        assertThatThrownBy(() -> ask(peers, peer, "lost")).hasCauseInstanceOf(IOException.class);
        assertThat(ask(peers, peer, "next")).isEqualTo("next");
        assertThat(peer.connections).isEqualTo(2);
        assertThat(ended).hasValue(0);
        world.threads().sleep(TimeUnit.MILLISECONDS.toNanos(SESSION_MS / 2 + 100));
        assertThat(ended).hasValue(1);
      }
    });
  }
}
