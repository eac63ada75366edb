package io.barnabas.clusters.simulation.queues;

import static io.barnabas.clusters.simulation.queues.ShareSessionClient.ACCEPT;
import static io.barnabas.clusters.simulation.queues.ShareSessionClient.REJECT;
import static io.barnabas.clusters.simulation.queues.ShareSessionClient.RELEASE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.barnabas.clusters.simulation.Client;
import io.barnabas.clusters.simulation.Nodes;
import io.barnabas.clusters.simulation.causes.InjectedFaults.Fault;
import io.barnabas.clusters.simulation.queues.QueueLogs.DeadLetter;
import io.barnabas.clusters.simulation.queues.QueueLogs.Position;
import io.barnabas.clusters.simulation.queues.QueueOperator.Progress;
import io.barnabas.clusters.simulation.queues.ShareSessionClient.Ack;
import io.barnabas.clusters.simulation.queues.ShareSessionClient.Acquired;
import io.barnabas.clusters.simulation.queues.ShareSessionClient.Reply;
import io.barnabas.replica.Replica;
import io.barnabas.reports.queues.QueueStats;
import io.barnabas.world.simulated.filesystem.CrashMode;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;

/** Single changes of a queue's leader, step by step. */
public class QueueFailoverTest {
  private static final List<Integer> PARTITION = List.of(0);
  private static final int BACKOFF_MS = 10_000;

  @Test
  void aNewLeaderThatStartsInsideABatchDeliversEachUnfinishedOffsetOnce() {
    new Script(0) {
      @Override
      void play() {
        ShareSessionClient old = join("w1");
        assertThat(offsets(take(old, 7))).containsExactly(0L, 1L, 2L, 3L, 4L, 5L, 6L);
        confirm(old, ACCEPT, 0, 1, 2, 5);
        confirm(old, RELEASE, 4);
        failOver();

        List<ShareSessionClient> sessions = List.of(join("w2"), join("w3"));
        List<Acquired> taken = new ArrayList<>();
        for (int i = 0; taken.size() < 6; i++) {
          taken.addAll(take(sessions.get(i % 2), 2));
        }
        assertThat(offsets(taken)).containsExactly(3L, 4L, 6L, 7L, 8L, 9L);
        assertThat(taken.get(1).deliveryCount()).isEqualTo(2);
        assertThat(taken)
            .allSatisfy(
                each -> assertThat(each.value()).contains("job-" + each.position().offset()));
        assertThat(sessions.getFirst().fetch(PARTITION, 10, 100, List.of()).acquired()).isEmpty();
      }
    }.carryOut();
  }

  @Test
  void aMovedLeaderEndsWaitingFetchesAndLeavesTheSessions() {
    new Script(0) {
      @Override
      void play() {
        ShareSessionClient old = join("w1");
        confirm(old, ACCEPT, offsets(take(old, 10)).stream().mapToLong(each -> each).toArray());
        QueueStats stats = nodes().parts(old.node()).queues();
        CompletableFuture<Reply> waiting = new CompletableFuture<>();
        nodes()
            .later(0, () -> waiting.complete(old.fetch(PARTITION, 10, 2 * RECOVERY_MS, List.of())));
        await("the fetch waits", () -> stats.waitingFetches() == 1);
        assertThat(stats.sessionPartitions()).isOne();

        operator().moveLeader(JOBS, 0);
        await("the fetch ends", waiting::isDone);

        assertThat(waiting.join().fetchErrors()).containsEntry(0, Errors.NOT_LEADER_OR_FOLLOWER);
        assertThat(stats.waitingFetches()).isZero();
        assertThat(old.fetch(List.of(), 10, 0, List.of()).error()).isEqualTo(Errors.NONE);
        assertThat(stats.sessionPartitions()).isZero();
        await("the partition is unloaded", () -> stats.partitions().isEmpty());
      }
    }.carryOut();
  }

  @Test
  void locksOutlastANewEpochOfTheSameLeader() {
    new Script(0) {
      @Override
      void play() {
        ShareSessionClient other = join("w2");
        ShareSessionClient holder = join("w1");
        assertThat(offsets(take(holder, 2))).containsExactly(0L, 1L);

        int epoch = epochAt(holder.node());
        int follower = holder.node() % nodes().ids().size() + 1;
        operator().reassign(JOBS, 0, List.of(holder.node(), follower));
        await("the third replica is gone", () -> epochAt(holder.node()) > epoch);

        assertThat(offsets(take(other, 1))).containsExactly(2L);
        confirm(holder, ACCEPT, 0, 1);
        assertThat(operator().progress(0)).contains(new Progress(2, 8));
      }
    }.carryOut();
  }

  @Test
  void aLeaderThatReturnsHasLostItsLocksAndKnowsWhatItsSuccessorFinished() {
    new Script(0) {
      @Override
      void play() {
        ShareSessionClient old = join("w1");
        assertThat(offsets(take(old, 2))).containsExactly(0L, 1L);
        int epoch = epochAt(old.node());
        List<Integer> replicas = partition(JOBS, 0).orElseThrow().replicas();
        deposeUnnoticed(old.node());
        ShareSessionClient next = join("w2");
        assertThat(offsets(take(next, 1))).containsExactly(0L);
        confirm(next, ACCEPT, 0);

        operator().reassign(JOBS, 0, replicas);
        operator().electPreferred(JOBS);
        await("it is elected again", () -> leader(JOBS, 0).equals(Optional.of(old.node())));
        nodes().quorum().heal(old.node());
        await("it hears of that", () -> epochAt(old.node()) > epoch + 1);

        assertThat(old.acknowledge(List.of(new Ack(new Position(0, 1), ACCEPT))).ackError(0))
            .isEqualTo(Errors.INVALID_RECORD_STATE);
        assertThat(offsets(take(old, 1))).containsExactly(1L);
      }
    }.carryOut();
  }

  @Test
  void theNextLeaderWritesPendingDeadLettersWithTheirCause() {
    new Script(0) {
      @Override
      void play() {
        allowDeadLetters(false);
        ShareSessionClient old = join("w1");
        assertThat(offsets(take(old, 2))).containsExactly(0L, 1L);
        confirm(old, REJECT, 0);
        confirm(old, ACCEPT, 1);
        assertThat(deadLetters()).isEmpty();
        failOver();
        allowDeadLetters(true);

        assertThat(offsets(take(join("w2"), 1))).containsExactly(2L);
        await(
            "the record is archived",
            () -> operator().progress(0).equals(Optional.of(new Progress(2, 8))));
        assertThat(deadLetters())
            .extracting(
                DeadLetter::source, DeadLetter::value, DeadLetter::cause, DeadLetter::deliveryCount)
            .containsExactly(tuple(new Position(0, 0), "job-0", "rejected", 1));
      }
    }.carryOut();
  }

  @Test
  void aBackoffOutlastsItsLeaderAndHoldsUpNoOtherRecord() {
    new Script(BACKOFF_MS) {
      @Override
      void play() {
        ShareSessionClient old = join("w1");
        assertThat(offsets(take(old, 10))).hasSize(10);
        confirm(old, ACCEPT, 1, 2, 3, 4, 5, 6, 7, 8);
        long releasedNanos = now();
        confirm(old, RELEASE, 0);
        failOver();

        ShareSessionClient next = join("w2");
        assertThat(offsets(take(next, 10))).as("back-off cut short").containsExactly(9L);
        confirm(next, ACCEPT, 9);
        assertThat(take(next, 10))
            .containsExactly(new Acquired(new Position(0, 0), 2, Optional.of("job-0")));
        assertThat((now() - releasedNanos) / MILLISECOND_NANOS)
            .as("simulated time, with a jitter of a fifth")
            .isBetween(BACKOFF_MS * 4L / 5, BACKOFF_MS * 5L / 4);
      }
    }.carryOut();
  }

  @Test
  void aDeposedLeaderDoesNotDeliverWhatItsSuccessorHasFinished() {
    new Script(0) {
      @Override
      void play() {
        ShareSessionClient old = join("w1");
        assertThat(offsets(take(old, 1))).containsExactly(0L);
        confirm(old, ACCEPT, 0);
        deposeUnnoticed(old.node());
        ShareSessionClient next = join("w2");
        assertThat(offsets(take(next, 1))).containsExactly(1L);
        confirm(next, ACCEPT, 1);

        Reply late = old.fetch(PARTITION, 1, 1_000, List.of());
        assertThat(late.acquired()).as("delivered after its end").isEmpty();
        assertThat(late.fetchErrors()).containsEntry(0, Errors.NOT_LEADER_OR_FOLLOWER);
      }
    }.carryOut();
  }

  /** Its fetch stops waiting for the state write after a second, and must not acquire then. */
  @Test
  void aDeposedLeaderThatReachesNoShareCoordinatorDeliversNothing() {
    new Script(0) {
      @Override
      void play() {
        ShareSessionClient old = join("w1");
        confirm(old, ACCEPT, take(old, 1).getFirst().position().offset());
        int coordinator = separateFromShareCoordinator(old.node());
        world().heal(Nodes.machine(old.node()), Nodes.machine(coordinator));
        deposeUnnoticed(old.node());
        ShareSessionClient next = join("w2");
        assertThat(offsets(take(next, 1))).containsExactly(1L);
        confirm(next, ACCEPT, 1);
        world().cut(Nodes.machine(old.node()), Nodes.machine(coordinator));

        Reply late = old.fetch(PARTITION, 1, 2_000, List.of());
        assertThat(late.acquired()).as("delivered after its end").isEmpty();
        nodes().heal(List.of());
      }
    }.carryOut();
  }

  @Test
  void anAcceptWhoseWriteFailedIsStoredWithTheNextOne() {
    new Script(0) {
      @Override
      void play() {
        ShareSessionClient old = join("w1");
        assertThat(offsets(take(old, 2))).containsExactly(0L, 1L);
        QueueStats stats = nodes().parts(old.node()).queues();
        int coordinator = separateFromShareCoordinator(old.node());
        assertThat(old.acknowledge(List.of(new Ack(new Position(0, 1), ACCEPT))).ackError(0))
            .isNotEqualTo(Errors.NONE);
        await("the write fails", () -> stats.partitions().getFirst().problem().isPresent());

        world().heal(Nodes.machine(old.node()), Nodes.machine(coordinator));

        await(
            "the accept is stored",
            () -> operator().progress(0).equals(Optional.of(new Progress(0, 9))));
      }
    }.carryOut();
  }

  private static List<Long> offsets(List<Acquired> records) {
    return records.stream().map(each -> each.position().offset()).toList();
  }

  /** Three nodes, and a queue with one batch of ten records. */
  private abstract static class Script extends QueueCluster {
    private final int backoffMs;

    Script(int backoffMs) {
      super(0);
      this.backoffMs = backoffMs;
    }

    abstract void play();

    @Override
    protected void runAll() {
      start(QueueSettings.withBackoff(backoffMs));
      QueueProducer producer = new QueueProducer(this, "producer");
      await("the batch is written", () -> producer.write(0, 10, 0));
      play();
    }

    /** A new member's session with the leader, in the mode record_limit. */
    ShareSessionClient join(String name) {
      ShareMember member = new ShareMember(this, new Client(this, name));
      await("the member has the partition", () -> member.poll().equals(PARTITION));
      return new ShareSessionClient(jobs(), member, leader(JOBS, 0).orElseThrow(), true);
    }

    List<Acquired> take(ShareSessionClient session, int maxRecords) {
      return awaitResult(
          "records are delivered",
          () ->
              Optional.of(session.fetch(PARTITION, maxRecords, RECOVERY_MS, List.of()).acquired())
                  .filter(records -> !records.isEmpty()));
    }

    void confirm(ShareSessionClient session, byte type, long... offsets) {
      List<Ack> acks =
          Arrays.stream(offsets)
              .mapToObj(offset -> new Ack(new Position(0, offset), type))
              .toList();
      assertThat(session.acknowledge(acks).ackError(0)).isEqualTo(Errors.NONE);
    }

    /** The epoch in which a node leads the queue's partition, or -1. */
    int epochAt(int node) {
      Replica replica = nodes().parts(node).replicas().require(jobs(), 0);
      return replica.isLeader() ? replica.leaderEpoch() : -1;
    }

    /** The leader loses power, and comes back once it has a successor. */
    void failOver() {
      int old = leader(JOBS, 0).orElseThrow();
      nodes().kill(old, CrashMode.LOSE_UNFLUSHED);
      await("another node leads", () -> leader(JOBS, 0).filter(id -> id != old).isPresent());
      nodes().start(old);
    }

    void deposeUnnoticed(int old) {
      operator().preferAnother(JOBS, 0);
      if (nodes().newest().activeController().id() == old) {
        nodes().quorum().elect(old % nodes().ids().size() + 1);
        await(
            "the controller moves",
            () -> nodes().image(old).orElseThrow().activeController().id() != old);
      }
      nodes().injected(Fault.LATE_METADATA, old);
      nodes().quorum().hang(old);
      operator().electPreferred(JOBS);
      await("another node leads", () -> leader(JOBS, 0).filter(id -> id != old).isPresent());
    }

    /** Returns the coordinator. The third node is the active controller, and fences neither. */
    int separateFromShareCoordinator(int node) {
      String topic = Topic.SHARE_GROUP_STATE_TOPIC_NAME;
      if (leader(topic, 0).orElseThrow() == node) {
        operator().moveLeader(topic, 0);
      }
      int coordinator =
          awaitResult("another node coordinates", () -> leader(topic, 0).filter(id -> id != node));
      int third =
          nodes().ids().stream()
              .filter(id -> id != node && id != coordinator)
              .findFirst()
              .orElseThrow();
      moveController(third);
      nodes().injected(Fault.NETWORK, node, coordinator);
      world().cut(Nodes.machine(node), Nodes.machine(coordinator));
      return coordinator;
    }

    private void moveController(int to) {
      if (nodes().newest().activeController().id() != to) {
        nodes().quorum().elect(to);
      }
      await(
          "the controller moves",
          () ->
              nodes().ids().stream()
                  .allMatch(id -> nodes().image(id).orElseThrow().activeController().id() == to));
    }

    void allowDeadLetters(boolean allowed) {
      operator()
          .configure(
              new ConfigResource(ConfigResource.Type.TOPIC, DEAD_LETTERS),
              Map.of("errors.deadletterqueue.group.enable", "" + allowed));
    }

    List<DeadLetter> deadLetters() {
      return QueueLogs.deadLetters(operator().log(DEAD_LETTERS, 0));
    }
  }
}
