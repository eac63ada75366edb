package io.barnabas.bench.trial;

import java.util.Map;

/** Something that is measured on one node that started in an empty directory. */
public interface NodeMeasure extends FreshMeasure {

  /** Whether a flush before the acknowledgement matters, so that both promises take part. */
  boolean dependsOnFlushing();

  /** Whether the contenders with SASL or TLS take part. */
  default boolean takesProtected() {
    return false;
  }

  /** Does it and notes the figures. */
  void run(Trial trial) throws Exception;

  @Override
  default boolean concerns(Contender contender) {
    return contender.isDefault()
        || (contender.differsInFlushing() && dependsOnFlushing())
        || (contender.isProtected() && takesProtected());
  }

  @Override
  default void take(ContenderTurn turn) throws Exception {
    try (Trial trial = Trial.start(turn, "node", Map.of())) {
      run(trial);
    }
  }
}
