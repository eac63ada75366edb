package io.barnabas.quorum.ratis;

import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcReplyProto;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.util.ProtoUtils;

/** Code of Ratis that the AOT cache needs, and that a rehearsed failover does not always reach. */
public final class RatisRehearsal {
  private RatisRehearsal() {}

  /**
   * A follower describes its last reply, even if it logs nothing, but only if the former leader's
   * stream completes before its connection closes.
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
