package io.barnabas.clusters.simulation.disks;

import io.barnabas.clusters.simulation.ClusterRun;
import io.barnabas.clusters.simulation.Nodes;
import io.barnabas.world.DiskFile;
import io.barnabas.world.simulated.SimulatedMachine;
import java.io.IOException;
import java.nio.file.Path;

/**
 * Index files of all partitions are removed or emptied while their node is down.
 *
 * @param suffix of the names of these files
 */
public record LostIndexes(String suffix, boolean areEmptied) implements Nodes.FileChange {
  public static LostIndexes any(ClusterRun run) {
    return new LostIndexes(run.below(2) == 0 ? "index" : ".txnindex", run.below(2) == 0);
  }

  @Override
  public void make(int id, SimulatedMachine machine) throws IOException {
    Path data = Path.of(Nodes.DATA);
    for (Path entry : machine.disk().list(data)) {
      Path folder = data.resolve(entry);
      if (machine.disk().isDirectory(folder)) {
        loseIn(machine, folder);
      }
    }
  }

  private void loseIn(SimulatedMachine machine, Path folder) throws IOException {
    for (Path name : machine.disk().list(folder)) {
      if (!name.toString().endsWith(suffix)) {
        continue;
      }
      if (areEmptied) {
        try (DiskFile file = machine.disk().openForAppend(folder.resolve(name))) {
          file.truncate(0);
        }
      } else {
        machine.disk().delete(folder.resolve(name));
      }
    }
  }
}
