package io.barnabas.reports.tiering;

import java.util.Optional;

/**
 * A tiered partition, as its leader sees it. If entries of its segments are lost, its coordinator
 * reports it too, with nothing but that failure.
 *
 * @param localStartOffset the first offset on the leader's disk
 * @param tieredEndOffset the offset after the last uploaded record; -1 while the list of remote
 *     segments is loading
 * @param lagBytes the closed segments that are not uploaded yet
 * @param copyBytes what a new replica copies: all that is not uploaded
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
   * A run of failed attempts.
   *
   * @param ageMs the time since the first of them
   * @param reason of the last, which may quote the object store
   */
  public record Failure(long ageMs, String reason) {}

  /** A report with nothing but a failure. */
  public static TieredPartition failing(String topic, int partition, Failure failure) {
    return new TieredPartition(topic, partition, -1, -1, -1, 0, 0, 0, 0, 0, Optional.of(failure));
  }

  /** The same report with another reason for its failure, if it has one. */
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
