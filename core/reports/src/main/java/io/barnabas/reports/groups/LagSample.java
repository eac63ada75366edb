package io.barnabas.reports.groups;

/**
 * A group's progress at one time, summed over the partitions with a committed offset.
 *
 * @param lag the offsets between the committed ones and the high watermarks
 * @param committed the sum of the committed offsets
 */
public record LagSample(long timeMs, long lag, long committed, int partitions) {
  /** Returns whether nothing was produced or committed between this sample and the other. */
  public boolean hasSameProgressAs(LagSample other) {
    return lag == other.lag && committed == other.committed && partitions == other.partitions;
  }
}
