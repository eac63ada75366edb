package io.barnabas.quorum.ratis;

import static io.barnabas.quorum.ratis.transport.ReconnectingChannel.MAX_SILENCE_NANOS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.barnabas.quorum.ratis.rpc.MembershipMessage.Kind;
import io.barnabas.quorum.ratis.rpc.MembershipMessage.MembershipQuery;
import io.barnabas.quorum.ratis.rpc.MembershipMessage.Response;
import io.barnabas.quorum.ratis.rpc.MembershipRpc;
import io.barnabas.world.Connection;
import io.barnabas.world.Listener;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Connections that stay open but deliver nothing. gRPC would use them for ever. */
@Timeout(value = 600, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("slow")
class SilentConnectionTest {
  private static final long TIMEOUT_MS = 60_000;

  private final ManualClock clock = new ManualClock();

  @TempDir Path root;

  @Test
  void aLeaderReconnectsToAnObserver() throws IOException {
    try (TestNodes nodes = new TestNodes(root, TestNodes.tuning(), 1, 1);
        Forwarder observer = forwarderTo(nodes, 2)) {
      nodes.start(1, 2);
      nodes.commit("before");
      awaitEntries(nodes, 2, "before");
      observer.silence();
      nodes.commit("after");
      awaitEntries(nodes, 2, "before", "after");
    }
  }

  @Test
  void aQuorumRecoversFromSilenceInBothDirections() throws IOException {
    try (TestNodes nodes = new TestNodes(root, TestNodes.tuning(), 2, 0);
        Forwarder first = forwarderTo(nodes, 1);
        Forwarder second = forwarderTo(nodes, 2)) {
      nodes.start(1, 2);
      nodes.commit("before");
      first.silence();
      second.silence();
      nodes.commit("after");
      awaitEntries(nodes, 1, "before", "after");
      awaitEntries(nodes, 2, "before", "after");
    }
  }

  /** As when a peer dies during the handshake, and the network loses its last packet. */
  @Test
  void aHandshakeThatHangsAfterARefusalIsGivenUp() throws IOException {
    try (TestNodes nodes = new TestNodes(root, TestNodes.tuning(), 1, 1);
        MembershipRpc rpc = new MembershipRpc(clock, nodes.options(2))) {
      int port = nodes.options(1).port();
      assertThatThrownBy(greet(nodes, rpc, port)::join).matches(MembershipRpc::isRefusedConnection);
      try (Connection _ = acceptOne(nodes, port)) {
        nodes.start(1);
        nodes.awaitActive();
        assertThatThrownBy(greet(nodes, rpc, port)::join)
            .matches(MembershipRpc::isRefusedConnection);
        clock.advanceAndRunTimers(MAX_SILENCE_NANOS);
        assertThat(greet(nodes, rpc, port).join().clusterId()).isPresent();
      }
    }
  }

  @Test
  void aConnectionIsKeptUntilARequestHasWaitedTheWholeTime() throws IOException {
    try (TestNodes nodes = new TestNodes(root, TestNodes.tuning(), 1, 1);
        Forwarder way = new Forwarder(nodes.world, nodes.options(1).port());
        MembershipRpc rpc = new MembershipRpc(clock, nodes.options(2))) {
      nodes.start(1);
      nodes.awaitActive();
      greet(nodes, rpc, way.port()).join();
      clock.advanceAndRunTimers(MAX_SILENCE_NANOS - 1);

      way.hold(true);
      CompletableFuture<Response> slow = greet(nodes, rpc, way.port());
      clock.advanceAndRunTimers(MAX_SILENCE_NANOS - 1);
      way.hold(false);
      assertThat(slow.join().clusterId()).isPresent();

      // The next request is lost only if the idle connection is kept.
      way.silence();
      clock.advanceAndRunTimers(10 * MAX_SILENCE_NANOS);
      CompletableFuture<Response> lost = greet(nodes, rpc, way.port());
      assertThatThrownBy(ask(nodes, rpc, way.port(), 500)::join).matches(MembershipRpc::isTimeout);
      clock.advanceAndRunTimers(MAX_SILENCE_NANOS);
      assertThatThrownBy(lost::join)
          .matches(MembershipRpc::isTimeout)
          .hasMessageContaining("silent");
      assertThat(greet(nodes, rpc, way.port()).join().clusterId()).isPresent();
    }
  }

  private static Connection acceptOne(TestNodes nodes, int port) throws IOException {
    try (Listener listener =
        nodes
            .world
            .network()
            .listen(new InetSocketAddress(InetAddress.getLoopbackAddress(), port))) {
      return listener.accept();
    }
  }

  private static CompletableFuture<Response> greet(TestNodes nodes, MembershipRpc rpc, int port) {
    return ask(nodes, rpc, port, TIMEOUT_MS);
  }

  private static CompletableFuture<Response> ask(
      TestNodes nodes, MembershipRpc rpc, int port, long timeoutMs) {
    var query = new MembershipQuery(Kind.GREET, Optional.empty(), nodes.options(2).self(), false);
    return rpc.sendRequest(TestNodes.HOST, port, query, timeoutMs);
  }

  private static Forwarder forwarderTo(TestNodes nodes, int node) throws IOException {
    Forwarder forwarder = new Forwarder(nodes.world, nodes.options(node).port());
    nodes.advertise(node, forwarder.port());
    return forwarder;
  }

  private static void awaitEntries(TestNodes nodes, int node, String... entries) {
    Witness.Seen seen =
        nodes.get(node).witness().await(each -> each.entries().size() >= entries.length);
    assertThat(seen.entries()).containsExactly(entries);
    assertThat(seen.failures()).isEmpty();
  }
}
