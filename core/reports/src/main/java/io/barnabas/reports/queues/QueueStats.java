package io.barnabas.reports.queues;

import java.util.List;

/**
 * What a node's metrics read about the share partitions that it leads. Any thread may call these
 * methods, and none does I/O. Counters begin when the node starts.
 */
public interface QueueStats {
  /** The share partitions that are loaded. Their own counters begin when they are loaded. */
  List<QueuePartition> partitions();

  /** The open share sessions. */
  int sessions();

  /** The partitions in all share sessions. */
  int sessionPartitions();

  /** Counts records acknowledged with the type: 1 accept, 2 release, 3 reject, 4 renew. */
  long acknowledged(byte type);

  /** Counts records whose acquisition lock expired. */
  long lockTimeouts();

  /** Counts share partitions loaded from the share coordinator. */
  long partitionLoads();

  /** The estimated heap of share partitions and share sessions. */
  long heapBytes();

  /** The ShareFetch requests that wait for records. */
  int waitingFetches();
}
