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
 * Passes another server's gRPC call to Ratis only if it is addressed to this member. Ratis alone
 * would also accept calls to the member that this node was with its former disk, and fail when
 * entries arrive for both at once. No call passes while Raft is not running, because Ratis would
 * log each as an error with a stack trace.
 *
 * <p>A vote request to an observer is blocked too. The candidate has promoted this member, which
 * has not learnt of that yet. Ratis (3.3.0) would refuse the vote, and a sole voter that lost its
 * leadership while adding a second voter would never lead again. Without a response, it is elected.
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
    gate.registerCall(this);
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
      recordLeaderActivity(message);
      if (!gate.runIfOpen(() -> forwardToRatis(message))) {
        refuse("Not running any more");
      }
    }
  }

  private void forwardToRatis(Q message) {
    Runnable request = () -> super.onMessage(withCappedCommitIndex(message));
    boolean hasPassed = true;
    switch (message) {
      case AppendEntriesRequestProto append when append.getEntriesCount() > 0 -> {
        long firstIndex = append.getEntries(0).getIndex();
        hasPassed =
            gate.deliverAfterOverlapsFlushed(
                firstIndex, firstIndex + append.getEntriesCount() - 1, request);
      }
      case InstallSnapshotRequestProto snapshot when !self.followSender().test(snapshot) ->
          refuse("Cannot enter the snapshot's term yet");
      // Snapshot requests are delivered one at a time: each rewrites the file of members without a
      // lock, and a leader repeats a slow one. They also wait for all earlier entries, because
      // Ratis discards the queued writes of its log when it installs a snapshot.
      case InstallSnapshotRequestProto snapshot ->
          hasPassed =
              gate.deliverWhen(
                  () -> !self.hasUnflushedEntries().getAsBoolean(),
                  () -> forwardSnapshot(snapshot));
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

  @SuppressWarnings("unchecked") // The prepared request has the same class as the original.
  private void forwardSnapshot(InstallSnapshotRequestProto snapshot) {
    super.onMessage((Q) self.prepareForSnapshot().apply(snapshot));
  }

  private void recordLeaderActivity(Q message) {
    if (message instanceof AppendEntriesRequestProto append) {
      gate.recordLeaderContact();
      if (append.getEntriesCount() > 0) {
        gate.entries().recordEntriesReceived();
      }
    } else if (message instanceof InstallSnapshotRequestProto) {
      gate.recordLeaderContact();
    }
  }

  private void refuse(String why) {
    if (closeCall(why)) {
      next.onCancel();
    }
  }

  /**
   * Closes the gRPC call with the given reason. Returns false if this check had already closed it.
   */
  private boolean closeCall(String why) {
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
   * Caps the commit index of an AppendEntries request that starts at the log's beginning to the
   * last entry that it carries. Ratis would treat one more entry as committed, although this node's
   * entry there may come from another leader. The node would then reject the correct entry forever.
   */
  @SuppressWarnings("unchecked") // The rebuilt message has the same class as the original.
  static <Q> Q withCappedCommitIndex(Q message) {
    if (message instanceof AppendEntriesRequestProto append
        && !append.hasPreviousLog()
        && append.getLeaderCommit() >= append.getEntriesCount()) {
      return (Q) append.toBuilder().setLeaderCommit(append.getEntriesCount() - 1L).build();
    }
    return message;
  }

  /**
   * Aborts the gRPC call so that the other server reconnects. Ratis's listener is not notified,
   * because the thread that processes the call's requests hangs.
   */
  @Override
  public void abort() {
    closeCall("Restarts");
  }

  @Override
  public void onCancel() {
    gate.unregisterCall(this);
    super.onCancel();
  }

  @Override
  public void onComplete() {
    gate.unregisterCall(this);
    super.onComplete();
  }

  /**
   * Passes the end of the request stream to Ratis. For a call with a single request this goes
   * through the gate, because gRPC only now lets Ratis process that request.
   */
  @Override
  public void onHalfClose() {
    if (refused.get()) {
      return;
    }
    if (!call.getMethodDescriptor().getType().clientSendsOneMessage()) {
      super.onHalfClose();
    } else if (!gate.runIfOpen(super::onHalfClose)) {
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
