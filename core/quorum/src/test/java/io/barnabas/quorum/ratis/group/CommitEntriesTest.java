package io.barnabas.quorum.ratis.group;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftGroupMemberId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.server.raftlog.memory.MemoryRaftLog;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CommitEntriesTest {
  /** A number is a commit entry with that commit index, and e any other entry. */
  @ParameterizedTest
  @CsvSource({
    "e, false",
    "ee, true",
    "ee1, false",
    "ee1e, true",
    "eee1, true",
    "eee2, false",
    "eee12, false",
    "eeee12, true"
  })
  void oneIsDueUntilTheLastOtherEntryIsCovered(String entries, boolean isDue) throws IOException {
    var member = RaftGroupMemberId.valueOf(RaftPeerId.valueOf("1"), RaftGroupId.emptyGroupId());
    try (RaftLog log =
        new MemoryRaftLog(member, () -> RaftLog.INVALID_LOG_INDEX, new RaftProperties())) {
      log.open(RaftLog.INVALID_LOG_INDEX, _ -> {});
      for (int index = 0; index < entries.length(); index++) {
        var entry = LogEntryProto.newBuilder().setTerm(1).setIndex(index);
        if (entries.charAt(index) != 'e') {
          entry.getMetadataEntryBuilder().setCommitIndex(entries.charAt(index) - '0');
        }
        log.appendEntry(entry.build()).join();
      }

      assertThat(CommitEntries.isCommitEntryDue(log)).isEqualTo(isDue);
    }
  }
}
