package io.barnabas.coordinator.runtime;

import io.barnabas.coordinator.CoordinatorRecord;
import io.barnabas.coordinator.Producer;
import io.barnabas.coordinator.StateMachine;
import io.barnabas.replica.Replica;
import java.io.IOException;
import org.apache.kafka.common.record.internal.ControlRecordType;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.RecordBatch;

/**
 * A coordinator's state as rebuilt by replaying a partition's records.
 *
 * @param endOffset the offset after the last record
 * @param records the number of records that were replayed
 */
record LoadedState<S>(S state, long endOffset, long records) {
  /**
   * Builds a state by replaying all records of a partition. Must run on a platform thread.
   *
   * @throws IOException if the log cannot be read
   * @throws org.apache.kafka.common.errors.ApiException if this node does not lead the partition in
   *     that epoch
   */
  static <S> LoadedState<S> load(
      StateMachine<S, ?, ?> machine, Replica replica, int leaderEpoch, int bufferBytes)
      throws IOException {
    Replay<S> replay = new Replay<>(machine);
    long end = new PartitionReader(replica, leaderEpoch, bufferBytes).readAll(replay::add);
    return new LoadedState<>(replay.state, end, replay.records);
  }

  private static final class Replay<S> {
    private final StateMachine<S, ?, ?> machine;
    private S state;
    private long records;

    Replay(StateMachine<S, ?, ?> machine) {
      this.machine = machine;
      state = machine.initial();
    }

    void add(RecordBatch batch, Record read) {
      records++;
      if (!read.hasKey()) {
        return;
      }
      CoordinatorRecord record = CoordinatorRecord.of(read);
      Producer producer = new Producer(batch.producerId(), batch.producerEpoch());
      if (batch.isControlBatch()) {
        switch (ControlRecordType.parse(read.key())) {
          case COMMIT -> state = machine.onTransactionEnded(state, producer, true);
          case ABORT -> state = machine.onTransactionEnded(state, producer, false);
          default -> records--;
        }
      } else if (batch.isTransactional()) {
        state = machine.replay(state, record, producer);
      } else {
        state = machine.replay(state, record);
      }
    }
  }
}
