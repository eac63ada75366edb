package io.barnabas.replica.recovery;

import io.barnabas.log.PartitionLog;
import io.barnabas.log.segment.CorruptLogException;
import io.barnabas.log.segment.LogCondition;

/** The result of loading a log without changing its tail. */
sealed interface Inspection {
  LogCondition condition();

  /** The log is open, and can be served as it is. */
  record Intact(PartitionLog log) implements Inspection {
    @Override
    public LogCondition condition() {
      return LogCondition.INTACT;
    }
  }

  /** The log cannot be served as it is. */
  record Damaged(CorruptLogException finding) implements Inspection {
    @Override
    public LogCondition condition() {
      return finding.condition();
    }
  }
}
