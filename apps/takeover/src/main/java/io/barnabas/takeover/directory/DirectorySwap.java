package io.barnabas.takeover.directory;

import io.barnabas.control.identity.TakeoverStage;
import io.barnabas.log.directory.KafkaFiles;
import io.barnabas.log.disk.AtomicFiles;
import io.barnabas.takeover.plan.Plan;
import io.barnabas.takeover.source.KafkaIdentity;
import io.barnabas.world.Disk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/**
 * The steps between Kafka's files and a node's in one data directory. Each is durable, and can be
 * repeated after a crash. Kafka's files are only renamed, and only {@link #deleteKafkaFiles}
 * deletes any.
 *
 * <pre>
 * takeover: KAFKAS --beginTakeover--> MOVING --moveKafkaFilesAside--> BUILDING
 *                  --NodeBuilder--> TAKEN_OVER --deleteKafkaFiles--> OWN
 * undo:     TAKEN_OVER --beginUndo--> BUILDING --moveKafkaFilesBack--> MOVING
 *                  --completeUndo--> KAFKAS
 * </pre>
 */
public record DirectorySwap(Disk disk, Path path) {
  // The names of the takeover's own files, which are in the folder with Kafka's retained files.
  private static final String PLAN = "barnabas.plan";
  private static final String FOREIGN = "barnabas.foreign";
  private static final String LEFT_OUT = "barnabas.left-out";
  private static final String UNDO = "barnabas.undo";

  /**
   * The name that the folder of Kafka's retained files gets just before its deletion, after which
   * no undo is possible.
   */
  private static final String FINISHED = KafkaFiles.FOLDER + "-finished";

  private static final String TEMPORARY_IDENTITY = KafkaIdentity.FILE + ".tmp";

  private Path keptFolder() {
    return path.resolve(KafkaFiles.FOLDER);
  }

  public TakeoverStage stage() throws IOException {
    return TakeoverStage.of(disk, path);
  }

  /** Reads the takeover plan stored in this directory, which must be half done or taken over. */
  public Plan plan() throws IOException {
    return Plan.read(disk, keptFolder().resolve(PLAN));
  }

  /** Returns the names of Kafka's partition folders that have records but were not taken over. */
  public List<String> leftOutFolders() throws IOException {
    return AtomicFiles.readLines(disk, keptFolder().resolve(LEFT_OUT));
  }

  public boolean isBeingUndone() throws IOException {
    return stage().isHalfDone() && disk.exists(keptFolder().resolve(UNDO));
  }

  /**
   * Starts the takeover of the directory: stores the plan and marks the directory as half done, so
   * that neither Kafka nor Barnabas starts on it.
   */
  public void beginTakeover(Plan plan, List<String> leftOut, DirectoryLocks locks)
      throws IOException {
    TakeoverStage stage = stage();
    if (stage == TakeoverStage.TAKEN_OVER) {
      TakeoverStage.BUILDING.mark(disk, path);
    } else if (!stage.isHalfDone()) {
      deleteTakeoverFiles();
      disk.createDirectories(keptFolder());
      if (stage == TakeoverStage.KAFKAS) {
        disk.link(path.resolve(KafkaIdentity.FILE), keptFolder().resolve(KafkaIdentity.FILE));
      }
      Map<Path, ByteBuffer> notes = new LinkedHashMap<>();
      notes.put(keptFolder().resolve(PLAN), ByteBuffer.wrap(plan.encode()));
      notes.put(
          keptFolder().resolve(LEFT_OUT),
          StandardCharsets.UTF_8.encode(String.join("\n", leftOut)));
      notes.put(
          keptFolder().resolve(FOREIGN),
          StandardCharsets.UTF_8.encode(String.join("/", foreignEntries(locks))));
      AtomicFiles.replace(disk, notes);
      TakeoverStage.MOVING.mark(disk, path);
    }
  }

  /**
   * Returns the names of the directory's entries that are not moved aside and do not belong to
   * Barnabas, such as lost+found.
   */
  private Set<String> foreignEntries(DirectoryLocks locks) throws IOException {
    Set<String> names = new TreeSet<>();
    disk.list(path).forEach(name -> names.add(name.toString()));
    KafkaDirectory.movableEntries(disk, path).forEach(names::remove);
    if (!locks.hadLockFile(path)) {
      names.remove(DirectoryLocks.FILE);
    }
    return names;
  }

  private Set<String> storedForeignEntries() throws IOException {
    return Set.of(AtomicFiles.readText(disk, keptFolder().resolve(FOREIGN)).split("/", -1));
  }

  /**
   * Moves Kafka's files into the folder where they are retained, and deletes any files of Barnabas
   * that an earlier attempt has left.
   */
  public void moveKafkaFilesAside() throws IOException {
    if (stage() == TakeoverStage.MOVING) {
      move(path, keptFolder());
      TakeoverStage.BUILDING.mark(disk, path);
    }
    removeNodesFiles();
  }

  private void move(Path from, Path to) throws IOException {
    for (String name : KafkaDirectory.movableEntries(disk, from)) {
      if (disk.exists(to.resolve(name))) {
        throw new IOException(
            "%s and %s both exist. Move the one that is not Kafka's elsewhere"
                .formatted(from.resolve(name), to.resolve(name)));
      }
      disk.rename(from.resolve(name), to.resolve(name));
    }
    disk.fsyncDirectory(to);
    disk.fsyncDirectory(from);
  }

  /**
   * Deletes Barnabas's files, which are all entries that have appeared in the directory since
   * {@link #beginTakeover}.
   */
  private void removeNodesFiles() throws IOException {
    Set<String> staying = new HashSet<>(storedForeignEntries());
    staying.addAll(List.of(KafkaFiles.FOLDER, KafkaIdentity.FILE, DirectoryLocks.FILE));
    for (Path name : disk.list(path)) {
      if (!staying.contains(name.toString())) {
        deleteTree(path.resolve(name));
      }
    }
    disk.fsyncDirectory(path);
  }

  /**
   * Marks the directory as being undone, which prevents both the start of a node and the resumption
   * of the takeover. Deletes nothing yet.
   */
  public void beginUndo() throws IOException {
    TakeoverStage stage = stage();
    if (stage == TakeoverStage.TAKEN_OVER || stage.isHalfDone()) {
      AtomicFiles.replace(disk, keptFolder().resolve(UNDO), "");
    }
    if (stage == TakeoverStage.TAKEN_OVER) {
      TakeoverStage.BUILDING.mark(disk, path);
    }
  }

  /**
   * Deletes Barnabas's files and moves Kafka's files back into place, except for meta.properties.
   */
  public void moveKafkaFilesBack(DirectoryLocks locks) throws IOException {
    if (stage() == TakeoverStage.BUILDING) {
      removeNodesFiles();
      TakeoverStage.MOVING.mark(disk, path);
    }
    if (stage() == TakeoverStage.MOVING) {
      move(keptFolder(), path);
      if (!storedForeignEntries().contains(DirectoryLocks.FILE)) {
        locks.deleteLockFileOnClose(path);
      }
    }
  }

  /**
   * Completes an undo after {@link #moveKafkaFilesBack}: restores Kafka's meta.properties and
   * removes the takeover's own files.
   */
  public void completeUndo() throws IOException {
    if (stage() == TakeoverStage.MOVING) {
      Path identity = keptFolder().resolve(KafkaIdentity.FILE);
      if (disk.exists(identity)) {
        disk.rename(identity, path.resolve(KafkaIdentity.FILE));
      } else {
        disk.delete(path.resolve(KafkaIdentity.FILE));
      }
      disk.fsyncDirectory(path);
    }
    deleteTakeoverFiles();
  }

  /**
   * Deletes the takeover's own files and their folder, and fails if the folder has anything else.
   * Kafka's meta.properties must be in its original place.
   */
  private void deleteTakeoverFiles() throws IOException {
    if (disk.exists(keptFolder())) {
      for (String name : List.of(PLAN, FOREIGN, LEFT_OUT, UNDO)) {
        disk.delete(keptFolder().resolve(name));
        disk.delete(keptFolder().resolve(name + ".tmp"));
      }
      if (stage() == TakeoverStage.KAFKAS) {
        disk.delete(keptFolder().resolve(KafkaIdentity.FILE));
      }
      disk.delete(path.resolve(TEMPORARY_IDENTITY));
      disk.delete(keptFolder());
      disk.fsyncDirectory(path);
    }
  }

  /**
   * Returns whether the directory still has retained files of Kafka, which {@link
   * #deleteKafkaFiles} would delete.
   */
  public boolean hasKafkaFiles() throws IOException {
    return disk.exists(keptFolder()) || disk.exists(path.resolve(FINISHED));
  }

  /**
   * Deletes Kafka's retained files. The node may be running, so no lock excludes a concurrent undo.
   */
  public void deleteKafkaFiles() throws IOException {
    Path finished = path.resolve(FINISHED);
    if (stage() == TakeoverStage.TAKEN_OVER) {
      disk.rename(keptFolder(), finished);
      disk.fsyncDirectory(path);
    }
    // An undo marks the directory before it checks for Kafka's files, so in a race either it or
    // this call fails.
    if (stage() != TakeoverStage.OWN) {
      if (disk.exists(finished)) {
        disk.rename(finished, keptFolder());
      }
      throw new IOException(path + " is being undone");
    }
    deleteTree(finished);
    disk.fsyncDirectory(path);
  }

  /** Deletes a file or a directory tree. Symbolic links are deleted, not followed. */
  private void deleteTree(Path tree) throws IOException {
    try {
      disk.delete(tree);
    } catch (DirectoryNotEmptyException _) {
      for (Path name : disk.list(tree)) {
        deleteTree(tree.resolve(name));
      }
      disk.delete(tree);
    }
  }
}
