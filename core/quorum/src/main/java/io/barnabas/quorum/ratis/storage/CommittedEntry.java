package io.barnabas.quorum.ratis.storage;

import java.util.Optional;
import java.util.OptionalInt;
import java.util.zip.CRC32C;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.server.raftlog.RaftLogIOException;

/**
 * A Raft entry that a member knows to be committed. Every later leader has it, unless a voter has
 * lost what it promised.
 *
 * @param checksum the CRC-32C of its content; empty if only a snapshot has the entry. A voter that
 *     has forgotten its vote can repeat a term, so the term and the index do not identify an entry
 */
public record CommittedEntry(long term, long index, OptionalInt checksum) {
  public static CommittedEntry of(LogEntryProto entry) {
    CRC32C checksum = new CRC32C();
    checksum.update(entry.getStateMachineLogEntry().getLogData().asReadOnlyByteBuffer());
    return new CommittedEntry(
        entry.getTerm(), entry.getIndex(), OptionalInt.of((int) checksum.getValue()));
  }

  /** The last entry of a snapshot. */
  public static CommittedEntry of(TermIndex last) {
    return new CommittedEntry(last.getTerm(), last.getIndex(), OptionalInt.empty());
  }

  /** The last one of a running group, leaving out the entries that only hold a commit index. */
  public static Optional<CommittedEntry> lastIn(RaftServer.Division division)
      throws RaftLogIOException {
    RaftLog log = division.getRaftLog();
    for (long index = log.getLastCommittedIndex(); index >= 0; index--) {
      LogEntryProto entry = log.get(index);
      if (entry == null) {
        break;
      }
      if (!entry.hasMetadataEntry()) {
        return Optional.of(of(entry));
      }
    }
    return Optional.ofNullable(division.getStateMachine().getLatestSnapshot())
        .map(snapshot -> of(snapshot.getTermIndex()));
  }

  /** Whether a log ends before this entry, or has another in its place. False if that is purged. */
  public boolean isMissingFrom(RaftLog log) throws RaftLogIOException {
    if (index >= log.getNextIndex()) {
      return true;
    }
    LogEntryProto other = log.get(index);
    return other != null
        && (other.getTerm() != term || (checksum.isPresent() && !equals(of(other))));
  }
}
