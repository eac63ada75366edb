package io.barnabas.bench.steady;

import io.barnabas.bench.trial.ContenderTurn;
import io.barnabas.bench.trial.Measure;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;

/**
 * A measure whose contenders all stay up. They take each load in turn, so that a slower minute of
 * the machine affects them alike, and their JVMs compile their code only once.
 *
 * @param <T> one contender's nodes, with what the measure keeps beside them
 */
abstract class WarmMeasure<T> implements Measure {
  /** Starts a contender, and pushes all that must be closed in the end. */
  abstract T start(ContenderTurn turn, Deque<AutoCloseable> started) throws Exception;

  /** Takes one repetition. */
  abstract void run(List<T> contenders) throws Exception;

  @Override
  public void takeAll(List<ContenderTurn> turns, int repetitions) throws Exception {
    Deque<AutoCloseable> started = new ArrayDeque<>();
    try {
      List<T> contenders = new ArrayList<>();
      for (ContenderTurn turn : turns) {
        contenders.add(start(turn, started));
      }
      for (int i = 0; i < repetitions && !turns.isEmpty(); i++) {
        run(contenders);
        turns.getFirst().saveResults();
      }
    } finally {
      for (AutoCloseable each : started) {
        each.close();
      }
    }
  }
}
