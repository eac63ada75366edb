package io.barnabas.clusters.simulation.operator;

import io.barnabas.clusters.simulation.Action;
import io.barnabas.clusters.simulation.Faults;
import io.barnabas.clusters.simulation.SimulatedFeature;
import io.barnabas.clusters.simulation.Simulation;
import io.barnabas.clusters.simulation.disks.LostIndexes;
import java.util.ArrayList;
import java.util.List;

/** The {@link Faults} of any cluster, and the loss of index files, which every node rebuilds. */
public final class CommonFaults implements SimulatedFeature {
  private final Simulation run;

  public CommonFaults(Simulation run) {
    this.run = run;
  }

  @Override
  public List<Action> actions() {
    List<Action> all = new ArrayList<>(new Faults(run, run.clients()).actions());
    all.add(Action.fault("lose index files", 8, this::loseIndexes));
    return all;
  }

  private boolean loseIndexes() {
    int node = run.anyOf(run.nodes().ids());
    run.nodes().changeFilesAtNextStart(node, LostIndexes.any(run));
    if (run.below(2) == 0) {
      run.nodes().stop(node);
    } else {
      run.nodes().crash(node, Faults.anyMode(run));
    }
    return true;
  }
}
