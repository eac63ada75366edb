package io.barnabas.quorum.ratis.group;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.quorum.ratis.RatisQuorum;
import io.barnabas.quorum.ratis.TestNodes;
import io.barnabas.quorum.ratis.config.RatisTuning;
import java.lang.reflect.Field;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Objects;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.impl.TransferLeadership;
import org.apache.ratis.server.raftlog.RaftLog;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class LeadershipTransferTest {
  /** So long that a busy machine causes no election, which would hide the fault. */
  private static final RatisTuning PATIENT =
      new RatisTuning(5_000, 8_000, 20_000, 20 << 20, 10_000, 1 << 20);

  @TempDir Path root;

  @Test
  void aLeaderCommitsAfterItsCallToTheSuccessorHasFailedAtOnce() throws Exception {
    commitsAfterAFailedHandOver(Runnable::run);
  }

  @Test
  void aLeaderCommitsAfterItHadNoThreadToCallTheSuccessor() throws Exception {
    commitsAfterAFailedHandOver(_ -> {
      throw new RejectedExecutionException("no thread");
    });
  }

  @Test
  void aCommitEntryIsDueOnlyWhileAnEntryIsInFlight() throws Exception {
    try (TestNodes nodes = new TestNodes(root, PATIENT, 2, 0)) {
      nodes.start(1, 2);
      nodes.commit("before");
      int leaderId = nodes.awaitActive();
      RatisQuorum leader = nodes.get(leaderId).quorum();
      RaftServer.Division division = Objects.requireNonNull(leader.node().division());
      RaftNode follower = nodes.get(3 - leaderId).quorum().node();
      while (!hasAllEntries(division, follower.id()) || follower.isCommitEntryDue()) {
        nodes.world.threads().sleep(1_000_000);
      }
      assertThat(leader.node().isCommitEntryDue()).isFalse();

      nodes.stop(3 - leaderId);
      long nextIndex = division.getRaftLog().getNextIndex();
      var proposed = leader.propose(1, "in flight".getBytes(UTF_8));
      while (division.getRaftLog().getNextIndex() == nextIndex) {
        assertThat(proposed).isNotDone();
        nodes.world.threads().sleep(1_000_000);
      }
      assertThat(leader.node().isCommitEntryDue()).isTrue();
    }
  }

  /** Ratis calls the successor on an executor, and looks at once whether that has failed. */
  private void commitsAfterAFailedHandOver(Executor calling) throws Exception {
    try (TestNodes nodes = new TestNodes(root, PATIENT, 3, 0)) {
      nodes.start(1, 2, 3);
      nodes.commit("before");
      int leaderId = nodes.awaitActive();
      RatisQuorum leader = nodes.get(leaderId).quorum();
      RaftServer.Division division = Objects.requireNonNull(leader.node().division());
      int stoppedId = leaderId % 3 + 1;
      RaftPeerId stopped = nodes.get(stoppedId).quorum().node().id();
      // To a voter that lacks an entry, Ratis sends that first.
      while (!hasAllEntries(division, stopped)) {
        assertThat(division.getInfo().isLeader()).isTrue();
        nodes.world.threads().sleep(1_000_000);
      }
      nodes.stop(stoppedId);
      AtomicInteger calls = new AtomicInteger();
      useForTransfers(
          division,
          call -> {
            calls.incrementAndGet();
            calling.execute(call);
          });
      var transfer = new LeadershipTransfer(leader.node(), ClientId.randomId(), () -> 1);

      assertThat(transfer.tryTransferTo(division, stopped)).isFalse();
      assertThat(calls).hasValue(1);

      assertThat(leader.propose(1, "after".getBytes(UTF_8)).join()).isTrue();
    }
  }

  /** Ratis notes each commit in an entry of its own. */
  private static boolean hasAllEntries(RaftServer.Division division, RaftPeerId voter)
      throws Exception {
    RaftLog log = division.getRaftLog();
    long last = log.getNextIndex() - 1;
    return log.get(last).hasMetadataEntry()
        && ReplicationProgress.matchIndex(division, voter) == last;
  }

  private static void useForTransfers(RaftServer.Division division, Executor executor)
      throws ReflectiveOperationException {
    Field field = division.getClass().getDeclaredField("serverExecutor");
    field.setAccessible(true);
    ExecutorService former = (ExecutorService) field.get(division);
    field.set(
        division,
        new ThreadPoolExecutor(0, 1, 1, TimeUnit.SECONDS, new SynchronousQueue<>()) {
          @Override
          public void execute(Runnable task) {
            (isInTransfer() ? executor : former).execute(task);
          }

          @Override
          protected void terminated() {
            former.shutdown();
          }
        });
  }

  private static boolean isInTransfer() {
    return Arrays.stream(Thread.currentThread().getStackTrace())
        .anyMatch(frame -> frame.getClassName().equals(TransferLeadership.class.getName()));
  }
}
