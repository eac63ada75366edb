package io.barnabas.quorum.ratis.storage;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import java.util.zip.CRC32C;
import org.apache.ratis.io.MD5Hash;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.storage.FileInfo;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.statemachine.impl.SimpleStateMachineStorage;
import org.apache.ratis.statemachine.impl.SingleFileSnapshotInfo;
import org.apache.ratis.thirdparty.com.google.protobuf.InvalidProtocolBufferException;
import org.apache.ratis.util.MD5FileUtil;
import org.jspecify.annotations.Nullable;

/**
 * Stores the snapshots of the Raft quorum. A file holds a format number, the quorum's own entry
 * index, a CRC-32C of the state, and the state. Ratis names the files by its own term and index,
 * and sends each with an MD5 sum that is kept in a file beside it.
 */
public final class SnapshotFiles extends SimpleStateMachineStorage {
  private static final int FORMAT = 1;
  private static final int HEADER_BYTES = Integer.BYTES + Long.BYTES + Long.BYTES;

  /** What a snapshot holds: the index of the last entry in it, and all state. */
  public static final class Content {
    private final long index;
    private final byte[] state;

    public Content(long index, byte[] state) {
      this.index = index;
      this.state = state;
    }

    public long index() {
      return index;
    }

    public byte[] state() {
      return state;
    }
  }

  private @Nullable RaftStorage raftStorage;

  @Override
  public void init(RaftStorage storage) throws IOException {
    raftStorage = storage;
    deleteMismatchedMd5Files(storage.getStorageDir().getStateMachineDir().toPath());
    super.init(storage);
    // Ratis (3.3.0) prefers an older snapshot that has an MD5 file, even if the entries after it
    // are purged. So select the newest explicitly.
    listNewestFirst(storage.getStorageDir().getStateMachineDir().toPath()).stream()
        .findFirst()
        .map(file -> new SingleFileSnapshotInfo(new FileInfo(file, null), lastEntryOf(file)))
        .ifPresent(this::updateLatestSnapshot);
  }

  /**
   * Lists the snapshot files in a directory, the newest first, whether or not they have an MD5
   * file.
   */
  public static List<Path> listNewestFirst(Path directory) throws IOException {
    if (!Files.isDirectory(directory)) {
      return List.of();
    }
    try (Stream<Path> files = Files.list(directory)) {
      return files
          .filter(file -> SNAPSHOT_REGEX.matcher(String.valueOf(file.getFileName())).matches())
          .sorted(Comparator.comparing(SnapshotFiles::lastEntryOf).reversed())
          .toList();
    }
  }

  /**
   * Returns whether the snapshot has an MD5 file that matches it. If not, that file was never
   * written, or one of the two is corrupt.
   */
  public static boolean hasMatchingMd5(Path snapshot) throws IOException {
    Path sum = MD5FileUtil.getDigestFileForFile(snapshot.toFile()).toPath();
    return Files.exists(sum) && matchesItsSnapshot(sum);
  }

  /** Returns the Raft term and index of a snapshot's last entry, parsed from its file name. */
  public static TermIndex lastEntryOf(Path snapshot) {
    return getTermIndexFromSnapshotFile(snapshot.toFile());
  }

  /**
   * Deletes the MD5 files that do not match their snapshots, such as those left empty by a full
   * disk. With an unreadable MD5 file Ratis finds no snapshot at all, and with a wrong one no
   * member accepts the snapshot. Ratis can send a snapshot that has none.
   */
  private static void deleteMismatchedMd5Files(Path directory) throws IOException {
    if (Files.isDirectory(directory)) {
      try (DirectoryStream<Path> sums = Files.newDirectoryStream(directory, "*.md5")) {
        for (Path sum : sums) {
          if (!matchesItsSnapshot(sum)) {
            Files.delete(sum);
          }
        }
      }
    }
  }

  private static boolean matchesItsSnapshot(Path sum) throws IOException {
    String name = String.valueOf(sum.getFileName()).replace(".md5", "");
    Path snapshot = sum.resolveSibling(name);
    return Files.exists(snapshot)
        && Files.readString(sum, StandardCharsets.ISO_8859_1)
            .equals(MD5FileUtil.computeMd5ForFile(snapshot.toFile()) + " *" + name + "\n");
  }

  /**
   * Ensures that Ratis's file of members is durable and has this configuration entry or a later
   * one. A snapshot lets the log drop the entry, and Ratis merely logs a failure to write that
   * file. The node would then restart with the cluster's initial voters.
   */
  public void persistMembersFile(LogEntryProto configuration) throws IOException {
    Path file = storage().getStorageDir().getCurrentDir().toPath().resolve("raft-meta.conf");
    byte[] stored = Files.exists(file) ? Files.readAllBytes(file) : new byte[0];
    if (hasConfigurationAtOrAfter(stored, configuration.getIndex())) {
      fsyncDirectory(file.resolveSibling(""));
    } else {
      replace(file, configuration.toByteArray());
    }
  }

  private static boolean hasConfigurationAtOrAfter(byte[] stored, long index) {
    try {
      LogEntryProto entry = LogEntryProto.parseFrom(stored);
      return entry.hasConfigurationEntry() && entry.getIndex() >= index;
    } catch (InvalidProtocolBufferException e) {
      // The file is truncated, as after a full disk.
      return false;
    }
  }

  /** Replaces a small file durably. After a failure it has the old content or the new one. */
  static void replace(Path file, byte[] content) throws IOException {
    Path next = file.resolveSibling(file.getFileName() + ".tmp");
    writeFsynced(next, ByteBuffer.wrap(content));
    Files.move(next, file, StandardCopyOption.ATOMIC_MOVE);
    fsyncDirectory(file.resolveSibling(""));
  }

  private RaftStorage storage() {
    if (raftStorage == null) {
      throw new IllegalStateException("Not initialised");
    }
    return raftStorage;
  }

  /** Writes and fsyncs a snapshot; from then on it is the latest. */
  public Path write(TermIndex applied, Content content) throws IOException {
    Path file = getSnapshotFile(applied.getTerm(), applied.getIndex()).toPath();
    MD5Hash md5 = write(file, content);
    updateLatestSnapshot(new SingleFileSnapshotInfo(new FileInfo(file, md5), applied));
    return file;
  }

  /**
   * Durably writes a snapshot to the given file, with an MD5 file beside it. Returns the MD5 sum.
   */
  public static MD5Hash write(Path file, Content content) throws IOException {
    Path unfinished = file.resolveSibling(file.getFileName() + ".unfinished");
    ByteBuffer header = ByteBuffer.allocate(HEADER_BYTES);
    header.putInt(FORMAT).putLong(content.index()).putLong(checksum(content.state())).flip();
    writeFsynced(unfinished, header, ByteBuffer.wrap(content.state()));
    Files.move(
        unfinished, file, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
    MD5Hash md5 = MD5FileUtil.computeAndSaveMd5ForFile(file.toFile());
    fsyncDirectory(file.resolveSibling(""));
    return md5;
  }

  /** Creates or overwrites a file with these parts, and fsyncs it. */
  static void writeFsynced(Path file, ByteBuffer... parts) throws IOException {
    try (FileChannel channel =
        FileChannel.open(
            file,
            StandardOpenOption.CREATE,
            StandardOpenOption.TRUNCATE_EXISTING,
            StandardOpenOption.WRITE)) {
      for (ByteBuffer part : parts) {
        while (part.hasRemaining()) {
          channel.write(part);
        }
      }
      channel.force(true);
    }
  }

  /** Reads a snapshot, and checks it. */
  public static Content read(Path file) throws IOException {
    byte[] bytes = Files.readAllBytes(file);
    if (bytes.length < HEADER_BYTES) {
      throw new IOException("Snapshot %s ends in its header".formatted(file));
    }
    ByteBuffer buffer = ByteBuffer.wrap(bytes);
    int format = buffer.getInt();
    if (format != FORMAT) {
      throw new IOException(
          "Snapshot %s has format %s, which this release does not know".formatted(file, format));
    }
    long index = buffer.getLong();
    long checksum = buffer.getLong();
    byte[] state = new byte[buffer.remaining()];
    buffer.get(state);
    if (index < 0 || checksum != checksum(state)) {
      throw new IOException("Snapshot %s is corrupt".formatted(file));
    }
    return new Content(index, state);
  }

  private static long checksum(byte[] state) {
    CRC32C checksum = new CRC32C();
    checksum.update(state);
    return checksum.getValue();
  }

  /**
   * Fsyncs a snapshot that was received from the leader and is still in Ratis's temporary folder.
   * Ratis would install it and drop the entries that it covers without any fsync.
   */
  public void fsyncReceived() throws IOException {
    Path received = storage().getStorageDir().getTmpDir().toPath();
    if (!Files.isDirectory(received)) {
      return;
    }
    List<Path> paths;
    try (Stream<Path> walk = Files.walk(received)) {
      paths = walk.toList();
    }
    for (Path path : paths) {
      fsync(path);
    }
  }

  public static void fsyncDirectory(Path directory) throws IOException {
    fsync(directory);
  }

  private static void fsync(Path path) throws IOException {
    try (FileChannel channel = FileChannel.open(path, StandardOpenOption.READ)) {
      channel.force(true);
    }
  }
}
