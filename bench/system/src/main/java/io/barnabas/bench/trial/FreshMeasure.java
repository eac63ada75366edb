package io.barnabas.bench.trial;

import io.barnabas.harness.Directories;
import java.util.List;

/** A measure that starts a contender anew for each repetition. */
public interface FreshMeasure extends Measure {
  /** Starts the contender, measures it, notes the figures and ends it. */
  void take(ContenderTurn turn) throws Exception;

  @Override
  default void takeAll(List<ContenderTurn> turns, int repetitions) throws Exception {
    for (int repetition = 1; repetition <= repetitions; repetition++) {
      for (ContenderTurn turn : turns) {
        System.err.printf("%s, %s, turn %s%n", name(), turn.contender(), repetition);
        take(turn);
        turn.saveResults();
        Directories.delete(turn.directory());
      }
    }
  }
}
