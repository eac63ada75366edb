package io.barnabas.reports.queues;

import io.barnabas.reports.Query;
import java.util.Optional;

/**
 * Asks a node for the share partitions that it leads and has loaded. Groups and topics that the
 * caller may not describe are omitted.
 *
 * @param group empty for all share groups
 * @param suspectsOnly selects only the partitions whose records are {@linkplain
 *     QueuePartition#needsAttention held up or discarded}. An older release ignores it
 */
public record QueuesQuery(Optional<String> group, boolean suspectsOnly)
    implements Query<QueuesReport> {}
