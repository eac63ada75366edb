package io.barnabas.clusters.simulation.transactions;

import io.barnabas.clusters.simulation.ClusterRun;
import io.barnabas.clusters.simulation.Faults;
import io.barnabas.clusters.simulation.Operator;
import io.barnabas.clusters.simulation.ReplicaFiles;
import io.barnabas.clusters.simulation.Simulation;
import io.barnabas.clusters.simulation.disks.LostIndexes;
import io.barnabas.clusters.simulation.records.Compaction;
import io.barnabas.clusters.simulation.transactions.CommittedReader.Response;
import io.barnabas.clusters.simulation.transactions.TransactionHistory.Transaction;
import io.barnabas.world.simulated.filesystem.CrashMode;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.apache.kafka.common.TopicPartition;

/**
 * A follower of a compacted partition is away while its leader compacts several times, for longer
 * than delete.retention.ms. Then it returns and leads. Other faults may spoil any step, so each one
 * waits only for a while.
 */
final class LongAbsence {
  private static final int PATIENCE_MS = 1_500;

  /** The first pass removes records, the second dates their markers, the third could drop them. */
  private static final int PASSES = 3;

  private final Transactions feature;
  private final Simulation run;
  private final Operator operator;
  private final CommittedReader reader;
  private final TopicPartition partition;
  private final int follower;

  /** Chooses the follower. */
  LongAbsence(Transactions feature, Operator operator) {
    this.feature = feature;
    run = feature.simulation();
    this.operator = operator;
    reader = new CommittedReader(feature, operator.client());
    partition = Compaction.PARTITION;
    List<Integer> followers =
        run.assigned(partition).stream().filter(id -> id != leader()).toList();
    follower = followers.get(run.below(followers.size()));
  }

  /** While the producers do what they like. Returns whether the follower leads in the end. */
  boolean happen() {
    run.nodes().kill(follower, Faults.anyMode(run));
    awaitPasses(leader(), PASSES, this::pause);
    comeBack();
    lead();
    return leader() == follower;
  }

  /**
   * Before other clients run. The follower leaves with a key that is deleted next, and perhaps with
   * an open transaction that ends next. That transaction's producer writes again only when the
   * follower has compacted past the marker, which is the producer's last batch until then.
   *
   * @param leavesOpen a follower with an open transaction may copy the log anew, which would hide a
   *     missed tombstone
   */
  void aim(TransactionalProducer silent, TransactionalProducer busy, boolean leavesOpen) {
    Transaction open = silent.open(partition, "silent", false);
    busy.finish(busy.open(partition, "deleted", false), true);
    if (leavesOpen) {
      run.nodes().kill(follower, CrashMode.KEEP_ALL);
      silent.finish(open, run.below(4) == 0);
    } else {
      silent.finish(open, run.below(4) == 0);
      await(
          () -> reader.readAll(follower, partition).filter(Response::isAtEnd).isPresent(),
          this::pause);
      run.nodes().kill(follower, CrashMode.KEEP_ALL);
    }
    busy.finish(busy.open(partition, "deleted", true), true);
    Runnable fill =
        () -> {
          run.sleep(Compaction.SEGMENT_MS);
          busy.finish(busy.open(partition, "busy", false), true);
        };
    awaitPasses(leader(), PASSES + 1, fill);
    comeBack();
    // No record follows yet, so the first pass leaves out the segment with the copied records.
    awaitPasses(follower, 1, this::pause);
    awaitPasses(follower, 1, fill);
    silent.finish(silent.open(partition, "spoken", false), true);
    lead();
  }

  private void comeBack() {
    if (run.below(3) == 0) {
      run.nodes().changeFilesAtNextStart(follower, LostIndexes.any(run));
    }
    run.nodes().start(follower);
    await(
        () -> run.partition(partition).filter(it -> it.isr().contains(follower)).isPresent(),
        this::pause);
  }

  private void lead() {
    var _ = reader.readAll(follower, partition);
    operator.makeLeader(partition, follower);
    await(() -> leader() == follower, this::pause);
    var _ = reader.readAll(follower, partition);
  }

  private void awaitPasses(int node, int count, Runnable meanwhile) {
    for (int i = 0; i < count && node >= 0; i++) {
      long before = ReplicaFiles.of(run.nodes(), node, partition).compactedEnd();
      if (!await(
          () -> ReplicaFiles.of(run.nodes(), node, partition).compactedEnd() > before, meanwhile)) {
        return;
      }
    }
  }

  /** Whether it came true in time. */
  private boolean await(BooleanSupplier condition, Runnable meanwhile) {
    long begin = run.now();
    while (!condition.getAsBoolean()) {
      if (run.now() - begin > PATIENCE_MS * ClusterRun.MILLISECOND_NANOS) {
        return false;
      }
      meanwhile.run();
    }
    return true;
  }

  private void pause() {
    run.sleep(20);
  }

  private int leader() {
    return feature.leader(partition);
  }
}
