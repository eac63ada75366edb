package io.barnabas.takeover;

import io.barnabas.control.identity.TakeoverStage;
import io.barnabas.control.membership.RestoreMark;
import io.barnabas.log.directory.KafkaFiles;
import io.barnabas.reports.json.Json;
import io.barnabas.takeover.directory.DirectoryLocks;
import io.barnabas.takeover.directory.DirectorySwap;
import io.barnabas.takeover.directory.KafkaDirectory;
import io.barnabas.takeover.plan.NodeFile;
import io.barnabas.world.Disk;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.TopicPartition;

/**
 * Undoes or finishes the takeover of one node: an undo restores Kafka's retained files, and a
 * finish deletes them. The message of an {@link IOException} is meant for the operator. Must run on
 * a platform thread.
 */
public record KeptFiles(Disk disk, NodeFile file) {
  /**
   * A range of records that were written after the takeover, and that Kafka's files therefore lack.
   *
   * @param toOffset the offset of the last such record (inclusive)
   */
  public record NewRecords(@Json.Inline TopicPartition partition, long fromOffset, long toOffset) {}

  /**
   * Describes what would be lost by undoing the takeover of a node.
   *
   * @param hasRun whether the node has joined its cluster, whose metadata may have changed since
   * @param mayBeMore whether the node has crashed, so that its journal may have further records
   */
  public record Loss(boolean hasRun, List<NewRecords> records, boolean mayBeMore) {}

  /**
   * The result of an attempt to undo a takeover: what it loses, and whether it was carried out.
   *
   * @param hasKafkaFiles false on a node that was added after the takeover, and after a finish;
   *     such a node cannot be undone, and all its records count as new
   */
  public record Undo(@Json.Inline Loss loss, boolean isDone, boolean hasKafkaFiles) {}

  /**
   * Undoes the takeover by restoring the node's data directories as Kafka left them.
   *
   * @param acceptsLoss if false, a node that has already run is left unchanged, and the result only
   *     says what would be lost
   */
  public Undo undo(boolean acceptsLoss) throws IOException {
    try (DirectoryLocks locks = DirectoryLocks.lockAll(disk, file.directories())) {
      List<Path> own = ownDirectories();
      if (!own.isEmpty()) {
        return new Undo(lossIn(own, NewRecordScan.withoutKafka(disk)), false, false);
      }
      List<DirectorySwap> directories = undoableDirectories();
      checkMounted(directories);
      Loss loss = lossOfUndo(directories);
      if (loss.hasRun() && !acceptsLoss) {
        return new Undo(loss, false, true);
      }
      for (DirectorySwap directory : directories) {
        directory.beginUndo();
      }
      for (DirectorySwap directory : directories) {
        directory.moveKafkaFilesBack(locks);
      }
      for (DirectorySwap directory : directories.reversed()) {
        directory.completeUndo();
      }
      return new Undo(loss, true, true);
    }
  }

  /**
   * Returns the data directories that Barnabas uses, or an empty list if any directory still has
   * files of Kafka.
   */
  private List<Path> ownDirectories() throws IOException {
    List<Path> own = new ArrayList<>();
    for (Path path : file.directories()) {
      TakeoverStage stage = TakeoverStage.of(disk, path);
      if (stage == TakeoverStage.OWN) {
        own.add(path);
      } else if (stage != TakeoverStage.UNUSED) {
        return List.of();
      }
    }
    return List.copyOf(own);
  }

  private List<DirectorySwap> undoableDirectories() throws IOException {
    List<DirectorySwap> directories = new ArrayList<>();
    boolean isAnyKafkas = false;
    for (Path path : file.directories()) {
      DirectorySwap directory = new DirectorySwap(disk, path);
      TakeoverStage stage = directory.stage();
      isAnyKafkas |= stage != TakeoverStage.UNUSED || directory.hasKafkaFiles();
      if (stage != TakeoverStage.OWN) {
        directories.add(directory);
      } else if (file.isBroker() || directories.isEmpty()) {
        throw new IOException(
            path
                + " has no files of Kafka. After 'barnabas takeover finish' there is no way back."
                + " If the directory was added later, leave it out of log.dirs");
      }
    }
    if (!isAnyKafkas) {
      throw new IOException(
          "Nothing was taken over in %s. Check log.dirs".formatted(file.directories()));
    }
    return directories;
  }

  /**
   * Throws if one of a broker's disks seems not to be mounted. An undo would neither list that
   * disk's new records nor restore its files.
   */
  private void checkMounted(List<DirectorySwap> directories) throws IOException {
    boolean isAnyTakenOver = false;
    Optional<Path> missing = Optional.empty();
    for (DirectorySwap directory : directories) {
      TakeoverStage stage = directory.stage();
      isAnyTakenOver |= stage == TakeoverStage.TAKEN_OVER;
      if (stage == TakeoverStage.UNUSED && file.isBroker()) {
        missing = Optional.of(directory.path());
      }
    }
    if (isAnyTakenOver && missing.isPresent()) {
      throw new IOException(
          missing.get() + " has no meta.properties. Mount its disk, or leave it out of log.dirs");
    }
  }

  private Loss lossOfUndo(List<DirectorySwap> directories) throws IOException {
    List<DirectorySwap> takenOver = new ArrayList<>();
    for (DirectorySwap directory : directories) {
      if (directory.stage() == TakeoverStage.TAKEN_OVER) {
        takenOver.add(directory);
      }
    }
    // No node starts without its metadata directory, and an undo begins with that one.
    if (takenOver.isEmpty() || directories.getFirst().stage().isHalfDone() || !hasRun()) {
      return new Loss(false, List.of(), false);
    }
    List<Path> paths = takenOver.stream().map(DirectorySwap::path).toList();
    return lossIn(paths, NewRecordScan.afterTakeover(disk, takenOver));
  }

  private Loss lossIn(List<Path> directories, NewRecordScan scan) throws IOException {
    List<NewRecords> records = new ArrayList<>();
    boolean hasCrashed = false;
    for (Path path : directories) {
      boolean isClean = disk.exists(path.resolve(KafkaDirectory.CLEAN_STOP));
      hasCrashed |= !isClean && file.isBroker() && file.settings().logDirs().contains(path);
      records.addAll(scan.newRecordsIn(path));
    }
    return new Loss(true, records, hasCrashed);
  }

  private boolean hasRun() throws IOException {
    return !disk.exists(file.settings().metadataLogDir().resolve(TakeoverStage.INITIAL_METADATA));
  }

  /**
   * The files of Kafka that finishing the takeover would delete, or has deleted.
   *
   * @param directories the data directories with files of Kafka
   * @param leftOut the folders with records that exist nowhere else on this node
   */
  public record Finish(List<Path> directories, List<Path> leftOut, boolean isDone) {}

  /**
   * Finishes the takeover by deleting Kafka's retained files. The node may be running.
   *
   * @param executes false for a dry run, which only lists the files
   */
  public Finish finish(boolean executes) throws IOException {
    List<DirectorySwap> directories = new ArrayList<>();
    List<Path> leftOut = new ArrayList<>();
    for (Path path : file.directories()) {
      DirectorySwap directory = new DirectorySwap(disk, path);
      checkMayFinish(directory);
      if (directory.hasKafkaFiles()) {
        directories.add(directory);
      }
      if (directory.stage() == TakeoverStage.TAKEN_OVER) {
        directory
            .leftOutFolders()
            .forEach(name -> leftOut.add(path.resolve(KafkaFiles.FOLDER).resolve(name)));
      }
    }
    for (DirectorySwap directory : executes ? directories : List.<DirectorySwap>of()) {
      directory.deleteKafkaFiles();
    }
    return new Finish(directories.stream().map(DirectorySwap::path).toList(), leftOut, executes);
  }

  private void checkMayFinish(DirectorySwap directory) throws IOException {
    TakeoverStage stage = directory.stage();
    if (stage == TakeoverStage.KAFKAS || stage.isHalfDone()) {
      throw new IOException(directory.path() + " is not taken over");
    }
    if (stage == TakeoverStage.TAKEN_OVER && !hasRun()) {
      throw new IOException(
          "The node has not run since it was taken over. Start it, and try it first");
    }
    if (stage == TakeoverStage.TAKEN_OVER && RestoreMark.PARTITIONS.isIn(disk, directory.path())) {
      throw new IOException(
          "The replicas in %s are not all in sync yet. See 'barnabas cluster status'"
              .formatted(directory.path()));
    }
  }
}
