package io.barnabas.clusters.simulation.transactions;

import io.barnabas.clusters.simulation.ClusterRun;
import io.barnabas.clusters.simulation.Nodes;
import io.barnabas.clusters.simulation.causes.InjectedFaults.Fault;
import io.barnabas.clusters.simulation.records.LeaderChanges;
import io.barnabas.world.simulated.DiskOperation;
import io.barnabas.world.simulated.WorldEvent;
import io.barnabas.world.simulated.WorldEvent.DiskChanged;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.record.internal.ControlRecordType;
import org.apache.kafka.common.record.internal.MemoryRecords;

/**
 * A leader is cut off at the moment when it appends an abort marker, and another replica is
 * elected. The old leader then truncates the marker without a restart, which would rebuild its
 * state from the files.
 */
final class UnreplicatedAbort {
  private static final int PATIENCE_MS = 1_500;

  /** Longer than a broker's session. */
  private static final int CUT_OFF_MS = 900;

  private final ClusterRun run;
  private boolean isAiming = true;

  private UnreplicatedAbort(ClusterRun run) {
    this.run = run;
  }

  /** Returns whether a leader has appended an abort marker in time. */
  static boolean happen(ClusterRun run) {
    UnreplicatedAbort fault = new UnreplicatedAbort(run);
    run.observe(fault::see);
    boolean isHit = run.awaitBriefly(PATIENCE_MS, () -> !fault.isAiming);
    fault.isAiming = false;
    run.sleep(isHit ? CUT_OFF_MS : 0);
    return isHit;
  }

  private void see(WorldEvent event) {
    if (isAiming
        && event instanceof DiskChanged change
        && change.operation() == DiskOperation.APPEND
        && change.path().toString().endsWith(".log")) {
      String folder = change.path().getName(change.path().getNameCount() - 2).toString();
      int dash = folder.lastIndexOf('-');
      run.partitions(folder.substring(0, Math.max(0, dash))).stream()
          .filter(partition -> partition.toString().equals(folder))
          .flatMap(partition -> run.leader(partition.topic(), partition.partition()).stream())
          .filter(leader -> Nodes.machine(leader).equals(change.machine()))
          .filter(leader -> endsWithAbort(leader, change.path()))
          .forEach(this::cutOff);
    }
  }

  private boolean endsWithAbort(int node, Path segment) {
    try {
      ByteBuffer bytes = ByteBuffer.wrap(run.nodes().on(node).disk().content(segment));
      boolean isAbort = false;
      for (var batch : MemoryRecords.readableRecords(bytes).batches()) {
        isAbort =
            batch.isControlBatch()
                && batch.isValid()
                && batch.iterator().hasNext()
                && ControlRecordType.parse(batch.iterator().next().key())
                    == ControlRecordType.ABORT;
      }
      return isAbort;
    } catch (IOException | KafkaException e) {
      // Another fault has removed or damaged the file, so this is not the moment.
      return false;
    }
  }

  private void cutOff(int leader) {
    isAiming = false;
    Nodes nodes = run.nodes();
    for (int other : nodes.ids()) {
      if (other != leader) {
        LeaderChanges.silence(run, leader, other, CUT_OFF_MS);
      }
    }
    // The node may be the active controller, which would not fence itself.
    nodes.injected(Fault.PAUSE, leader);
    var machine = nodes.on(leader);
    nodes.later(0, machine::pause);
    nodes.later(CUT_OFF_MS, machine::resume);
  }
}
