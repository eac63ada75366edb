package io.barnabas.reports.tiering;

import java.util.List;

/**
 * What a node's metrics read about tiered storage. Any thread may call these methods, and none does
 * I/O. Counters begin when the node starts.
 */
public interface TieringStats {
  /** Counts one kind of call to the object store. */
  record Traffic(long requests, long bytes, long errors) {}

  /** The tiered partitions that this node leads. */
  List<TieredPartition> partitions();

  Traffic copies();

  Traffic fetches();

  Traffic deletions();

  /** The heap that cached remote records take. */
  long cacheBytes();
}
