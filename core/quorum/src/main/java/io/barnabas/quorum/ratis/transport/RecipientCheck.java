package io.barnabas.quorum.ratis.transport;

import io.barnabas.quorum.QuorumLogger;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.ReadIndexRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.thirdparty.io.grpc.ForwardingServerCallListener;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.jspecify.annotations.Nullable;

/**
 * Passes a server's call on to Ratis only if it is addressed to this member. Ratis alone would also
 * accept calls to the member that the node was with its former disk, and fail when entries come to
 * both at the same time. No call passes while Raft does not run here, as Ratis would log each one
 * as an error with a stack trace.
 *
 * <p>Nor does a request for a vote come through to a member without one. The node that asks has
 * made it a voter, and this one has not heard of it yet. Ratis would refuse the vote (3.3.0), and
 * an only voter whose leadership ended while it got company would never lead again. Without a
 * response it leads.
 */
public final class RecipientCheck<Q, A> extends ForwardingServerCallListener<Q>
    implements RaftRequestAdmission.Call {
  private final Recipient self;
  private final RaftRequestAdmission gate;
  private final ServerCall<Q, A> call;
  private final ServerCall.Listener<Q> next;
  private final AtomicBoolean refused = new AtomicBoolean();

  public RecipientCheck(
      Recipient self,
      RaftRequestAdmission gate,
      ServerCall<Q, A> call,
      ServerCall.Listener<Q> next) {
    this.self = self;
    this.gate = gate;
    this.call = call;
    this.next = next;
    gate.began(this);
  }

  @Override
  protected ServerCall.Listener<Q> delegate() {
    return next;
  }

  @Override
  public void onMessage(Q message) {
    RaftRpcRequestProto request = request(message);
    if (request != null && !RaftPeerId.valueOf(request.getReplyId()).equals(self.id())) {
      refuse("That member is here no longer");
    } else if (message instanceof RequestVoteRequestProto && !self.votes().getAsBoolean()) {
      refuse("No voter yet");
    } else {
      tellGate(message);
      if (!gate.pass(() -> passOn(message))) {
        refuse("Not running any more");
      }
    }
  }

  private void passOn(Q message) {
    Runnable request =
        () -> super.onMessage(withoutStaleMembers(committingOnlyWhatMatches(message)));
    boolean hasPassed = true;
    switch (message) {
      case AppendEntriesRequestProto append when append.getEntriesCount() > 0 -> {
        long firstIndex = append.getEntries(0).getIndex();
        hasPassed = gate.deliver(firstIndex, firstIndex + append.getEntriesCount() - 1, request);
      }
      // Each rewrites the membership file without a lock, and a leader repeats a slow one.
      case InstallSnapshotRequestProto _ -> hasPassed = gate.deliver(0, -1, request);
      case StartLeaderElectionRequestProto _ -> {
        gate.awaitCommitEntry(self.isCommitEntryDue());
        request.run();
      }
      default -> request.run();
    }
    if (!hasPassed) {
      refuse("Not running any more");
    }
  }

  /**
   * A leader repeats a slow snapshot, so one may arrive after later entries. Ratis would go back to
   * the members that it names, and write their file while it applies those entries.
   */
  @SuppressWarnings("unchecked") // It is of the same class as before.
  private Q withoutStaleMembers(Q message) {
    if (message instanceof InstallSnapshotRequestProto snapshot
        && self.isPast().test(snapshot.getSnapshotChunk().getTermIndex().getIndex())) {
      return (Q) snapshot.toBuilder().clearLastRaftConfigurationLogEntryProto().build();
    }
    return message;
  }

  private void tellGate(Q message) {
    if (message instanceof AppendEntriesRequestProto append) {
      gate.led();
      if (append.getEntriesCount() > 0) {
        gate.entries().offer();
      }
    } else if (message instanceof InstallSnapshotRequestProto) {
      gate.led();
    }
  }

  private void refuse(String why) {
    if (end(why)) {
      next.onCancel();
    }
  }

  /** Whether the call had not been ended here before. */
  private boolean end(String why) {
    if (refused.getAndSet(true)) {
      return false;
    }
    try {
      call.close(Status.UNAVAILABLE.withDescription(why), new Metadata());
    } catch (IllegalStateException e) {
      QuorumLogger.LOG.debug("Ratis has ended the call already", e);
    }
    return true;
  }

  /**
   * A request that begins with the very first entry proves no more than the entries that it brings.
   * Ratis would take one more for committed, which may be another leader's here: this node would
   * refuse for ever what the others have in that place.
   */
  @SuppressWarnings("unchecked") // It is of the same class as before.
  static <Q> Q committingOnlyWhatMatches(Q message) {
    if (message instanceof AppendEntriesRequestProto append
        && !append.hasPreviousLog()
        && append.getLeaderCommit() >= append.getEntriesCount()) {
      return (Q) append.toBuilder().setLeaderCommit(append.getEntriesCount() - 1L).build();
    }
    return message;
  }

  /** The thread that takes the call's requests hangs, so the listener is not told. */
  @Override
  public void cut() {
    end("Restarts");
  }

  @Override
  public void onCancel() {
    gate.ended(this);
    super.onCancel();
  }

  @Override
  public void onComplete() {
    gate.ended(this);
    super.onComplete();
  }

  /** Only now gRPC has Ratis take the request of a call that brings a single one. */
  @Override
  public void onHalfClose() {
    if (refused.get()) {
      return;
    }
    if (!call.getMethodDescriptor().getType().clientSendsOneMessage()) {
      super.onHalfClose();
    } else if (!gate.pass(super::onHalfClose)) {
      refuse("Not running any more");
    }
  }

  private static @Nullable RaftRpcRequestProto request(Object message) {
    return switch (message) {
      case AppendEntriesRequestProto append -> append.getServerRequest();
      case RequestVoteRequestProto vote -> vote.getServerRequest();
      case InstallSnapshotRequestProto snapshot -> snapshot.getServerRequest();
      case StartLeaderElectionRequestProto election -> election.getServerRequest();
      case ReadIndexRequestProto read -> read.getServerRequest();
      default -> null;
    };
  }
}
