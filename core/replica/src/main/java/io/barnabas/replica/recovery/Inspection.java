package io.barnabas.replica.recovery;

import io.barnabas.log.PartitionLog;
import io.barnabas.log.segment.CorruptLogException;
import io.barnabas.log.segment.LogCondition;

/** What loading a log has found. The load does not truncate or otherwise change a damaged log. */
sealed interface Inspection {
  LogCondition condition();

  /** The log is open, and can be served as it is. */
  record Intact(PartitionLog log) implements Inspection {
    @Override
    public LogCondition condition() {
      return LogCondition.INTACT;
    }
  }

  /** The log is damaged, and cannot be served until recovery has dealt with the finding. */
  record Damaged(CorruptLogException finding) implements Inspection {
    @Override
    public LogCondition condition() {
      return finding.condition();
    }
  }
}
