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
 * Identifies a Raft entry that a member knows to be committed. Every later leader has it, unless a
 * voter has lost durable data.
 *
 * @param checksum the CRC-32C of its content; empty if only a snapshot has the entry. A voter that
 *     has lost its vote can repeat a term, so the term and the index alone do not identify an entry
 */
public record CommittedEntry(long term, long index, OptionalInt checksum) {
  public static CommittedEntry of(LogEntryProto entry) {
    CRC32C checksum = new CRC32C();
    checksum.update(entry.getStateMachineLogEntry().getLogData().asReadOnlyByteBuffer());
    return new CommittedEntry(
        entry.getTerm(), entry.getIndex(), OptionalInt.of((int) checksum.getValue()));
  }

  /**
   * Identifies the last entry of a snapshot by its term and index. It has no checksum, because its
   * content is no longer available.
   */
  public static CommittedEntry of(TermIndex last) {
    return new CommittedEntry(last.getTerm(), last.getIndex(), OptionalInt.empty());
  }

  /**
   * Returns the last committed entry of a running Raft group, skipping entries that only hold a
   * commit index. Falls back on the snapshot's last entry, and returns empty if there is neither.
   */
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

  /**
   * Returns whether the log ends before this entry or has a different entry at its index. Returns
   * false if that index has been purged.
   */
  public boolean isMissingFrom(RaftLog log) throws RaftLogIOException {
    if (index >= log.getNextIndex()) {
      return true;
    }
    LogEntryProto other = log.get(index);
    return other != null
        && (other.getTerm() != term || (checksum.isPresent() && !equals(of(other))));
  }
}
