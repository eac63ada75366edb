package io.barnabas.replica.remote;

import io.barnabas.log.partition.OffsetAndTimestamp;
import java.util.Optional;

/**
 * What reads of the local log need to know about a partition's older records in tiered storage, if
 * it has any.
 */
public interface RemotePrefix {
  /**
   * Returns the partition's log start offset, including the records in tiered storage. A follower
   * may know only a lower bound.
   */
  long startOffset(long localStart);

  /**
   * Returns the last tiered offset, or the next offset to upload, for a ListOffsets request. It is
   * empty on followers, which do not know them.
   *
   * @param kind the special timestamp of ListOffsets that selects one of the two
   */
  Optional<OffsetAndTimestamp> tieredBoundaryOffset(long kind);

  /**
   * Returns the bytes that a new replica would have to copy. On a leader those are the bytes that
   * are not uploaded yet, and on a follower the size of the whole local log.
   */
  long bytesToCopy();
}
