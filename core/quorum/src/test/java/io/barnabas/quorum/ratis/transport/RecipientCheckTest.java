package io.barnabas.quorum.ratis.transport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.fail;

import io.barnabas.world.WorldThread;
import io.barnabas.world.real.RealWorld;
import io.barnabas.world.simulated.SimulatedWorld;
import io.barnabas.world.simulated.SimulationOptions;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.proto.RaftProtos.TermIndexProto;
import org.apache.ratis.proto.grpc.RaftServerProtocolServiceGrpc;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.MethodDescriptor;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class RecipientCheckTest {
  private static final Recipient SELF =
      new Recipient(
          RaftPeerId.valueOf("1"),
          () -> true,
          () -> 1,
          _ -> true,
          () -> false,
          snapshot -> snapshot,
          () -> false);
  private static final long SECOND_NANOS = 1_000_000_000L;

  @ParameterizedTest
  @CsvSource({
    // A heartbeat before the first entry proves nothing, and two entries prove these two.
    "false, 0, 13, -1",
    "false, 0, 0, -1",
    "false, 0, -1, -1",
    "false, 2, 13, 1",
    "false, 2, 2, 1",
    "false, 2, 1, 1",
    "false, 2, 0, 0",
    // What comes before the others is compared.
    "true, 0, 13, 13",
    "true, 2, 13, 13",
  })
  void noMoreIsCommittedThanIsKnownToMatch(
      boolean previous, int entries, long leaderCommit, long expected) {
    AppendEntriesRequestProto.Builder request =
        AppendEntriesRequestProto.newBuilder().setLeaderTerm(8).setLeaderCommit(leaderCommit);
    if (previous) {
      request.setPreviousLog(TermIndexProto.newBuilder().setTerm(7).setIndex(11));
    }
    for (int i = 0; i < entries; i++) {
      request.addEntries(LogEntryProto.newBuilder().setTerm(8).setIndex(i));
    }
    AppendEntriesRequestProto passed = RecipientCheck.withCappedCommitIndex(request.build());
    assertThat(passed).isEqualTo(request.setLeaderCommit(expected).build());
  }

  /** gRPC hands such a request over only when the call has no more of them. */
  @Test
  void aRequestForAVoteThatHangsIsNoticed() {
    SimulatedWorld world = new SimulatedWorld(1, SimulationOptions.defaults());
    world.run(() -> {
      RaftRequestAdmission gate = new RaftRequestAdmission(world);
      gate.open();
      AtomicLong busyNanos = new AtomicLong();
      RecipientCheck<RequestVoteRequestProto, RequestVoteReplyProto> request =
          request(
              gate,
              new ServerCall.Listener<>() {
                @Override
                public void onHalfClose() {
                  world.threads().sleep(SECOND_NANOS);
                  busyNanos.set(gate.oldestRequestAgeNanos());
                }
              });
      request.onHalfClose();
      assertThat(busyNanos.get()).isGreaterThanOrEqualTo(SECOND_NANOS);
      assertThat(gate.oldestRequestAgeNanos()).isZero();
    });
  }

  /** A leader may go on sending to the member that this node was with its former disk. */
  @Test
  void entriesForAFormerMemberAreNotRefusedByThisOne() {
    SimulatedWorld world = new SimulatedWorld(1, SimulationOptions.defaults());
    world.run(() -> {
      RaftRequestAdmission gate = new RaftRequestAdmission(world);
      gate.open();
      for (int i = 0; i < 3; i++) {
        world.threads().sleep(SECOND_NANOS);
        new RecipientCheck<>(SELF, gate, new EndedCall<>(), new ServerCall.Listener<Object>() {})
            .onMessage(entriesFor("former"));
      }
      assertThat(gate.entries().unflushedArrivalNanos(0)).isZero();
      assertThat(gate.nanosSinceLeaderContact()).isGreaterThan(SECOND_NANOS);
    });
  }

  private static AppendEntriesRequestProto entriesFor(String member) {
    return AppendEntriesRequestProto.newBuilder()
        .setServerRequest(
            RaftRpcRequestProto.newBuilder().setReplyId(RaftPeerId.valueOf(member).toByteString()))
        .addEntries(LogEntryProto.getDefaultInstance())
        .build();
  }

  @ParameterizedTest
  @ValueSource(longs = {0, 1})
  void aRequestWaitsUntilTheEarlierCopiesOfItsEntriesAreFsynced(long underWay) {
    SimulatedWorld world = new SimulatedWorld(1, SimulationOptions.defaults());
    AtomicLong passedNanos = new AtomicLong(Long.MIN_VALUE);
    long fsyncedNanos = world.clock().nanoTime() + SECOND_NANOS;
    world.run(() -> {
      RaftRequestAdmission gate = new RaftRequestAdmission(world);
      gate.setUnflushedEntries(
          index -> index == underWay && world.clock().nanoTime() < fsyncedNanos);
      gate.open();
      ServerCall.Listener<Object> ratis =
          new ServerCall.Listener<>() {
            @Override
            public void onMessage(Object message) {
              passedNanos.set(world.clock().nanoTime());
            }
          };
      new RecipientCheck<>(SELF, gate, new EndedCall<>(), ratis)
          .onMessage(
              entriesFor("1").toBuilder()
                  .addEntries(LogEntryProto.newBuilder().setIndex(1).setTerm(2))
                  .build());
    });
    assertThat(passedNanos.get()).isGreaterThanOrEqualTo(fsyncedNanos);
  }

  /** The times count from the leader's last entries, on the simulated clock. */
  @ParameterizedTest
  @CsvSource({
    "10, 0, 10",
    "10, 100, 100",
    // The successor's fsync was slow.
    "400, 450, 450",
    // The leader's disk hangs.
    "10, 60000, 310",
    "1500, 60000, 1500"
  })
  void aSuccessorAwaitsTheCommitEntryBeforeItsElection(
      long calledMs, long commitEntryMs, long electionMs) {
    SimulatedWorld world = new SimulatedWorld(1, SimulationOptions.defaults());
    AtomicLong passedMs = new AtomicLong(-1);
    world.run(() -> {
      RaftRequestAdmission gate = new RaftRequestAdmission(world);
      gate.open();
      world.threads().sleep(SECOND_NANOS);
      long beganNanos = world.clock().nanoTime();
      LongSupplier nowMs = () -> (world.clock().nanoTime() - beganNanos) / 1_000_000;
      Recipient successor =
          new Recipient(
              SELF.id(),
              SELF.votes(),
              SELF.currentTerm(),
              SELF.followSender(),
              SELF.hasUnflushedEntries(),
              SELF.prepareForSnapshot(),
              () -> nowMs.getAsLong() < commitEntryMs);
      ServerCall.Listener<Object> ratis =
          new ServerCall.Listener<>() {
            @Override
            public void onMessage(Object message) {
              passedMs.set(nowMs.getAsLong());
            }
          };
      new RecipientCheck<>(successor, gate, new EndedCall<>(), ratis).onMessage(entriesFor("1"));
      world.threads().sleep(calledMs * 1_000_000);
      new RecipientCheck<>(successor, gate, new EndedCall<>(), ratis)
          .onMessage(
              StartLeaderElectionRequestProto.newBuilder()
                  .setServerRequest(entriesFor("1").getServerRequest())
                  .build());
    });
    assertThat(passedMs.get()).isBetween(electionMs, electionMs + 5);
  }

  @Test
  void requestsOfTwoCallsReachRatisOneAfterTheOther() {
    SimulatedWorld world = new SimulatedWorld(1, SimulationOptions.defaults());
    List<String> events = new ArrayList<>();
    world.run(() -> {
      RaftRequestAdmission gate = new RaftRequestAdmission(world);
      gate.open();
      Runnable slow =
          () -> {
            events.add("begins");
            world.threads().sleep(SECOND_NANOS);
            events.add("ends");
          };
      WorldThread other =
          world.threads().startVirtual("call", () -> gate.deliverAfterOverlapsFlushed(5, 5, slow));
      gate.deliverAfterOverlapsFlushed(5, 6, slow);
      other.join();
    });
    assertThat(events).containsExactly("begins", "ends", "begins", "ends");
  }

  @Test
  void aRepeatedSnapshotWaitsForTheEarlierOne() {
    SimulatedWorld world = new SimulatedWorld(1, SimulationOptions.defaults());
    List<String> events = new ArrayList<>();
    ServerCall.Listener<Object> ratis =
        new ServerCall.Listener<>() {
          @Override
          public void onMessage(Object message) {
            events.add("begins");
            world.threads().sleep(SECOND_NANOS);
            events.add("ends");
          }
        };
    InstallSnapshotRequestProto snapshot =
        InstallSnapshotRequestProto.newBuilder()
            .setServerRequest(entriesFor("1").getServerRequest())
            .build();
    world.run(() -> {
      RaftRequestAdmission gate = new RaftRequestAdmission(world);
      gate.open();
      Runnable call =
          () -> new RecipientCheck<>(SELF, gate, new EndedCall<>(), ratis).onMessage(snapshot);
      WorldThread other = world.threads().startVirtual("call", call);
      call.run();
      other.join();
    });

    assertThat(events).containsExactly("begins", "ends", "begins", "ends");
  }

  @Test
  void aSnapshotWaitsUntilEarlierEntriesAreFsynced() {
    SimulatedWorld world = new SimulatedWorld(1, SimulationOptions.defaults());
    List<Long> deliveredNanos = new ArrayList<>();
    world.run(() -> {
      long beganNanos = world.clock().nanoTime();
      LongSupplier elapsedNanos = () -> world.clock().nanoTime() - beganNanos;
      Recipient flushing =
          new Recipient(
              SELF.id(),
              SELF.votes(),
              SELF.currentTerm(),
              SELF.followSender(),
              () -> elapsedNanos.getAsLong() < SECOND_NANOS,
              SELF.prepareForSnapshot(),
              SELF.isCommitEntryDue());
      ServerCall.Listener<InstallSnapshotRequestProto> ratis =
          new ServerCall.Listener<>() {
            @Override
            public void onMessage(InstallSnapshotRequestProto message) {
              deliveredNanos.add(elapsedNanos.getAsLong());
            }
          };
      RaftRequestAdmission gate = new RaftRequestAdmission(world);
      gate.open();
      new RecipientCheck<>(flushing, gate, new EndedCall<>(), ratis)
          .onMessage(
              InstallSnapshotRequestProto.newBuilder()
                  .setServerRequest(entriesFor("1").getServerRequest())
                  .build());
    });

    assertThat(deliveredNanos).hasSize(1).allMatch(nanos -> nanos >= SECOND_NANOS);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aSnapshotReachesRatisOnlyIfTheNodeFollowsItsSender(boolean follows) {
    Recipient recipient =
        new Recipient(
            SELF.id(),
            SELF.votes(),
            SELF.currentTerm(),
            _ -> follows,
            SELF.hasUnflushedEntries(),
            SELF.prepareForSnapshot(),
            SELF.isCommitEntryDue());
    List<String> events = new ArrayList<>();
    ServerCall.Listener<Object> ratis =
        new ServerCall.Listener<>() {
          @Override
          public void onMessage(Object message) {
            events.add("delivered");
          }

          @Override
          public void onCancel() {
            events.add("cancelled");
          }
        };
    RaftRequestAdmission gate = new RaftRequestAdmission(RealWorld.create());
    gate.open();

    new RecipientCheck<>(recipient, gate, new EndedCall<>(), ratis)
        .onMessage(
            InstallSnapshotRequestProto.newBuilder()
                .setServerRequest(entriesFor("1").getServerRequest())
                .build());

    assertThat(events).containsExactly(follows ? "delivered" : "cancelled");
  }

  @Test
  void aRequestDoesNotWaitAtAClosedGate() {
    RaftRequestAdmission gate = new RaftRequestAdmission(RealWorld.create());
    gate.setUnflushedEntries(_ -> true);
    assertThat(gate.deliverAfterOverlapsFlushed(5, 5, () -> fail("it has passed"))).isFalse();
    gate.awaitCommitEntry(() -> fail("it has read a log that may be closed"));
  }

  /** A stop that failed at it would end the node. */
  @Test
  void aCallThatHasEndedCanBeCut() {
    RaftRequestAdmission gate = new RaftRequestAdmission(RealWorld.create());
    assertThatCode(() -> request(gate, new ServerCall.Listener<>() {}).abort())
        .doesNotThrowAnyException();
  }

  private static RecipientCheck<RequestVoteRequestProto, RequestVoteReplyProto> request(
      RaftRequestAdmission gate, ServerCall.Listener<RequestVoteRequestProto> listener) {
    return new RecipientCheck<>(SELF, gate, new EndedCall<>(), listener);
  }

  /** As gRPC does, it refuses to end twice. */
  private static final class EndedCall<Q> extends ServerCall<Q, RequestVoteReplyProto> {
    @Override
    public void request(int messages) {}

    @Override
    public void sendHeaders(Metadata headers) {}

    @Override
    public void sendMessage(RequestVoteReplyProto message) {}

    @Override
    public void close(Status status, Metadata trailers) {
      throw new IllegalStateException("call already closed");
    }

    @Override
    public boolean isCancelled() {
      return false;
    }

    @Override
    @SuppressWarnings("unchecked") // Only the kind of the call is read.
    public MethodDescriptor<Q, RequestVoteReplyProto> getMethodDescriptor() {
      return (MethodDescriptor<Q, RequestVoteReplyProto>)
          (MethodDescriptor<?, ?>) RaftServerProtocolServiceGrpc.getRequestVoteMethod();
    }
  }
}
