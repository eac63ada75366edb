package io.barnabas.admin.balance;

import io.barnabas.admin.AdminException;
import io.barnabas.admin.balance.BalancerClient.PolledState;
import io.barnabas.admin.balance.MoveExecutor.Round;
import io.barnabas.admin.balance.MoveExecutor.Task;
import io.barnabas.admin.client.Brokers;
import io.barnabas.admin.cluster.BalancerText;
import io.barnabas.admin.cluster.BalancerView;
import io.barnabas.admin.units.Amounts;
import io.barnabas.balancer.plan.BalancePlan.Move;
import io.barnabas.reports.balancer.BalancerQuery;
import io.barnabas.reports.balancer.BalancerReport.Reason;
import io.barnabas.reports.balancer.BalancerReport.Watched;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.apache.kafka.common.TopicPartition;

/**
 * Hands moves to the active controller, and only watches them. So nothing is lost or left behind if
 * this process ends. For one use by one thread.
 */
final class QueuedExecution {
  static final int MAX_ROUNDS = 5;

  /**
   * The number of polls (one minute) for which a stalled balancer, or no response from any broker,
   * is tolerated. A restart takes less time.
   */
  static final long MAX_STALLED_POLLS = 60_000 / BalancerClient.PAUSE_MS;

  /**
   * The number of polls for which the brokers' metadata may still lack a move that the controller
   * has queued.
   */
  private static final long METADATA_LAG_POLLS = Brokers.METADATA_LAG_MS / BalancerClient.PAUSE_MS;

  /** The number of polls between two progress lines about the remaining bytes. */
  private static final int POLLS_PER_PROGRESS_LINE = 8;

  private final BalancerClient balancer;
  private final Consumer<String> progress;

  /** The replicas that each awaited partition is to have, in the order of the moves. */
  private final Map<TopicPartition, List<Integer>> awaited = new LinkedHashMap<>();

  /** The moves that this process has queued, and that no broker has shown yet. */
  private final Set<TopicPartition> unseen = new HashSet<>();

  private long beganMs;
  private int done;
  private boolean isPlanOutdated;
  private int stalledPolls;

  QueuedExecution(BalancerClient balancer, Consumer<String> progress) {
    this.balancer = balancer;
    this.progress = progress;
  }

  /**
   * Queues the moves at the controller and blocks until they have completed. Plans again if the
   * controller has dropped some.
   *
   * @throws AdminException if the balancer is paused or stays stalled, or an operator has cancelled
   *     a move
   */
  void run(Task task, Round first, Supplier<Round> planAgain) {
    Round round = first;
    for (int rounds = 1; ; rounds++) {
      queueMoves(task, round);
      awaitMoves();
      if (!isPlanOutdated) {
        return;
      } else if (rounds == MAX_ROUNDS) {
        throw new AdminException(
            "The controller has dropped moves of %s plans in a row. See 'barnabas explain cluster'."
                .formatted(MAX_ROUNDS));
      }
      progress.accept("The cluster has changed since the plan was made. Planning again.");
      round = planAgain.get();
    }
  }

  /**
   * Queues the moves of one plan at the controller. A partition that is already moving keeps that
   * move, and gets its new move with the next plan.
   */
  private void queueMoves(Task task, Round round) {
    round
        .underWay()
        .forEach((id, way) -> {
          if (task.concerns().test(id, way)) {
            awaited.put(id, BalanceExecution.targetReplicas(way));
          }
        });
    List<Move> moves = round.moves().stream().filter(it -> !awaited.containsKey(it.id())).toList();
    isPlanOutdated = moves.size() < round.moves().size();
    BalancerView before = pollUntilResponse(List.of()).balancer();
    beganMs = before.timeMs();
    if (moves.isEmpty()) {
      return;
    } else if (before.isPaused()) {
      throw new AdminException(
          "The balancer is paused, so no move was queued. "
              + BalancerText.sentence(BalancerText.resumeStep()));
    }
    Set<TopicPartition> refused = balancer.queue(task.cause(), moves);
    isPlanOutdated |= !refused.isEmpty();
    for (Move move : moves) {
      if (!refused.contains(move.id())) {
        awaited.put(move.id(), move.to());
        unseen.add(move.id());
      }
    }
    progress.accept(
        "%s queued. The controller goes on if this command is interrupted."
            .formatted(Amounts.countIs(unseen.size(), "move")));
  }

  private void awaitMoves() {
    for (int looks = 1; !awaited.isEmpty(); looks++) {
      List<TopicPartition> next =
          awaited.keySet().stream().limit(BalancerQuery.MAX_WATCHED).toList();
      PolledState look = pollUntilResponse(next);
      for (TopicPartition id : next) {
        updateMoveState(
            id, Optional.ofNullable(look.watched().get(id)), looks <= METADATA_LAG_POLLS);
      }
      if (next.stream().anyMatch(awaited::containsKey)) {
        requireProgress(look.balancer());
        if (looks % POLLS_PER_PROGRESS_LINE == 0 && stalledPolls == 0) {
          progress.accept(
              BalancerText.progress(look.balancer())
                  .orElse(Amounts.countIs(awaited.size(), "partition") + " being reassigned."));
        }
        balancer.sleepBetweenPolls();
      }
    }
  }

  private PolledState pollUntilResponse(List<TopicPartition> partitions) {
    for (int looks = 0; looks < MAX_STALLED_POLLS; looks++) {
      Optional<PolledState> look = balancer.pollState(partitions);
      if (look.isPresent()) {
        return look.get();
      }
      balancer.sleepBetweenPolls();
    }
    throw new AdminException("No broker responds. Queued moves go on when the cluster is back.");
  }

  private void updateMoveState(TopicPartition id, Optional<Watched> now, boolean mayLag) {
    if (now.filter(Watched::isMoving).isPresent()) {
      unseen.remove(id);
    } else if (now.isEmpty()) {
      stopAwaiting(id);
      progress.accept("%s does not exist any more.".formatted(id));
    } else if (now.get().replicas().equals(awaited.get(id))) {
      stopAwaiting(id);
      done++;
      progress.accept("%s is reassigned (%s of %s)".formatted(id, done, done + awaited.size()));
    } else if (now.get().overruledMs().orElse(Long.MIN_VALUE) >= beganMs) {
      throw new AdminException(
          "An operator cancelled or replaced the move of %s. See 'barnabas cluster moves'."
              .formatted(id));
    } else if (!mayLag || !unseen.contains(id)) {
      stopAwaiting(id);
      isPlanOutdated = true;
    }
  }

  private void stopAwaiting(TopicPartition id) {
    awaited.remove(id);
    unseen.remove(id);
  }

  /**
   * Throws if moves are queued at a paused balancer, or if the balancer has been stalled for a
   * minute. Running moves complete even during a pause, so they alone are no reason to fail.
   */
  private void requireProgress(BalancerView view) {
    if (view.isPaused() && view.queued() > 0) {
      throw new AdminException(
          "The balancer is paused, with %s queued. %s"
              .formatted(
                  Amounts.count(view.queued(), "move"),
                  BalancerText.sentence(BalancerText.resumeStep())));
    }
    Optional<Reason> stall = BalancerText.stall(view).filter(_ -> view.hasMoves());
    stalledPolls = stall.isPresent() ? stalledPolls + 1 : 0;
    if (stalledPolls == POLLS_PER_PROGRESS_LINE) {
      progress.accept(BalancerText.describeStall(stall.orElseThrow()));
    } else if (stalledPolls > MAX_STALLED_POLLS) {
      throw new AdminException(
          "%s The moves stay queued. %s"
              .formatted(
                  BalancerText.describeStall(stall.orElseThrow()),
                  BalancerText.sentence(BalancerText.remedy(stall.orElseThrow()))));
    }
  }
}
