package io.barnabas.replica.remote;

import io.barnabas.log.partition.OffsetAndTimestamp;
import java.util.Optional;

/** What local reads need to know of a partition's records in remote storage, if it has any. */
public interface RemotePrefix {
  /** The partition's log start offset. A follower may know only a lower bound. */
  long startOffset(long localStart);

  /**
   * The last remote offset, or the next one to upload. Only the leader knows them.
   *
   * @param kind the special timestamp of ListOffsets that asks for one of them
   */
  Optional<OffsetAndTimestamp> boundary(long kind);

  /** The bytes that a new replica copies from this leader; all bytes of a follower. */
  long bytesToCopy();
}
