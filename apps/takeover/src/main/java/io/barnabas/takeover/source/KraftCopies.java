package io.barnabas.takeover.source;

import io.barnabas.takeover.findings.Findings;
import io.barnabas.takeover.source.KafkaMetadata.Position;
import io.barnabas.world.Disk;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * Finds the newest of several nodes' metadata logs. Every committed record is in the log of a
 * majority of the voters, so the newest log of any majority has them all.
 */
public final class KraftCopies {
  private record Copy(KafkaIdentity identity, KraftLog log, Position end) {}

  private final List<Copy> copies = new ArrayList<>();
  private final Findings findings;

  /**
   * Reads the end position of each copy of the metadata log. A corrupt copy is skipped with a note.
   *
   * @param directories each with a node's meta.properties and its metadata log
   */
  public KraftCopies(Disk disk, List<Path> directories, Findings findings) throws IOException {
    this.findings = findings;
    List<String> failures = new ArrayList<>();
    for (Path directory : directories) {
      Path identity = directory.resolve(KafkaIdentity.FILE);
      Path folder = directory.resolve(KraftLog.FOLDER);
      if (!disk.exists(identity) || !disk.isDirectory(folder)) {
        throw new IOException(
            "%s is not the metadata directory of a KRaft node, with %s and %s"
                .formatted(directory, KafkaIdentity.FILE, KraftLog.FOLDER));
      }
      try {
        KraftLog log = new KraftLog(disk, folder);
        copies.add(new Copy(KafkaIdentity.read(disk, identity), log, log.end()));
        if (log.tornBytes() > 0) {
          findings.note(
              "%s ends in a torn write of %s bytes, which is ignored."
                  .formatted(folder, log.tornBytes()));
        }
      } catch (IOException e) {
        failures.add("The metadata in %s cannot be used: %s".formatted(directory, e.getMessage()));
      }
    }
    if (copies.isEmpty()) {
      throw new IOException(String.join(". ", failures));
    }
    failures.forEach(failure -> findings.note(failure + "."));
  }

  /** Replays the newest copy of the metadata log, and returns the resulting metadata. */
  public KafkaMetadata read() throws IOException {
    Set<String> clusters =
        copies.stream()
            .map(copy -> copy.identity().clusterId())
            .collect(Collectors.toCollection(TreeSet::new));
    if (clusters.size() > 1) {
      throw new IOException("The metadata directories are of different clusters: " + clusters);
    }
    Copy newest = Collections.max(copies, Comparator.comparing(Copy::end));
    if (newest.end().offset() == 0) {
      throw new IOException(
          "The metadata log is empty, so Kafka has never run here. Start Barnabas on empty"
              + " directories");
    }
    KraftState state = newest.log().replay();
    if (state.isMigrating()) {
      findings.obstacle(
          "A migration from ZooKeeper to KRaft is half done. Finalize it or revert it first.");
    }
    return state.metadata(newest.identity().clusterId(), newest.end());
  }

  /**
   * Records an obstacle unless the copies come from a majority of the voters, since the logs of the
   * others may be newer. A dry run does not need this check.
   */
  public void checkMajority(Set<Integer> voters) {
    Set<Integer> absent = new TreeSet<>(voters);
    copies.forEach(copy -> absent.remove(copy.identity().nodeId()));
    if (2 * absent.size() >= voters.size()) {
      findings.obstacle(
          ("The plan needs the metadata of a majority of the controllers %s, and lacks that of %s."
                  + " Copy the metadata directories of all that still exist, and name each with"
                  + " 'barnabas takeover plan --controller-data DIR'.")
              .formatted(new TreeSet<>(voters), absent));
    } else if (!absent.isEmpty()) {
      findings.note(
          ("The plan lacks the metadata of the controllers %s, and a controller with newer metadata"
                  + " refuses it. Unless their disks are lost, plan again with --controller-data"
                  + " DIR for each, before you apply.")
              .formatted(absent));
    }
  }
}
