package io.barnabas.reports.tiering;

import java.util.Optional;

/**
 * The state of a tiered partition, as its leader sees it. If entries of its segments are lost, its
 * coordinator reports the partition too, with nothing but that failure.
 *
 * @param localStartOffset the first offset on the leader's disk
 * @param tieredEndOffset the offset after the last uploaded record; -1 while the list of remote
 *     segments is loading
 * @param lagBytes the size of the closed segments that are not uploaded yet
 * @param copyBytes how much a new replica must copy: everything that is not uploaded
 * @param failure present once uploads, reads, retention or the loading have failed for a few
 *     seconds
 */
public record TieredPartition(
    String topic,
    int partition,
    long logStartOffset,
    long localStartOffset,
    long tieredEndOffset,
    long remoteBytes,
    int remoteSegments,
    long lagBytes,
    int lagSegments,
    long copyBytes,
    Optional<Failure> failure) {
  /**
   * A series of consecutive failures of a partition's tiering.
   *
   * @param ageMs the time since the first failure
   * @param reason the reason of the last failure, which may quote the object store
   */
  public record Failure(long ageMs, String reason) {}

  /** Returns a report on a partition that has only a failure, and no offsets or sizes. */
  public static TieredPartition failing(String topic, int partition, Failure failure) {
    return new TieredPartition(topic, partition, -1, -1, -1, 0, 0, 0, 0, 0, Optional.of(failure));
  }

  /** Returns a copy in which the failure, if there is one, has another reason. */
  public TieredPartition withReason(String reason) {
    return new TieredPartition(
        topic,
        partition,
        logStartOffset,
        localStartOffset,
        tieredEndOffset,
        remoteBytes,
        remoteSegments,
        lagBytes,
        lagSegments,
        copyBytes,
        failure.map(each -> new Failure(each.ageMs(), reason)));
  }
}
