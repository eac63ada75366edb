package io.barnabas.takeover.source;

import io.barnabas.log.disk.AtomicFiles;
import io.barnabas.world.Disk;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Optional;
import org.apache.zookeeper.server.DataNode;
import org.apache.zookeeper.server.DataTree;
import org.apache.zookeeper.server.persistence.FileSnap;
import org.apache.zookeeper.server.persistence.FileTxnLog.FileTxnIterator;
import org.apache.zookeeper.server.util.ZxidUtils;

/**
 * The znodes of one ZooKeeper server, from its newest snapshot and its transaction logs. Uses the
 * library's readers and not its {@code ZKDatabase}, which may write a snapshot.
 */
final class ZooKeeperTree {
  private static final String FOLDER = "version-2";
  private static final int MAX_DEPTH = 3;

  private final DataTree tree = new DataTree();
  private final boolean isOfEnsemble;
  private final String server;
  private long zxid;

  /**
   * Loads a ZooKeeper server's newest snapshot and replays its transaction logs.
   *
   * @param directory contains the server's dataDir and dataLogDir, or is both
   */
  ZooKeeperTree(Disk disk, Path directory) throws IOException {
    List<Path> folders = new ArrayList<>();
    findFolders(disk, directory, MAX_DEPTH, folders);
    List<Path> snapshots = foldersWithFilePrefix(disk, folders, "snapshot.");
    List<Path> logs = foldersWithFilePrefix(disk, folders, "log.");
    if (logs.size() != 1 || snapshots.size() > 1) {
      throw new IOException(
          ("%s must have the files of one ZooKeeper server: the folder %s of its dataDir, and that"
                  + " of its dataLogDir if it has one")
              .formatted(directory, FOLDER));
    }
    isOfEnsemble = !foldersWithFilePrefix(disk, folders, "currentEpoch").isEmpty();
    Path id = (snapshots.isEmpty() ? logs : snapshots).getFirst().resolveSibling("myid");
    server = disk.exists(id) ? AtomicFiles.readText(disk, id).strip() : id.toString();
    refuseEmptyLogs(disk, logs.getFirst());
    if (!snapshots.isEmpty()) {
      zxid =
          Math.max(
              0, new FileSnap(snapshots.getFirst().toFile()).deserialize(tree, new HashMap<>()));
    }
    replay(logs.getFirst());
  }

  private static void findFolders(Disk disk, Path path, int depth, List<Path> found)
      throws IOException {
    if (path.endsWith(FOLDER)) {
      found.add(path);
    } else if (depth > 0 && !path.endsWith("lost+found") && disk.isDirectory(path)) {
      for (Path name : disk.list(path)) {
        findFolders(disk, path.resolve(name), depth - 1, found);
      }
    }
  }

  private static List<Path> foldersWithFilePrefix(Disk disk, List<Path> folders, String prefix)
      throws IOException {
    List<Path> having = new ArrayList<>();
    for (Path folder : folders) {
      if (disk.list(folder).stream().anyMatch(name -> name.toString().startsWith(prefix))) {
        having.add(folder);
      }
    }
    return having;
  }

  /**
   * Throws if the folder has an empty transaction log, because ZooKeeper's library would delete
   * such a file.
   */
  private static void refuseEmptyLogs(Disk disk, Path folder) throws IOException {
    for (Path name : disk.list(folder)) {
      if (name.toString().startsWith("log.") && disk.size(folder.resolve(name)) == 0) {
        throw new IOException(
            "%s is empty. If ZooKeeper's own file is too, name a copy of the directory without it"
                .formatted(folder.resolve(name)));
      }
    }
  }

  private void replay(Path folder) throws IOException {
    try (FileTxnIterator log = new FileTxnIterator(folder.toFile(), zxid + 1)) {
      for (boolean more = log.getHeader() != null; more; more = log.next()) {
        long next = log.getHeader().getZxid();
        // The counter in a transaction ID restarts at 1 with each new ZooKeeper leader.
        boolean beginsEpoch = next > zxid && ZxidUtils.getCounterFromZxid(next) == 1;
        if (next != zxid + 1 && !beginsEpoch) {
          throw new IOException(
              "%s lacks the transactions after 0x%s".formatted(folder, Long.toHexString(zxid)));
        }
        // The snapshot may already contain later changes, so a transaction may fail, as it may when
        // ZooKeeper starts.
        var _ = tree.processTxn(log.getHeader(), log.getTxn());
        zxid = next;
      }
    }
  }

  long zxid() {
    return zxid;
  }

  /** Returns a string that identifies the ZooKeeper server: its myid, or a path if it has none. */
  String server() {
    return server;
  }

  /**
   * Returns whether the files are from a member of a ZooKeeper ensemble rather than a standalone
   * server.
   */
  boolean isOfEnsemble() {
    return isOfEnsemble;
  }

  /** Returns the number of voting ZooKeeper servers, or 0 if the files do not say. */
  long voterCount() {
    String members =
        new String(data("/zookeeper/config").orElse(new byte[0]), StandardCharsets.UTF_8);
    return members.lines().filter(line -> line.contains(":participant")).count();
  }

  boolean has(String path) {
    return tree.getNode(path) != null;
  }

  /** Returns a znode's data, or empty if the znode is missing or has no data. */
  Optional<byte[]> data(String path) {
    return Optional.ofNullable(tree.getNode(path))
        .map(DataNode::getData)
        .filter(bytes -> bytes.length > 0);
  }

  /** Returns the sorted names of a znode's children, or an empty list if the znode is missing. */
  List<String> children(String path) {
    DataNode node = tree.getNode(path);
    return node == null ? List.of() : node.getChildren().stream().sorted().toList();
  }
}
