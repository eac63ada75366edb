package io.barnabas.tiering.state;

import io.barnabas.tiering.format.RemoteSegment;
import java.util.Comparator;

/** Looks for one of the segments that end above an offset. */
record SegmentSearch(LogKey key, Goal goal, long offset, long timestampMs) {
  enum Goal {
    /** The first segment whose greatest timestamp is at least the given one. */
    FIRST,
    GREATEST_TIMESTAMP,
    LAST
  }

  LogSummary in(TieredLogs logs) {
    TieredLog log = logs.get(key);
    return log.summary(
        switch (goal) {
          case FIRST -> log.first(offset, timestampMs);
          case GREATEST_TIMESTAMP ->
              log.segmentsEndingAbove(offset)
                  .max(Comparator.comparingLong(RemoteSegment::maxTimestampMs));
          case LAST -> log.segmentsEndingAbove(log.range().endOffset() - 1).findFirst();
        });
  }
}
