package io.barnabas.queues.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.coordinator.CoordinatorDecision;
import io.barnabas.coordinator.CoordinatorRecord;
import io.barnabas.coordinator.Effect;
import io.barnabas.coordinator.HeapGrowth;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.MetadataRecord;
import io.barnabas.metadata.PartitionImage;
import io.barnabas.queues.state.ShareStateMachine.Timer;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;

/** Runs the machine on a log in memory, which its checkpoints prune. */
final class ShareStateDriver {
  static final Uuid TOPIC = new Uuid(1, 2);
  static final SharePartitionKey KEY = new SharePartitionKey("a:b", TOPIC, 0);

  final ShareStateMachine machine = new ShareStateMachine(5, 1_000);
  final List<CoordinatorRecord> log = new ArrayList<>();
  ClusterImage image =
      ClusterImage.empty("c")
          .apply(
              List.of(
                  new MetadataRecord.TopicCreated("t", TOPIC),
                  new MetadataRecord.PartitionAdded(
                      TOPIC, 0, new PartitionImage(List.of(1), List.of(1), 1, 0, 0))));
  ShareStates states = machine.initial();
  HeapGrowth growth = HeapGrowth.NONE;

  /** -1 if the timer is not set. */
  long timerMs = -1;

  private ShareStateResult result = ShareStateResult.DONE;
  private int checkpoint;

  static StateRange range(long first, long last, DeliveryState state, int deliveries) {
    return new StateRange(first, last, state, deliveries, 0, DeadLetterCause.NONE);
  }

  Errors submit(ShareStateCommand command) {
    var decision = machine.decide(states, command, 0, image, 7);
    growth = machine.growth(command, states, decision.state());
    apply(decision);
    assertThat(decision.records())
        .as("the proof of leadership")
        .hasSize(result.error().isSuccess() ? 1 : 0);
    return result.error().error();
  }

  StoredState read(int leaderEpoch) {
    assertThat(submit(new ShareStateCommand.Read(KEY, leaderEpoch))).isEqualTo(Errors.NONE);
    return result.state().orElseThrow();
  }

  Errors write(int stateEpoch, int leaderEpoch, long start, StateRange... ranges) {
    return submit(
        new ShareStateCommand.Write(
            KEY, new StateWrite(stateEpoch, leaderEpoch, start, 0, List.of(ranges))));
  }

  void expire() {
    timerMs = -1;
    apply(machine.onTimerExpired(states, Timer.CHECKPOINT, 7));
  }

  /** A new leader must find the same share partitions in the log. */
  void failOver() {
    ShareStates before = states;
    states = machine.initial();
    log.forEach(record -> states = machine.replay(states, record));
    timerMs = -1;
    checkpoint = 0;
    apply(machine.onLoaded(states, image, 7));
    assertThat(states.partitions()).isEqualTo(before.partitions());
    assertThat(states.bytes()).isEqualTo(before.bytes());
  }

  void apply(CoordinatorDecision<ShareStates, Timer> decision) {
    assertThat(decision.records().stream().mapToInt(CoordinatorRecord::maxBytes).sum())
        .isLessThan(ShareStateMachine.MAX_MESSAGE_BYTES - 100);
    for (Effect<Timer> effect : decision.effects()) {
      switch (effect) {
        case Effect.Response<Timer> response -> result = (ShareStateResult) response.response();
        case Effect.SetTimer<Timer> set -> timerMs = set.delayMs();
        case Effect.StartTimer<Timer> start -> timerMs = timerMs < 0 ? start.delayMs() : timerMs;
        case Effect.BeginCheckpoint<Timer> _ -> checkpoint = log.size();
        case Effect.EndCheckpoint<Timer> _ -> log.subList(0, checkpoint).clear();
        default -> throw new AssertionError(effect);
      }
    }
    log.addAll(decision.records());
    states = decision.state();
  }
}
