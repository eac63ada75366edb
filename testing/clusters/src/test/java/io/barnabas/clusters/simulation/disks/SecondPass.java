package io.barnabas.clusters.simulation.disks;

import io.barnabas.clusters.simulation.ReplicaFiles;
import io.barnabas.world.simulated.SimulatedDisk;
import io.barnabas.world.simulated.SimulatedMachine;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * The segments that a node must have when it has opened a directory that was copied after a clean
 * stop. Clients seldom show a fault here, because the node silently fetches a bad replica again.
 *
 * @param machine the run of the node's machine that opens the directory
 * @param segments as the clean stop has left them
 * @param leftovers of the first pass, which begin inside those
 */
record SecondPass(SimulatedMachine machine, Map<Path, byte[]> segments, List<Path> leftovers) {
  /** Reads the replicas before the files of the first pass are added. */
  static SecondPass of(SimulatedMachine machine, List<ReplicaFiles> replicas, Set<Path> firstPass)
      throws IOException {
    Map<Path, byte[]> segments = new TreeMap<>();
    List<Path> leftovers = new ArrayList<>();
    for (ReplicaFiles replica : replicas) {
      for (Path segment : replica.segments()) {
        segments.put(segment, replica.disk().content(segment));
      }
      long start = replica.checkpointed("log-start-offset-checkpoint");
      long end = replica.checkpointed("recovery-point-offset-checkpoint");
      firstPass.stream()
          .filter(file -> file.startsWith(replica.folder()) && file.toString().endsWith(".log"))
          .filter(file -> !segments.containsKey(file))
          .filter(file -> ReplicaFiles.baseOffset(file) > start)
          .filter(file -> ReplicaFiles.baseOffset(file) < end)
          .forEach(leftovers::add);
    }
    return new SecondPass(machine, segments, leftovers);
  }

  /** The files that are not as they must be. Never waits. */
  List<Path> wrongFiles() {
    SimulatedDisk disk = machine.disk();
    List<Path> wrong = new ArrayList<>();
    segments.forEach((file, bytes) -> {
      if (content(disk, file).filter(found -> Arrays.equals(found, bytes)).isEmpty()) {
        wrong.add(file);
      }
    });
    leftovers.stream().filter(file -> content(disk, file).isPresent()).forEach(wrong::add);
    return wrong;
  }

  private static Optional<byte[]> content(SimulatedDisk disk, Path file) {
    try {
      return Optional.of(disk.content(file));
    } catch (NoSuchFileException _) {
      return Optional.empty();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
