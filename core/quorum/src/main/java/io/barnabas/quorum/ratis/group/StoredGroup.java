package io.barnabas.quorum.ratis.group;

import io.barnabas.quorum.CommitListener;
import io.barnabas.quorum.QuorumLogger;
import io.barnabas.quorum.QuorumMember;
import io.barnabas.quorum.StoredEntries;
import io.barnabas.quorum.ratis.config.RatisSettings;
import io.barnabas.quorum.ratis.config.RatisTuning;
import io.barnabas.quorum.ratis.storage.ClusterFile;
import io.barnabas.quorum.ratis.storage.CommittedEntry;
import io.barnabas.quorum.ratis.storage.LogEnd;
import io.barnabas.quorum.ratis.storage.SnapshotFiles;
import io.barnabas.quorum.ratis.storage.VoteFile;
import io.barnabas.quorum.ratis.transport.PeerNames;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerProto;
import org.apache.ratis.server.RaftServerConfigKeys.Log.CorruptionPolicy;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.segmented.LogSegment;
import org.apache.ratis.server.raftlog.segmented.LogSegmentPath;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.com.google.protobuf.InvalidProtocolBufferException;
import org.apache.ratis.util.ProtoUtils;
import org.apache.ratis.util.SizeInBytes;

/**
 * Reads the Raft log and snapshots of a group that is not running. A replay includes entries that
 * this node never saw committed, because a majority may have acknowledged them, and a leader
 * elected by all voters would keep them.
 */
public final class StoredGroup implements StoredEntries {
  private static final String MEMBERS = "raft-meta.conf";

  /** The group's snapshot files, the newest first. */
  private final List<Path> snapshots;

  private final Optional<Path> snapshot;
  private final List<LogSegmentPath> segments;
  private final SizeInBytes maxEntry;
  private LogEnd logEnd = LogEnd.NONE;
  private Optional<CommittedEntry> lastCommittedEntry = Optional.empty();
  private List<QuorumMember> voters;
  private boolean hasMembers;

  /**
   * The index of the first entry in the log's segments, even if the snapshot includes that entry
   * too.
   */
  private long logStartIndex = Long.MAX_VALUE;

  /** Whether the segments have the snapshot's last entry, with the same term. */
  private boolean logMatchesSnapshot;

  /**
   * The configuration entry from Ratis's file of members, {@code raft-meta.conf}, which has no
   * checksum.
   */
  private LogEntryProto membersFileEntry = LogEntryProto.getDefaultInstance();

  private boolean isMembersFileWrong;

  /**
   * The error for a gap or repetition in the log's segments that loses no entry, if one was found.
   * Ratis would reject such a log, or hang.
   */
  private Optional<IOException> segmentOrderError = Optional.empty();

  /**
   * The open log segment, if it ends before the snapshot does. Ratis would continue to append to it
   * and leave a gap.
   */
  private Optional<Path> overtaken = Optional.empty();

  private StoredGroup(
      List<Path> snapshots,
      List<LogSegmentPath> segments,
      SizeInBytes maxEntry,
      List<QuorumMember> voters) {
    this.snapshots = snapshots;
    snapshot = snapshots.stream().findFirst();
    this.segments = segments;
    this.maxEntry = maxEntry;
    this.voters = voters;
  }

  /**
   * Reads the log's end and the voters.
   *
   * @throws IOException if it cannot be read; the message is for the operator
   */
  public static StoredGroup read(ClusterFile cluster, Path directory, RatisTuning tuning)
      throws IOException {
    cluster.restoreSnapshotDirectory(directory);
    Path group = cluster.raftDirectory(directory);
    List<LogSegmentPath> segments =
        list(group.resolve("current"))
            .filter(path -> path.getFileName().toString().startsWith("log_"))
            .map(LogSegmentPath::matchLogSegment)
            .filter(Objects::nonNull)
            .sorted(Comparator.comparing(LogSegmentPath::getStartEnd))
            .toList();
    StoredGroup stored =
        new StoredGroup(
            SnapshotFiles.listNewestFirst(group.resolve("sm")),
            segments,
            SizeInBytes.valueOf(RatisSettings.entryBytes(tuning)),
            cluster.voters());
    if (cluster.restored() && stored.snapshot.isPresent()) {
      // Reading verifies the snapshot, so that a corrupt restored copy cannot be chosen as the
      // newest.
      var _ = SnapshotFiles.read(stored.snapshot.get());
    }
    stored.scanLogAndMembers(group.resolve("current").resolve(MEMBERS));
    return stored;
  }

  private static Stream<Path> list(Path directory) throws IOException {
    if (!Files.isDirectory(directory)) {
      return Stream.empty();
    }
    try (Stream<Path> all = Files.list(directory)) {
      return all.toList().stream();
    }
  }

  private void scanLogAndMembers(Path configuration) throws IOException {
    if (Files.exists(configuration)) {
      try (InputStream in = new BufferedInputStream(Files.newInputStream(configuration))) {
        membersFileEntry = LogEntryProto.parseFrom(in);
        updateVotersFrom(membersFileEntry);
      } catch (InvalidProtocolBufferException
          | IllegalArgumentException
          | IndexOutOfBoundsException e) {
        throw corrupt(configuration, e);
      }
    }
    snapshot.ifPresent(file -> logEnd = LogEnd.of(SnapshotFiles.lastEntryOf(file)));
    lastCommittedEntry = snapshot.map(SnapshotFiles::lastEntryOf).map(CommittedEntry::of);
    Deque<CommittedEntry> undecided = new ArrayDeque<>();
    forEachEntryAfterSnapshot(entry -> {
      logEnd = LogEnd.of(TermIndex.valueOf(entry));
      if (entry.hasMetadataEntry()) {
        long commitIndex = entry.getMetadataEntry().getCommitIndex();
        while (!undecided.isEmpty() && undecided.getFirst().index() <= commitIndex) {
          lastCommittedEntry = Optional.of(undecided.removeFirst());
        }
      } else {
        undecided.add(CommittedEntry.of(entry));
      }
      updateVotersFrom(entry);
    });
  }

  private void updateVotersFrom(LogEntryProto entry) {
    if (entry.hasConfigurationEntry()) {
      hasMembers = true;
      voters =
          PeerNames.members(ProtoUtils.toRaftPeers(entry.getConfigurationEntry().getPeersList()));
    }
  }

  /**
   * Passes each log entry after the snapshot to the consumer, and records inconsistencies between
   * the files. Throws if an entry is missing, because the resulting state would be wrong.
   */
  private void forEachEntryAfterSnapshot(Consumer<LogEntryProto> reader) throws IOException {
    Optional<TermIndex> snapshotEnd = snapshot.map(SnapshotFiles::lastEntryOf);
    long[] next = {snapshotEnd.map(TermIndex::getIndex).orElse(-1L) + 1};
    long[] last = {-1};
    for (LogSegmentPath segment : segments) {
      read(
          segment,
          entry -> {
            if (entry.getIndex() > next[0]) {
              throw new UncheckedIOException(gapOrOverlapError(segment, next[0], entry.getIndex()));
            }
            if (last[0] >= 0 && entry.getIndex() != last[0] + 1) {
              segmentOrderError =
                  Optional.of(gapOrOverlapError(segment, last[0] + 1, entry.getIndex()));
            }
            last[0] = entry.getIndex();
            logStartIndex = Math.min(logStartIndex, entry.getIndex());
            logMatchesSnapshot |= snapshotEnd.equals(Optional.of(TermIndex.valueOf(entry)));
            isMembersFileWrong |=
                membersFileEntry.hasConfigurationEntry()
                    && entry.hasConfigurationEntry()
                    && entry.getIndex() == membersFileEntry.getIndex()
                    && !voterIds(entry).equals(voterIds(membersFileEntry));
            if (entry.getIndex() == next[0]) {
              next[0]++;
              reader.accept(entry);
            }
          });
    }
    if (last[0] >= 0
        && last[0] + 1 < next[0]
        && isOpen(segments.getLast())
        && startIndex(segments.getLast()) <= last[0]) {
      overtaken = Optional.of(segments.getLast().getPath());
    }
  }

  private static boolean isOpen(LogSegmentPath segment) {
    return String.valueOf(segment.getPath().getFileName()).startsWith("log_inprogress_");
  }

  /** Returns the index of a segment's first entry, which is the first number in its file name. */
  private static long startIndex(LogSegmentPath segment) {
    String name = String.valueOf(segment.getPath().getFileName());
    return Long.parseLong(name.replaceFirst("^[^0-9]+([0-9]+).*", "$1"));
  }

  private static Set<ByteString> voterIds(LogEntryProto entry) {
    return entry.getConfigurationEntry().getPeersList().stream()
        .map(RaftPeerProto::getId)
        .collect(Collectors.toSet());
  }

  private void read(LogSegmentPath segment, Consumer<LogEntryProto> reader) throws IOException {
    if (segment.getPath().toFile().length() == 0) {
      return;
    }
    try {
      LogSegment.readSegmentFile(
          segment.getPath().toFile(),
          segment.getStartEnd(),
          maxEntry,
          CorruptionPolicy.EXCEPTION,
          null,
          reader);
    } catch (UncheckedIOException e) {
      throw e.getCause();
    } catch (FileSystemException e) {
      throw e;
    } catch (IOException | IllegalStateException e) {
      throw corrupt(segment.getPath(), e);
    }
  }

  private static IOException corrupt(Path file, Exception cause) {
    return new IOException("%s is corrupt (%s)".formatted(file, cause.getMessage()), cause);
  }

  /**
   * Throws if the node must not take part in the quorum with these files although their entries are
   * readable: the vote or members file is lost or wrong, or the segments have a gap or overlap.
   *
   * @param group the folder of these files
   */
  public void checkUsable(Path group) throws IOException {
    Path vote = group.resolve("current").resolve(VoteFile.NAME);
    String text = Files.exists(vote) ? Files.readString(vote, StandardCharsets.ISO_8859_1) : "";
    VoteFile.check(vote, text, logEnd.term());
    if (lacksMembers()) {
      // The node would count majorities among the wrong voters.
      throw new IOException(group.resolve("current").resolve(MEMBERS) + " is missing or corrupt");
    }
    if (segmentOrderError.isPresent()) {
      throw segmentOrderError.get();
    }
  }

  /**
   * Returns whether Ratis's file of members contradicts the log, or is missing while the log has no
   * configuration entry either.
   */
  public boolean lacksMembers() {
    boolean hasEntries =
        snapshot
            .filter(file -> SnapshotFiles.lastEntryOf(file).getIndex() < logEnd.index())
            .isPresent();
    return isMembersFileWrong || (hasEntries && !hasMembers);
  }

  /**
   * Sets aside the segments that do not fit into the log, if the snapshot and the later segments
   * have all their entries. Restoring a copy over an earlier copy leaves such files behind, because
   * Ratis renames a segment when it closes it, and deletes old ones.
   *
   * @param directory the quorum's directory
   * @return whether there were any; then the group must be read again
   */
  public boolean setStaleSegmentsAside(Path directory) throws IOException {
    List<Path> stale = staleSegments();
    if (!stale.isEmpty() && snapshot.isPresent()) {
      // Reading verifies the snapshot, which must be intact to replace the segments' entries.
      var _ = SnapshotFiles.read(snapshot.get());
    }
    for (Path file : stale) {
      ClusterFile.setAside(file, directory);
      QuorumLogger.LOG.warn(
          "{} is left over from an earlier copy of this directory, and is set aside in {}. You can"
              + " delete it: newer files have all its entries",
          file.getFileName(),
          directory.resolve(ClusterFile.SET_ASIDE));
    }
    return !stale.isEmpty();
  }

  /**
   * Returns the segments that do not fit into the log and whose entries all exist in other files.
   * Returns none if any misfitting segment has an entry that no other file has.
   */
  private List<Path> staleSegments() throws IOException {
    if (segmentOrderError.isEmpty()
        && segments.reversed().stream().skip(1).noneMatch(StoredGroup::isOpen)) {
      return List.of();
    }
    long snapshotIndex =
        snapshot.map(file -> SnapshotFiles.lastEntryOf(file).getIndex()).orElse(-1L);
    List<Path> stale = new ArrayList<>();
    Set<TermIndex> kept = new HashSet<>();
    long keptStartIndex = Long.MAX_VALUE;
    for (LogSegmentPath segment : segments.reversed()) {
      List<TermIndex> entries = new ArrayList<>();
      read(segment, entry -> entries.add(TermIndex.valueOf(entry)));
      if (segment.equals(segments.getLast())
          || (!isOpen(segment) && startIndex(segment) + entries.size() == keptStartIndex)) {
        kept.addAll(entries);
        keptStartIndex = startIndex(segment);
      } else if (entries.stream()
          .allMatch(entry -> entry.getIndex() <= snapshotIndex || kept.contains(entry))) {
        stale.add(segment.getPath());
      } else {
        return List.of();
      }
    }
    return List.copyOf(stale);
  }

  /**
   * Sets the newest snapshot aside if it has no matching checksum file, and an intact older
   * snapshot and the log have all its entries. Call this after {@link #checkUsable}, which rejects
   * a log with a gap.
   *
   * @return whether it did; then the group must be read and checked again
   */
  public boolean setDoubtfulSnapshotAside() throws IOException {
    if (snapshots.size() < 2 || SnapshotFiles.hasMatchingMd5(snapshots.getFirst())) {
      return false;
    }
    boolean isNeedless =
        logStartIndex <= SnapshotFiles.lastEntryOf(snapshots.get(1)).getIndex() + 1
            && logMatchesSnapshot
            && SnapshotFiles.hasMatchingMd5(snapshots.get(1));
    if (isNeedless) {
      Path doubtful = snapshots.getFirst();
      Path aside = doubtful.resolveSibling(doubtful.getFileName() + ".doubtful");
      Files.move(doubtful, aside, StandardCopyOption.ATOMIC_MOVE);
      SnapshotFiles.fsyncDirectory(aside.resolveSibling(""));
      QuorumLogger.LOG.warn(
          "A snapshot without a matching checksum file is set aside as {}. You can delete it: the"
              + " snapshot before it and the log have all its entries",
          aside);
    }
    return isNeedless;
  }

  /**
   * Deletes the open log segment if it ends before the snapshot does. A node that crashes while
   * installing its leader's snapshot leaves such a segment. Ratis purges the closed segments
   * itself.
   */
  public void purgeOvertakenSegment() throws IOException {
    if (overtaken.isPresent()) {
      // Reading verifies the snapshot, which must be intact to replace the segment's entries.
      var _ = SnapshotFiles.read(snapshot.orElseThrow());
      Files.delete(overtaken.get());
    }
  }

  private IOException gapOrOverlapError(LogSegmentPath segment, long expected, long found) {
    int place = segments.indexOf(segment);
    return new IOException(
        "Entry %s is %s %s%s"
            .formatted(
                Math.min(expected, found),
                found > expected ? "missing before" : "repeated in",
                segment.getPath(),
                place == 0 ? "" : ", which follows " + segments.get(place - 1).getPath()));
  }

  /** Returns the term and index of the last Raft entry in the stored log or snapshot. */
  public LogEnd logEnd() {
    return logEnd;
  }

  /** The last entry that these files show to be committed. */
  public Optional<CommittedEntry> lastCommittedEntry() {
    return lastCommittedEntry;
  }

  /** Returns the voters according to the last configuration entry in the stored files. */
  public List<QuorumMember> voters() {
    return voters;
  }

  @Override
  public void replay(CommitListener listener) throws IOException {
    long[] index = new long[1];
    if (snapshot.isPresent()) {
      SnapshotFiles.Content content = SnapshotFiles.read(snapshot.get());
      index[0] = content.index();
      listener.loadSnapshot(content.index(), content.state());
    }
    forEachEntryAfterSnapshot(entry -> {
      if (entry.hasStateMachineLogEntry()) {
        ByteString data = entry.getStateMachineLogEntry().getLogData();
        if (QuorumStateMachine.expectedIndex(data) == index[0]) {
          index[0]++;
          listener.committed(index[0], QuorumStateMachine.entry(data));
        }
      }
    });
  }
}
