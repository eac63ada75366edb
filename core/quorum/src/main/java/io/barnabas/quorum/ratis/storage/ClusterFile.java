package io.barnabas.quorum.ratis.storage;

import io.barnabas.quorum.QuorumMember;
import java.io.IOException;
import java.io.StringReader;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Properties;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.zip.CRC32C;

/**
 * The file {@code cluster.properties}, which records the cluster that a metadata directory belongs
 * to. It is written before Ratis starts, because Ratis keeps a group's initial members only in
 * memory until the group has a leader. Each switch to a later generation is one atomic replacement
 * of this file, so a crash leaves either generation intact.
 *
 * @param self the member that owns the directory
 * @param voters the voters that the group started with, or had when this node joined
 * @param begun whether Ratis has created its own directory
 * @param generation the generation that the directory belongs to
 * @param place the number of the subfolder with Ratis's directory, which rises whenever the node
 *     starts over with new files; 0 means no subfolder
 * @param invited the nodes that become voters as soon as they have joined, perhaps including this
 *     one
 * @param restored whether the other voters may have newer files, because these are a copy from a
 *     backup or were re-bootstrapped while the other voters kept running. Starting or joining a
 *     later generation clears it
 */
public record ClusterFile(
    UUID clusterId,
    QuorumMember self,
    List<QuorumMember> voters,
    boolean begun,
    Generation generation,
    int place,
    List<Integer> invited,
    boolean restored) {
  private static final String NAME = "cluster.properties";
  private static final String SELF = "self";
  private static final String CLUSTER_ID = "cluster.id";
  private static final String VOTERS = "voters";
  private static final String BEGUN = "begun";
  private static final String GENERATION_KEY = "founding";
  private static final String GROUP = "group";
  private static final String PLACE = "place";
  private static final String INVITED = "invited";
  private static final String RESTORED = "restored";
  private static final String CHECKSUM = "#crc32c=";

  /** The folder for files that are not read any more, such as those of earlier bootstraps. */
  public static final String SET_ASIDE = "set-aside";

  public ClusterFile {
    voters = List.copyOf(voters);
    invited = List.copyOf(invited);
  }

  public ClusterFile(UUID clusterId, QuorumMember self, List<QuorumMember> voters, boolean begun) {
    this(clusterId, self, voters, begun, Generation.first(clusterId), 0, List.of(), false);
  }

  public static boolean isIn(Path directory) {
    return Files.exists(directory.resolve(NAME));
  }

  /**
   * Reads and verifies the cluster file in a metadata directory. Returns empty if the directory
   * belongs to no cluster.
   */
  public static Optional<ClusterFile> read(Path directory) throws IOException {
    Path file = directory.resolve(NAME);
    if (!Files.exists(file)) {
      return Optional.empty();
    }
    Properties properties = new Properties();
    try {
      String content = new String(Files.readAllBytes(file), StandardCharsets.UTF_8);
      properties.load(new StringReader(content));
      int end = content.indexOf(CHECKSUM);
      // Earlier releases write no checksum.
      if (end >= 0 && !content.equals(withChecksum(content.substring(0, end)))) {
        throw corrupt(file, "its checksum is wrong");
      }
      UUID clusterId = UUID.fromString(value(properties, CLUSTER_ID, file));
      List<QuorumMember> voters = new ArrayList<>();
      for (String voter : value(properties, VOTERS, file).split(",", -1)) {
        voters.add(parseMember(voter));
      }
      return Optional.of(
          new ClusterFile(
              clusterId,
              parseMember(value(properties, SELF, file)),
              voters,
              Boolean.parseBoolean(value(properties, BEGUN, file)),
              new Generation(
                  Integer.parseInt(properties.getProperty(GENERATION_KEY, "0")),
                  UUID.fromString(properties.getProperty(GROUP, clusterId.toString()))),
              Integer.parseInt(properties.getProperty(PLACE, "0")),
              Stream.of(properties.getProperty(INVITED, "").split(",", -1))
                  .filter(text -> !text.isEmpty())
                  .map(Integer::valueOf)
                  .toList(),
              Boolean.parseBoolean(properties.getProperty(RESTORED))));
    } catch (IllegalArgumentException | IndexOutOfBoundsException e) {
      throw corrupt(file, String.valueOf(e.getMessage()));
    }
  }

  private static IOException corrupt(Path file, String how) {
    return new IOException(
        ("%s is corrupt: %s; restore it as it was last, or empty the whole data directory, so that"
                + " the node joins as a new one")
            .formatted(file, how));
  }

  private static String withChecksum(String lines) {
    CRC32C checksum = new CRC32C();
    checksum.update(lines.getBytes(StandardCharsets.UTF_8));
    return lines + CHECKSUM + checksum.getValue() + "\n";
  }

  private static String value(Properties properties, String name, Path file) throws IOException {
    String value = properties.getProperty(name);
    if (value == null) {
      throw corrupt(file, "no " + name);
    }
    return value;
  }

  public ClusterFile asBegun() {
    return new ClusterFile(clusterId, self, voters, true, generation, place, invited, restored);
  }

  /**
   * Returns a copy in which the mark that the directory was restored from a backup is set or
   * cleared.
   */
  public ClusterFile asRestored(boolean isCopy) {
    return new ClusterFile(clusterId, self, voters, begun, generation, place, invited, isCopy);
  }

  /**
   * Returns a copy without the given nodes among those invited to vote. Used once they are voters,
   * so that they are not promoted again after a removal.
   */
  public ClusterFile withoutInvited(List<Integer> nodes) {
    return new ClusterFile(
        clusterId,
        self,
        voters,
        begun,
        generation,
        place,
        invited.stream().filter(node -> !nodes.contains(node)).toList(),
        restored);
  }

  /** Returns a copy in which the given node is also invited to become a voter. */
  public ClusterFile withInvited(int node) {
    return new ClusterFile(
        clusterId,
        self,
        voters,
        begun,
        generation,
        place,
        Stream.concat(invited.stream(), Stream.of(node)).toList(),
        restored);
  }

  /**
   * Returns the cluster file with which this node joins the given generation as a new member, with
   * a new and empty folder for Ratis.
   */
  public ClusterFile forJoiningGeneration(
      Generation joined, List<QuorumMember> itsVoters, List<Integer> itsInvited) {
    return new ClusterFile(clusterId, self, itsVoters, false, joined, place + 1, itsInvited, false);
  }

  /**
   * Returns the cluster file with which this node re-bootstraps the cluster as the only voter of a
   * later generation, perhaps at a new address.
   */
  public ClusterFile forRebootstrap(
      Generation later, QuorumMember voter, List<Integer> itsInvited) {
    return new ClusterFile(
        clusterId, voter, List.of(voter), true, later, place + 1, itsInvited, false);
  }

  public boolean invitesSelf() {
    return invited.contains(self.nodeId());
  }

  /** Replaces the file, and fsyncs it. */
  public void write(Path directory) throws IOException {
    Files.createDirectories(directory);
    Path file = directory.resolve(NAME);
    Path unfinished = directory.resolve(NAME + ".unfinished");
    SnapshotFiles.writeFsynced(
        unfinished, ByteBuffer.wrap(withChecksum(text()).getBytes(StandardCharsets.UTF_8)));
    Files.move(
        unfinished, file, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
    SnapshotFiles.fsyncDirectory(directory);
    SnapshotFiles.fsyncDirectory(directory.toAbsolutePath().resolveSibling(""));
  }

  private String text() {
    return Stream.of(
            CLUSTER_ID + "=" + clusterId,
            SELF + "=" + text(self),
            VOTERS + "=" + voters.stream().map(ClusterFile::text).collect(Collectors.joining(",")),
            BEGUN + "=" + begun,
            GENERATION_KEY + "=" + generation.number(),
            GROUP + "=" + generation.group(),
            PLACE + "=" + place,
            INVITED + "=" + invited.stream().map(String::valueOf).collect(Collectors.joining(",")),
            RESTORED + "=" + restored)
        .map(line -> line + "\n")
        .collect(Collectors.joining());
  }

  /**
   * Returns the folder within the metadata directory in which Ratis keeps the directory of its Raft
   * group.
   */
  public Path storageDirectory(Path directory) {
    return place == 0 ? directory : directory.resolve(folder(place));
  }

  /**
   * Returns the folder in which Ratis keeps the directory of its Raft group, and creates it if it
   * does not exist.
   */
  public Path createStorageDirectory(Path directory) throws IOException {
    return Files.createDirectories(storageDirectory(directory));
  }

  private static String folder(int place) {
    return "place-" + place;
  }

  public Path raftDirectory(Path directory) {
    return storageDirectory(directory).resolve(generation.group().toString());
  }

  /** Returns whether Ratis's folder with the log and the vote exists for this generation. */
  public boolean hasRaftFiles(Path directory) {
    return Files.isDirectory(raftDirectory(directory).resolve("current"));
  }

  /**
   * Moves the Raft files that this node no longer uses, such as those of earlier generations, to
   * the set-aside folder. An old release without generations would otherwise start from them.
   */
  public void setEarlierGenerationsAside(Path directory) throws IOException {
    if (place == 0) {
      return;
    }
    List<Path> earlier;
    try (Stream<Path> all = Files.list(directory)) {
      earlier = all.filter(this::isOfEarlierGeneration).toList();
    }
    for (Path each : earlier) {
      setAside(each, directory);
    }
  }

  private boolean isOfEarlierGeneration(Path path) {
    String name = String.valueOf(path.getFileName());
    return (name.startsWith("place-") && !name.equals(folder(place)))
        || name.matches("[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}");
  }

  /**
   * Durably moves a file or folder into the metadata directory's set-aside folder, where it is
   * never read. Does nothing if it does not exist.
   */
  public static void setAside(Path folder, Path directory) throws IOException {
    if (!Files.exists(folder)) {
      return;
    }
    Path aside = directory.resolve(SET_ASIDE);
    Files.createDirectories(aside);
    Path target = aside.resolve(String.valueOf(folder.getFileName()));
    for (int i = 2; Files.exists(target); i++) {
      target = aside.resolve(folder.getFileName() + "-" + i);
    }
    Files.move(folder, target, StandardCopyOption.ATOMIC_MOVE);
    SnapshotFiles.fsyncDirectory(aside);
    SnapshotFiles.fsyncDirectory(directory);
    SnapshotFiles.fsyncDirectory(folder.resolveSibling(""));
  }

  /**
   * Restores Ratis's snapshot directory if a crash interrupted its replacement. Ratis replaces it
   * with two renames, and between them the directory does not exist.
   */
  public void restoreSnapshotDirectory(Path directory) throws IOException {
    Path raft = raftDirectory(directory);
    Path states = raft.resolve("sm");
    if (!Files.isDirectory(raft) || Files.exists(states)) {
      return;
    }
    try (Stream<Path> siblings = Files.list(raft)) {
      Optional<Path> moved =
          siblings
              .filter(path -> String.valueOf(path.getFileName()).startsWith("sm.tmp"))
              .max(java.util.Comparator.naturalOrder());
      if (moved.isPresent()) {
        Files.move(moved.get(), states, StandardCopyOption.ATOMIC_MOVE);
        SnapshotFiles.fsyncDirectory(raft);
      }
    }
  }

  /**
   * Fsyncs the open segment of the log. Ratis confirms all entries that it finds at its start, and
   * a killed process may have left some that are not on disk yet.
   */
  public void fsyncOpenSegment(Path directory) throws IOException {
    if (!hasRaftFiles(directory)) {
      return;
    }
    Path log = raftDirectory(directory).resolve("current");
    try (DirectoryStream<Path> segments = Files.newDirectoryStream(log, "log_inprogress_*")) {
      for (Path segment : segments) {
        rewrite(segment);
      }
    }
    SnapshotFiles.fsyncDirectory(log);
  }

  /**
   * Overwrites a file with its own content and fsyncs it. After a failed fsync, a second fsync
   * alone would succeed without writing the affected pages.
   */
  private static void rewrite(Path file) throws IOException {
    ByteBuffer bytes = ByteBuffer.wrap(Files.readAllBytes(file));
    try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
      while (bytes.hasRemaining()) {
        channel.write(bytes);
      }
      channel.force(true);
    }
  }

  /**
   * Marks a metadata directory as a copy from a backup in its cluster file. Does nothing if it
   * belongs to no cluster.
   */
  public static void declareRestored(Path directory) throws IOException {
    Optional<ClusterFile> known = read(directory);
    if (known.isPresent()) {
      known.get().asRestored(true).write(directory);
    }
  }

  private static String text(QuorumMember member) {
    return member.nodeId() + "/" + member.directoryId() + "/" + member.host() + ":" + member.port();
  }

  private static QuorumMember parseMember(String text) {
    int colon = text.lastIndexOf(':');
    String[] parts = text.substring(0, colon).split("/", 3);
    return new QuorumMember(
        Integer.parseInt(parts[0]),
        UUID.fromString(parts[1]),
        parts[2],
        Integer.parseInt(text.substring(colon + 1)));
  }
}
