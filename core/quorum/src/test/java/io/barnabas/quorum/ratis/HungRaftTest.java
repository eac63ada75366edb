package io.barnabas.quorum.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.quorum.ratis.group.RatisGroup;
import io.barnabas.world.World;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.util.CodeInjectionForTesting;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Threads of Ratis that wait for each other, or for ever. */
@Timeout(value = 600, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("slow")
class HungRaftTest {
  private static final String APPEND_ENTRIES = "RaftServerImpl.appendEntries";
  private static final String APPEND_RECORD = "LogSegment.append";
  private static final String REQUEST_VOTE = "RaftServerImpl.requestVote";
  private static final String ENTRIES_TAKEN = "RaftServerImpl.appendEntries.logComplete";

  /** The timer of a voter wakes within it. */
  private static final long TIMER_NANOS = 400_000_000;

  @TempDir Path root;

  /**
   * The test takes the server's lock. Then a follower responds to nothing any more. A leader goes
   * on sending heartbeats, but takes no entry.
   */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aVoterWhoseRaftHangsRestartsIt(boolean leads) throws IOException {
    CountDownLatch enough = new CountDownLatch(1);
    try (TestNodes nodes = new TestNodes(root, TestNodes.tuning(), 3, 0)) {
      nodes.start(1, 2, 3);
      List<String> entries = new ArrayList<>(nodes.commitAll("before", 3));
      int hung = leads ? nodes.awaitActive() : nodes.awaitActive() % 3 + 1;
      hold(nodes, division(nodes, hung), enough);
      entries.addAll(nodes.commitAll("after", 3));
      Witness.Seen seen = nodes.get(hung).witness().await(each -> each.entries().size() == 6);
      assertThat(seen.entries()).isEqualTo(entries);
      assertThat(seen.failures()).isEmpty();
    } finally {
      enough.countDown();
    }
  }

  /** Holds the lock of a node's server until it is enough. */
  private static void hold(TestNodes nodes, RaftServer.Division division, CountDownLatch enough) {
    CountDownLatch held = new CountDownLatch(1);
    nodes
        .world
        .threads()
        .startPlatform(
            "holder",
            () -> {
              synchronized (division) {
                held.countDown();
                await(enough);
              }
            });
    await(held);
  }

  /**
   * Ratis (3.3.0) holds the server's lock and waits for the timer's thread when a member gets a
   * vote; the thread takes that lock whenever it wakes.
   */
  @Test
  void aMemberGetsItsVoteWhileItsServerIsBusy() throws IOException {
    AtomicBoolean held = new AtomicBoolean();
    try (TestNodes nodes = new TestNodes(root, TestNodes.tuning(), 1, 1)) {
      nodes.start(1, 2);
      nodes.commit("first");
      nodes.get(2).witness().await(seen -> seen.entries().size() == 1);
      RaftServer.Division division = division(nodes, 2);
      CodeInjectionForTesting.put(
          APPEND_ENTRIES,
          (local, remote, request) -> {
            if (givesVote((AppendEntriesRequestProto) request[1], division)
                && held.compareAndSet(false, true)) {
              holdForAWhile(nodes, division);
            }
            return true;
          });
      RatisMembershipTest.addVoter(nodes, 2);
      assertThat(held).isTrue();
      nodes.commit("second");
      nodes.get(2).witness().await(seen -> seen.entries().size() == 2);
      // The former server may apply the second entry before the node begins anew. Its timer
      // sleeps for a day, and a busy machine stretches that of the next one.
      while (division(nodes, 2).properties().maxRpcTimeout().toLong(TimeUnit.HOURS) > 0) {
        nodes.world.threads().sleep(1_000_000);
      }
    } finally {
      CodeInjectionForTesting.remove(APPEND_ENTRIES);
    }
  }

  /**
   * The first node needs the second one's vote from then on. Ratis (3.3.0) lets the second one vote
   * only after it has heard a leader.
   */
  @Test
  void aNodeThatStopsWhileItGetsItsVoteVotesWhenItIsBack() throws IOException {
    CountDownLatch refused = new CountDownLatch(1);
    try (TestNodes nodes = new TestNodes(root, TestNodes.tuning(), 1, 1)) {
      nodes.start(1, 2);
      nodes.commit("first");
      nodes.get(2).witness().await(seen -> seen.entries().size() == 1);
      RaftServer.Division division = division(nodes, 2);
      CodeInjectionForTesting.put(
          APPEND_ENTRIES,
          (local, remote, request) -> {
            if (givesVote((AppendEntriesRequestProto) request[1], division)) {
              refused.countDown();
            }
            if (refused.getCount() == 0 && local.equals(division.getId())) {
              throw new IllegalStateException("The node is about to stop");
            }
            return true;
          });
      var adding =
          nodes
              .world
              .threads()
              .startPlatform("adding", () -> RatisMembershipTest.addVoter(nodes, 2));
      await(refused);
      nodes.get(1).witness().await(seen -> !seen.active());
      nodes.stop(2);
      CodeInjectionForTesting.remove(APPEND_ENTRIES);
      nodes.start(2);
      adding.join();
      nodes.commit("second");
      nodes.get(2).witness().await(seen -> seen.entries().size() == 2);
    } finally {
      CodeInjectionForTesting.remove(APPEND_ENTRIES);
    }
  }

  /** The leader vanishes before the new voter hears that its vote is committed. */
  @Test
  void aNodeThatJustGotItsVoteHelpsToElectTheNextLeader() throws IOException {
    AtomicBoolean vanished = new AtomicBoolean();
    try (TestNodes nodes = new TestNodes(root, TestNodes.tuning(), 2, 1)) {
      nodes.start(1, 2, 3);
      nodes.commit("first");
      nodes.get(3).witness().await(seen -> seen.entries().size() == 1);
      int former = nodes.awaitActive();
      RaftServer.Division member = division(nodes, 3);
      CodeInjectionForTesting.put(
          APPEND_ENTRIES,
          (local, remote, request) -> {
            refuseIf(vanished.get(), former, local, remote);
            if (isNode(3, local) && givesVote((AppendEntriesRequestProto) request[1], member)) {
              vanished.set(true);
            }
            return true;
          });
      CodeInjectionForTesting.put(REQUEST_VOTE, refusal(vanished, former));
      RatisMembershipTest.addVoter(nodes, 3);
      nodes.commit("second");
      assertThat(vanished).isTrue();
      assertThat(nodes.get(former).witness().seen().entries()).containsExactly("first");
    } finally {
      stopVanishing();
    }
  }

  private static void stopVanishing() {
    CodeInjectionForTesting.remove(APPEND_ENTRIES);
    CodeInjectionForTesting.remove(REQUEST_VOTE);
    CodeInjectionForTesting.remove(ENTRIES_TAKEN);
  }

  private static CodeInjectionForTesting.Code refusal(AtomicBoolean vanished, int node) {
    return (local, remote, request) -> {
      refuseIf(vanished.get(), node, local, remote);
      return true;
    };
  }

  /** Fails a request that comes from a node or to it. */
  private static void refuseIf(boolean vanished, int node, @Nullable Object... ids) {
    if (vanished && Arrays.stream(ids).anyMatch(id -> isNode(node, id))) {
      throw new IllegalStateException("Node %s is to vanish".formatted(node));
    }
  }

  private static boolean isNode(int node, @Nullable Object id) {
    return String.valueOf(id).startsWith(node + "-");
  }

  /**
   * Ratis (3.3.0) lets no follower stand for election that has begun to take an entry and failed.
   * Here this is the voter with the longest log, so no other one can win.
   */
  @Test
  void votersThatElectNoLeaderRestartRaft() throws IOException {
    AtomicInteger vanished = new AtomicInteger();
    ThreadLocal<Integer> sender = ThreadLocal.withInitial(() -> 0);
    try (TestNodes nodes = new TestNodes(root, TestNodes.tuning(), 3, 0)) {
      nodes.start(1, 2, 3);
      nodes.commit("first");
      CodeInjectionForTesting.put(
          APPEND_ENTRIES,
          (local, remote, request) -> {
            refuseIf(vanished.get() > 0, vanished.get(), local, remote);
            int leader = has("second", (AppendEntriesRequestProto) request[1]) ? node(remote) : 0;
            refuseIf(leader > 0 && !isNode(next(leader), local), leader, remote);
            sender.set(leader);
            return true;
          });
      CodeInjectionForTesting.put(
          REQUEST_VOTE,
          (local, remote, request) -> {
            refuseIf(vanished.get() > 0, vanished.get(), local, remote);
            return true;
          });
      // The same thread has just appended what the leader sent.
      CodeInjectionForTesting.put(
          ENTRIES_TAKEN,
          (local, remote, request) -> {
            refuseIf(
                sender.get() > 0 && vanished.compareAndSet(0, sender.get()), node(local), local);
            return true;
          });
      while (vanished.get() == 0) {
        proposeOnce(nodes.get(nodes.awaitActive()).quorum(), nodes.world, vanished);
      }
      nodes.get(next(vanished.get())).witness().await(Witness.Seen::active);
    } finally {
      stopVanishing();
    }
  }

  /** Returns when a leader has vanished, or when this one cannot lead any more. */
  private static void proposeOnce(RatisQuorum leader, World world, AtomicInteger vanished) {
    CompletableFuture<Boolean> proposed =
        leader.propose(1, "second".getBytes(StandardCharsets.UTF_8));
    while (vanished.get() == 0 && !proposed.isDone() && leader.leadership().active()) {
      world.threads().sleep(1_000_000);
    }
  }

  private static boolean has(String entry, AppendEntriesRequestProto request) {
    return request.getEntriesList().stream()
        .map(each -> each.getStateMachineLogEntry().getLogData().toStringUtf8())
        .anyMatch(data -> data.contains(entry));
  }

  private static int next(int node) {
    return node % 3 + 1;
  }

  private static int node(@Nullable Object id) {
    String text = String.valueOf(id);
    return Integer.parseInt(text.substring(0, text.indexOf('-')));
  }

  /**
   * Ratis (3.3.0) refuses all entries after one that it could not append, until it starts again. If
   * both nodes are voters, the quorum would never take an entry again.
   */
  @ParameterizedTest
  @ValueSource(ints = {1, 2})
  void aMemberThatAcceptsNoEntriesRestartsRaft(int voters) throws IOException {
    AtomicBoolean failed = new AtomicBoolean();
    try (TestNodes nodes = new TestNodes(root, TestNodes.tuning(), voters, 2 - voters)) {
      nodes.start(1, 2);
      nodes.commit("first");
      nodes.get(2).witness().await(seen -> seen.entries().size() == 1);
      int follower = 3 - nodes.awaitActive();
      CodeInjectionForTesting.put(
          APPEND_RECORD,
          (segment, entry, request) -> {
            if (Thread.currentThread().getName().startsWith(follower + "-")
                && failed.compareAndSet(false, true)) {
              throw new IllegalStateException("Not appended");
            }
            return true;
          });
      nodes.commit("second");
      nodes.get(follower).witness().await(seen -> seen.entries().size() == 2);
      assertThat(failed).isTrue();
    } finally {
      CodeInjectionForTesting.remove(APPEND_RECORD);
    }
  }

  /** The former server stops in time, but the call never returns. */
  @Test
  void aRestartReplacesTheThreadThatHangsInACall() throws IOException {
    CountDownLatch enough = new CountDownLatch(1);
    CountDownLatch held = new CountDownLatch(1);
    try (TestNodes nodes = new TestNodes(root, TestNodes.tuning(), 1, 0)) {
      nodes.start(1);
      nodes.commit("first");
      RatisGroup group = nodes.get(1).quorum().existingGroup();
      group.submitRatisCall(() -> {
        held.countDown();
        await(enough);
      });
      await(held);
      group.restartSoon();
      nodes.commit("second");
      assertThat(nodes.get(1).witness().seen().entries()).containsExactly("first", "second");
    } finally {
      enough.countDown();
    }
  }

  private static boolean givesVote(AppendEntriesRequestProto request, RaftServer.Division member) {
    return request.getEntriesList().stream()
        .filter(entry -> entry.hasConfigurationEntry())
        .anyMatch(entry -> givesVote(entry.getConfigurationEntry(), member));
  }

  private static boolean givesVote(RaftConfigurationProto members, RaftServer.Division member) {
    return members.getOldPeersCount() == 0
        && members.getPeersList().stream()
            .anyMatch(peer -> peer.getId().equals(member.getId().toByteString()));
  }

  /** The caller wants the lock next, before a timer that wakes meanwhile. */
  private static void holdForAWhile(TestNodes nodes, RaftServer.Division division) {
    CountDownLatch enough = new CountDownLatch(1);
    hold(nodes, division, enough);
    nodes.world.clock().schedule(TIMER_NANOS, enough::countDown);
  }

  private static RaftServer.Division division(TestNodes nodes, int node) {
    return Objects.requireNonNull(nodes.get(node).quorum().node().division());
  }

  private static void await(CountDownLatch latch) {
    try {
      latch.await();
    } catch (InterruptedException e) {
      throw new IllegalStateException(e);
    }
  }
}
