package io.barnabas.quorum.ratis.storage;

import io.barnabas.world.Clock;
import java.io.IOException;
import java.io.StringReader;
import java.lang.reflect.Field;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Properties;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.server.raftlog.segmented.SegmentedRaftLog;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.server.storage.RaftStorageDirectory;
import org.apache.ratis.server.storage.RaftStorageMetadata;
import org.apache.ratis.server.storage.RaftStorageMetadataFile;

/**
 * Stores a node's Raft term and vote in Ratis's format, replacing Ratis's own implementation. Ratis
 * (3.3.0) renames the new file over the old one even if it could not write it, so a new term on a
 * full disk would leave an empty file with which the node never starts again. Ratis also does not
 * fsync the new name, so a power failure could undo a vote. Thread-safe.
 */
public final class VoteFile implements RaftStorageMetadataFile {
  /** The file's name in the folder {@code current} of a group. */
  public static final String NAME = "raft-meta";

  private final Path file;
  private final Clock clock;
  private final LongConsumer tookNanos;
  private final Consumer<IOException> failed;
  private final ReentrantLock lock = new ReentrantLock();

  /** The term and vote that are durably stored. Written under the lock. */
  private volatile RaftStorageMetadata stored;

  private VoteFile(
      Path file,
      RaftStorageMetadata stored,
      Clock clock,
      LongConsumer tookNanos,
      Consumer<IOException> failed) {
    this.clock = clock;
    this.tookNanos = tookNanos;
    this.failed = failed;
    this.file = file;
    this.stored = stored;
  }

  /**
   * Makes a newly started Raft group store its term and vote through this class.
   *
   * @param tookNanos receives the duration of each write
   */
  public static void install(RaftServer.Division division, Clock clock, LongConsumer tookNanos)
      throws IOException {
    RaftStorage storage = division.getRaftStorage();
    Path file = storage.getStorageDir().getCurrentDir().toPath().resolve(NAME);
    // Ratis holds this monitor while it changes the term or the vote.
    synchronized (division) {
      VoteFile votes =
          new VoteFile(
              file,
              storage.getMetadataFile().getMetadata(),
              clock,
              tookNanos,
              cause ->
                  division
                      .getStateMachine()
                      .event()
                      .notifyLogFailed(cause, LogEntryProto.getDefaultInstance()));
      try {
        Field field = SegmentedRaftLog.class.getDeclaredField("storage");
        field.setAccessible(true);
        field.set(division.getRaftLog(), new Storage(storage, votes));
      } catch (ReflectiveOperationException e) {
        throw new LinkageError("This version of Ratis has another log than 3.3.0", e);
      }
    }
    SnapshotFiles.fsyncDirectory(storage.getStorageDir().getCurrentDir().toPath());
  }

  @Override
  public RaftStorageMetadata getMetadata() {
    return stored;
  }

  @Override
  public void persist(RaftStorageMetadata newer) throws IOException {
    lock.lock();
    try {
      if (!newer.equals(stored)) {
        long beganNanos = clock.nanoTime();
        write(file, newer);
        tookNanos.accept(clock.nanoTime() - beganNanos);
        stored = newer;
      }
    } catch (IOException e) {
      // Ratis already has the new term in memory and would continue in it without retrying, so the
      // failure is reported to the state machine.
      failed.accept(e);
      throw e;
    } finally {
      lock.unlock();
    }
  }

  /**
   * Throws if the file with the term and vote is missing, corrupt, or older than the Raft log.
   *
   * @param text the file's content; empty if it is missing
   * @param logTerm the term of the log's last entry; the stored term must not be lower
   */
  public static void check(Path file, String text, long logTerm) throws IOException {
    Properties properties = new Properties();
    properties.load(new StringReader(text));
    String term = properties.getProperty("term", "");
    if (!term.matches("[0-9]{1,18}") || !properties.containsKey("votedFor")) {
      throw new IOException(file + " is missing or corrupt");
    }
    if (Long.parseLong(term) < logTerm) {
      throw new IOException(
          "%s has the term %s, but the log has entries of term %s".formatted(file, term, logTerm));
    }
  }

  /** Replaces the file durably. After a failure it has the old content or the new one. */
  public static void write(Path file, RaftStorageMetadata vote) throws IOException {
    String text = "term=" + vote.getTerm() + "\nvotedFor=" + vote.getVotedFor() + "\n";
    SnapshotFiles.replace(file, text.getBytes(StandardCharsets.UTF_8));
  }

  /**
   * Wraps Ratis's storage so that the term and vote go through a {@link VoteFile}, and delegates
   * everything else.
   */
  private record Storage(RaftStorage own, VoteFile votes) implements RaftStorage {
    @Override
    public RaftStorageMetadataFile getMetadataFile() {
      return votes;
    }

    @Override
    public void initialize() throws IOException {
      own.initialize();
    }

    @Override
    public RaftStorageDirectory getStorageDir() {
      return own.getStorageDir();
    }

    @Override
    public RaftServerConfigKeys.Log.CorruptionPolicy getLogCorruptionPolicy() {
      return own.getLogCorruptionPolicy();
    }

    @Override
    public void close() throws IOException {
      own.close();
    }
  }
}
