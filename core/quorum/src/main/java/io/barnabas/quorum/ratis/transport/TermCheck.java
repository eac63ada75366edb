package io.barnabas.quorum.ratis.transport;

import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.thirdparty.io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import org.apache.ratis.thirdparty.io.grpc.ForwardingServerCallListener;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.ServerCallHandler;

/**
 * Keeps a follower from confirming entries to a leader whose term it has left. Ratis (3.3.0) checks
 * the term only before it queues the entries, and a vote ignores queued entries (RATIS-2644). The
 * old leader could therefore commit an entry that the newly elected leader lacks.
 */
public final class TermCheck<Q, A> extends SimpleForwardingServerCall<Q, A> {
  private final LongSupplier currentTerm;

  /**
   * The lowest term of this call's requests. A leader opens new calls for each term, so they all
   * have the same one. The term in Ratis's response is of no use: it predates the request.
   */
  private final AtomicLong leaderTerm = new AtomicLong(Long.MAX_VALUE);

  private TermCheck(ServerCall<Q, A> call, LongSupplier currentTerm) {
    super(call);
    this.currentTerm = currentTerm;
  }

  /** Passes a call to Ratis so that its responses are checked, and returns the call's listener. */
  public static <Q, A> ServerCall.Listener<Q> startCall(
      Recipient self, ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> ratis) {
    TermCheck<Q, A> checked = new TermCheck<>(call, self.currentTerm());
    return new ForwardingServerCallListener.SimpleForwardingServerCallListener<>(
        ratis.startCall(checked, headers)) {
      @Override
      public void onMessage(Q message) {
        if (message instanceof AppendEntriesRequestProto append) {
          checked.leaderTerm.accumulateAndGet(append.getLeaderTerm(), Math::min);
        }
        super.onMessage(message);
      }
    };
  }

  @Override
  @SuppressWarnings("unchecked") // The checked response has the same class as the original.
  public void sendMessage(A message) {
    super.sendMessage(
        message instanceof AppendEntriesReplyProto response
                && response.getResult() == AppendResult.SUCCESS
            ? (A) refusedIfOutdated(response)
            : message);
  }

  /**
   * The entries are in the log by now. So if the term is still the leader's, every later vote takes
   * them into account.
   */
  private AppendEntriesReplyProto refusedIfOutdated(AppendEntriesReplyProto success) {
    long term = currentTerm.getAsLong();
    return term == leaderTerm.get()
        ? success
        : success.toBuilder()
            .setServerReply(success.getServerReply().toBuilder().setSuccess(false))
            .setResult(AppendResult.NOT_LEADER)
            .setTerm(term)
            .setMatchIndex(RaftLog.INVALID_LOG_INDEX)
            .build();
  }
}
