package io.barnabas.bench.trial;

import java.util.List;

/** Something that is measured on brokers that are started for it. */
public interface Measure {

  /** What the command line calls it. */
  String name();

  /** Whether a run that names no measures takes this one. */
  default boolean isTakenUnasked() {
    return true;
  }

  /** Whether a contender takes part: not if what sets it apart from another changes nothing. */
  boolean concerns(Contender contender);

  /** Starts the contenders, measures each this many times, notes the figures and ends them. */
  void takeAll(List<ContenderTurn> turns, int repetitions) throws Exception;
}
