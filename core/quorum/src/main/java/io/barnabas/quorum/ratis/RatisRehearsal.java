package io.barnabas.quorum.ratis;

import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcReplyProto;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.util.ProtoUtils;

/**
 * Runs code of Ratis that should be in the AOT cache, but that the failover in the training run
 * does not always reach.
 */
public final class RatisRehearsal {
  private RatisRehearsal() {}

  /**
   * Formats a sample AppendEntries reply so that the classes for that are loaded. A follower does
   * this after a failover even if it logs nothing, but only if the former leader's stream completes
   * before its connection closes.
   */
  public static void describeReply() {
    RaftRpcReplyProto.Builder header =
        RaftRpcReplyProto.newBuilder()
            .setReplyId(RaftPeerId.valueOf("0").toByteString())
            .setSuccess(true);
    var _ =
        ProtoUtils.shortDebugString(
            AppendEntriesReplyProto.newBuilder().setServerReply(header).setTerm(1).build());
  }
}
