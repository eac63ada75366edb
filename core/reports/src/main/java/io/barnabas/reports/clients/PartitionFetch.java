package io.barnabas.reports.clients;

/**
 * A client's last fetch of a partition.
 *
 * @param offset the offset that it asked for
 * @param wasAtEnd whether there was nothing to read. A fetch session skips such a partition until
 *     it has new records, so {@code lastMs} may then be old although the client is still fetching
 */
public record PartitionFetch(int partition, long offset, long lastMs, boolean wasAtEnd) {}
