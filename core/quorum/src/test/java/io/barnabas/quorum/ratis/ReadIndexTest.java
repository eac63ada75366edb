package io.barnabas.quorum.ratis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.barnabas.quorum.Quorum;
import io.barnabas.quorum.ratis.config.RatisOptions;
import io.barnabas.quorum.ratis.config.RatisTuning;
import io.barnabas.quorum.ratis.group.RaftNode;
import io.barnabas.quorum.ratis.rpc.MembershipMessage;
import io.barnabas.quorum.ratis.rpc.MembershipRpc;
import io.barnabas.quorum.ratis.transport.LeadershipCheck;
import io.barnabas.quorum.ratis.transport.RaftRequestAdmission;
import io.barnabas.world.World;
import io.barnabas.world.WorldThread;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.IntStream;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.util.CodeInjectionForTesting;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

@Timeout(value = 600, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("slow")
class ReadIndexTest {
  private static final List<String> CALLS =
      List.of("RaftServerImpl.appendEntries", "RaftServerImpl.requestVote");

  /** The nodes stand for election when a test says so, and lead on for long without a response. */
  private static final RatisTuning STUBBORN =
      new RatisTuning(300, 600_000, 20_000, 20 << 20, 10_000, 1 << 20);

  @TempDir Path root;

  @AfterEach
  void connect() {
    CALLS.forEach(CodeInjectionForTesting::remove);
  }

  static IntStream tries() {
    return IntStream.rangeClosed(1, Integer.getInteger("quorum.tries", 1));
  }

  /**
   * Ratis alone (3.3.0) would give the old index: most voters have confirmed that one before.
   * {@code -Dquorum.tries=100} tries more often than the normal build.
   */
  @ParameterizedTest
  @MethodSource("tries")
  void aLeaderThatWasCutOffAndReplacedGivesNoOldIndex(int number) throws IOException {
    try (TestNodes nodes = new TestNodes(root, STUBBORN, 3, 0)) {
      nodes.start(1, 2, 3);
      elect(nodes, 1);
      nodes.commitAll("a", 3);
      nodes.get(3).witness().await(seen -> seen.entries().size() == 3);
      awaitAllCommitted(nodes, 1);
      Quorum old = nodes.get(1).quorum();
      assertThat(old.readIndex().join()).isEqualTo(3);
      Reader reader = new Reader(nodes.world, old, 3);
      try (reader) {
        reader.awaitResponse();
        isolate("1-");
        elect(nodes, 3);
        assertThat(nodes.get(3).quorum().propose(3, new byte[] {'b'}).join()).isTrue();
        reader.acknowledged = 4;
        assertThatThrownBy(old.readIndex()::join).hasCauseInstanceOf(IOException.class);
        connect();
        awaitFollowed(nodes, 3);
        assertThat(old.readIndex().join()).isEqualTo(4);
      }
      assertThat(reader.reads).as("try %s", number).allSatisfy(Read::assertNotStale);
    }
  }

  /** A request for the index, and the last entry that was acknowledged before it. */
  private record Read(long acknowledged, CompletableFuture<Long> response) {
    void assertNotStale() {
      Throwable failure = catchThrowable(response::join);
      if (failure == null) {
        assertThat(response.join()).isGreaterThanOrEqualTo(acknowledged);
      } else {
        assertThat(failure).hasCauseInstanceOf(IOException.class);
      }
    }
  }

  /** Asks a node for the index again and again, and does not wait for the responses. */
  private static final class Reader implements AutoCloseable {
    /** Fewer requests are open at this pace than a leader takes. */
    private static final long PAUSE_NANOS = 5_000_000;

    private final Queue<Read> reads = new ConcurrentLinkedQueue<>();
    private final CompletableFuture<Long> firstResponse = new CompletableFuture<>();
    private final WorldThread thread;
    private volatile long acknowledged;
    private volatile boolean closed;

    Reader(World world, Quorum quorum, long acknowledged) {
      this.acknowledged = acknowledged;
      thread = world.threads().startPlatform("reader", () -> read(world, quorum));
    }

    private void read(World world, Quorum quorum) {
      while (!closed) {
        Read read = new Read(acknowledged, quorum.readIndex());
        reads.add(read);
        var _ = read.response().thenAccept(firstResponse::complete);
        world.threads().sleep(PAUSE_NANOS);
      }
    }

    void awaitResponse() {
      firstResponse.join();
    }

    @Override
    public void close() {
      closed = true;
      thread.join();
    }
  }

  /** Release 0.1 does not respond to this request, and its followers rely on Ratis alone. */
  @Test
  void aNodeThatDoesNotKnowTheRequestIsRecognised() throws IOException {
    try (TestNodes nodes = new TestNodes(root, STUBBORN, 1, 1);
        MembershipRpc rpc = new MembershipRpc(nodes.world.clock(), nodes.options(1))) {
      RatisOptions old = nodes.options(2);
      MembershipMessage.MembershipQuery query =
          new MembershipMessage.MembershipQuery(
              MembershipMessage.Kind.GREET, Optional.empty(), old.self(), false);
      RaftNode listening =
          RaftNode.listen(
              nodes.world.clock(),
              old,
              old.self(),
              (builder, types) -> builder,
              new RaftRequestAdmission(nodes.world),
              new LeadershipCheck(nodes.world.clock()),
              () -> {
                throw new IllegalStateException("No group is begun");
              });
      Throwable failure =
          rpc.readIndex(old.host(), old.port(), query, 30_000)
              .handle((index, cause) -> cause)
              .join();
      assertThat(MembershipRpc.isUnknownCall(failure)).isTrue();
      listening.close();
    }
  }

  private static void awaitFollowed(TestNodes nodes, int leader) {
    for (int node = 1; node <= 3; node++) {
      nodes.get(node).witness().await(seen -> seen.leaderIs(leader));
    }
  }

  private static RaftServer.Division division(TestNodes nodes, int node) {
    return Objects.requireNonNull(nodes.get(node).quorum().node().division());
  }

  /** Ratis adds entries of its own, which say what is committed. */
  private static void awaitAllCommitted(TestNodes nodes, int node) {
    RaftLog log = division(nodes, node).getRaftLog();
    while (log.getLastCommittedIndex() < log.getNextIndex() - 1) {
      nodes.world.threads().sleep(1_000_000);
    }
  }

  private static void elect(TestNodes nodes, int node) {
    RaftServer.Division division = division(nodes, node);
    while (!division.getInfo().isLeader()) {
      RaftPeerId leader = division.getInfo().getLeaderId();
      if (division.getInfo().isFollower()) {
        LeaderWatch.startElectionNow(division, leader == null ? division.getId() : leader);
      }
      nodes.world.threads().sleep(1_000_000);
    }
    nodes.get(node).witness().await(Witness.Seen::active);
  }

  /** No server hears another one if one of both is this. */
  private static void isolate(String idPrefix) {
    for (String call : CALLS) {
      CodeInjectionForTesting.put(
          call,
          (local, remote, request) -> {
            if (local.toString().startsWith(idPrefix)
                != String.valueOf(remote).startsWith(idPrefix)) {
              throw new IllegalStateException("Cut off");
            }
            return true;
          });
    }
  }
}
