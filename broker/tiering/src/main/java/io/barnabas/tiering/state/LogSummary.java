package io.barnabas.tiering.state;

import io.barnabas.replica.remote.TieredRange;
import io.barnabas.tiering.format.RemoteSegment;
import java.util.Optional;

/**
 * What other nodes know of a {@link TieredLog}. Its size does not depend on the log's.
 *
 * @param segment the one that a search has found; after a change, the oldest
 * @param mayLackOlder whether entries below the log start may be lost, rather than deleted
 */
public record LogSummary(
    long session,
    TieredRange range,
    int segmentCount,
    long sizeBytes,
    Optional<RemoteSegment> segment,
    boolean mayLackOlder) {
  /** Sessions and offsets only grow, unless the list loses entries or gets them back. */
  public boolean isOlderThan(LogSummary other) {
    return session < other.session()
        || range.startOffset() < other.range().startOffset()
        || range.endOffset() < other.range().endOffset();
  }
}
