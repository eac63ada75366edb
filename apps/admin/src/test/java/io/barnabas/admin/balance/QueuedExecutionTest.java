package io.barnabas.admin.balance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.barnabas.admin.balance.MoveExecutor.Round;
import io.barnabas.admin.cluster.BalancerView;
import io.barnabas.balancer.plan.BalancePlan;
import io.barnabas.balancer.plan.BalancePlan.Move;
import io.barnabas.metadata.Cause;
import io.barnabas.reports.balancer.BalancerReport.Reason;
import io.barnabas.reports.balancer.BalancerReport.Watched;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.IntConsumer;
import org.apache.kafka.clients.admin.PartitionReassignment;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;

class QueuedExecutionTest {
  private static final TopicPartition ID = new TopicPartition("t", 0);
  private static final long NOW_MS = 1_000;
  private static final Round PLAN =
      new Round(
          List.of(
              new Move(ID, List.of(1), List.of(2), BalancePlan.Goal.REPLICAS, -1, List.of(), 9)),
          Map.of());

  private final List<String> told = new ArrayList<>();
  private List<Integer> replicas = List.of(1);
  private boolean isMoving;
  private boolean isPaused;
  private boolean showsQueueAtOnce = true;
  private Optional<Reason> stall = Optional.empty();
  private OptionalLong overruledMs = OptionalLong.empty();
  private int queueings;

  /** A cluster with one partition, which a script changes at each pause. */
  private final class Scripted implements BalancerClient {
    private final IntConsumer script;
    private int pauses;

    Scripted(IntConsumer script) {
      this.script = script;
    }

    @Override
    public Set<TopicPartition> queue(Cause cause, List<Move> moves) {
      queueings++;
      isMoving = showsQueueAtOnce;
      return Set.of();
    }

    @Override
    public Optional<PolledState> pollState(List<TopicPartition> partitions) {
      BalancerView view =
          new BalancerView(
              NOW_MS,
              "on",
              isPaused,
              stall,
              Optional.empty(),
              List.of(),
              List.of(),
              List.of(),
              Optional.empty(),
              0,
              isMoving ? 1 : 0,
              9,
              OptionalLong.empty(),
              0,
              List.of());
      Watched watched = new Watched("t", 0, replicas, isMoving, overruledMs);
      return Optional.of(new PolledState(view, Map.of(ID, watched)));
    }

    @Override
    public void sleepBetweenPolls() {
      script.accept(++pauses);
    }
  }

  private void run(Round first, IntConsumer script) {
    MoveExecutor.Task task =
        new MoveExecutor.Task(
            Cause.of(Cause.Type.BALANCE_REQUESTED), _ -> PLAN.moves(), (_, _) -> true);
    new QueuedExecution(new Scripted(script), told::add).run(task, first, () -> PLAN);
  }

  private void end(int on) {
    isMoving = false;
    replicas = List.of(on);
  }

  @Test
  void aDroppedMoveIsPlannedAgainDespiteAnEarlierCancellation() {
    overruledMs = OptionalLong.of(NOW_MS - 1);
    run(PLAN, pauses -> end(pauses == 1 ? 1 : 2));
    assertThat(queueings).isEqualTo(2);
    assertThat(told).endsWith("t-0 is reassigned (1 of 1)");
  }

  @Test
  void movesThatAreAlwaysDroppedFailTheCommand() {
    assertThatThrownBy(() -> run(PLAN, _ -> end(1))).hasMessageContaining("5 plans in a row");
    assertThat(queueings).isEqualTo(QueuedExecution.MAX_ROUNDS);
  }

  @Test
  void metadataThatLagsIsNotTakenForADroppedMove() {
    showsQueueAtOnce = false;
    run(PLAN, pauses -> end(pauses < 3 ? 1 : 2));
    assertThat(queueings).isOne();
  }

  @Test
  void aCancelledMoveIsNotQueuedAgain() {
    IntConsumer cancel =
        _ -> {
          end(1);
          overruledMs = OptionalLong.of(NOW_MS + 1);
        };
    assertThatThrownBy(() -> run(PLAN, cancel)).hasMessageContaining("cancelled");
    assertThat(queueings).isOne();
  }

  @Test
  void aPauseEndsTheWait() {
    assertThatThrownBy(() -> run(PLAN, _ -> isPaused = true))
        .hasMessageContaining("paused, with 1 move queued");
  }

  @Test
  void aStallIsToldAndEndsTheWaitOnlyIfItLasts() {
    stall = Optional.of(new Reason("BROKER_AWAITED", OptionalInt.of(2), "broker 2 is away"));
    run(
        PLAN,
        pauses -> {
          if (pauses == QueuedExecution.MAX_STALLED_POLLS) {
            end(2);
          }
        });
    assertThat(told).containsOnlyOnce("The balancer holds still, because broker 2 is away.");
    assertThatThrownBy(() -> run(PLAN, _ -> {}))
        .hasMessageContainingAll("The moves stay queued", "barnabas explain node 2");
  }

  @Test
  void aPartitionThatIsUnderWayGetsItsMoveAfterwards() {
    isMoving = true;
    PartitionReassignment way = new PartitionReassignment(List.of(3, 1), List.of(3), List.of(1));
    run(new Round(PLAN.moves(), Map.of(ID, way)), _ -> end(queueings == 0 ? 3 : 2));
    assertThat(queueings).isOne();
    assertThat(replicas).containsExactly(2);
  }
}
