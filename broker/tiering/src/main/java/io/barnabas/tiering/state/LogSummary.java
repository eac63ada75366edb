package io.barnabas.tiering.state;

import io.barnabas.replica.remote.TieredRange;
import io.barnabas.tiering.format.RemoteSegment;
import java.util.Optional;

/**
 * A fixed-size summary of a partition's remote segments ({@link TieredLog}), which the coordinator
 * sends to other nodes.
 *
 * @param segment the segment that a search has found; after a change, the oldest one
 * @param mayLackOlder whether entries below the log start may be lost, rather than deleted
 */
public record LogSummary(
    long session,
    TieredRange range,
    int segmentCount,
    long sizeBytes,
    Optional<RemoteSegment> segment,
    boolean mayLackOlder) {
  /**
   * Returns whether this summary has a lower session, start offset or end offset than another.
   * These only grow, unless the list loses entries or gets them back.
   */
  public boolean isOlderThan(LogSummary other) {
    return session < other.session()
        || range.startOffset() < other.range().startOffset()
        || range.endOffset() < other.range().endOffset();
  }
}
