package io.barnabas.bench.trial;

import java.util.Map;

/** Something that is measured on one node that started in an empty directory. */
public interface NodeMeasure extends FreshMeasure {

  /** Does it and notes the figures. */
  void run(Trial trial) throws Exception;

  @Override
  default boolean concerns(Contender contender) {
    return contender.isDefault();
  }

  @Override
  default void take(ContenderTurn turn) throws Exception {
    try (Trial trial = Trial.start(turn, "node", Map.of())) {
      run(trial);
    }
  }
}
