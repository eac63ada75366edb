package io.barnabas.reports.node;

/**
 * The numbers of partitions of a topic or a cluster, by their health.
 *
 * @param offline those without a leader
 * @param underReplicated those with a leader, and a replica outside the ISR that no reassignment is
 *     adding
 * @param underMinIsr those with a leader that refuses acks=all
 */
public record PartitionCounts(
    int total, int offline, int underReplicated, int underMinIsr, int reassigning) {
  public static final PartitionCounts NONE = new PartitionCounts(0, 0, 0, 0, 0);

  public PartitionCounts plus(PartitionCounts other) {
    return new PartitionCounts(
        total + other.total,
        offline + other.offline,
        underReplicated + other.underReplicated,
        underMinIsr + other.underMinIsr,
        reassigning + other.reassigning);
  }
}
