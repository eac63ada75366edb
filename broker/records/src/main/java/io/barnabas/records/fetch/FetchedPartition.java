package io.barnabas.records.fetch;

import io.barnabas.replica.CompactedEnds;
import io.barnabas.replica.FetchSpec;
import io.barnabas.replica.ReadLimit;
import io.barnabas.replica.Registration;
import io.barnabas.replica.Replica;
import io.barnabas.replica.manager.Replicas;
import io.barnabas.reports.tags.TaggedField;
import java.util.Optional;
import java.util.OptionalInt;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.message.FetchRequestData.FetchPartition;
import org.jspecify.annotations.Nullable;

/**
 * A partition that a client fetches, with its fetch offset. The requested values never change: a
 * session replaces the whole object when the client changes them. The session's lock guards the
 * values of the last response.
 */
final class FetchedPartition {
  /**
   * The partition as the client names it.
   *
   * @param byId whether the topic is named by its id and its name is empty; else its id is zero
   */
  record Key(boolean byId, Uuid topicId, String topic, int partition) {
    static Key byId(Uuid topicId, int partition) {
      return new Key(true, topicId, "", partition);
    }

    static Key byName(String topic, int partition) {
      return new Key(false, Uuid.ZERO_UUID, topic, partition);
    }
  }

  private static final long NEVER_SENT = -1;

  private final Key key;
  private final long fetchOffset;
  private final int maxBytes;
  private final int currentLeaderEpoch;
  private final int lastFetchedEpoch;

  /**
   * The high watermark that a follower reports; the next two fields are its log start offset and
   * compacted end. They are ignored for consumers, some of which send meaningless zeros.
   */
  private final long knownHighWatermark;

  private final long logStart;
  private final long compactedEnd;

  /**
   * The broker ID of the follower whose compacted end was reported to the leader, or -1 until then.
   */
  private volatile int reporter = -1;

  /**
   * The partition's replica, cached while it stays readable so that a session looks it up only
   * once.
   */
  private volatile @Nullable Replica replica;

  /**
   * The last read specification, cached because the next is usually the same. It is immutable, so a
   * data race is harmless.
   */
  private @Nullable FetchSpec lastSpec;

  private @Nullable Replica listenedTo;
  private Registration registration = () -> {};
  private long sentHighWatermark = NEVER_SENT;
  private long sentLogStartOffset = NEVER_SENT;

  FetchedPartition(Key key, FetchPartition asked, boolean isFollower) {
    this.key = key;
    fetchOffset = asked.fetchOffset();
    maxBytes = Math.max(0, asked.partitionMaxBytes());
    currentLeaderEpoch = asked.currentLeaderEpoch();
    lastFetchedEpoch = asked.lastFetchedEpoch();
    knownHighWatermark = isFollower ? asked.highWatermark() : Long.MAX_VALUE;
    logStart = isFollower ? asked.logStartOffset() : -1;
    compactedEnd =
        isFollower
            ? TaggedField.COMPACTED_END.findLong(asked).orElse(CompactedEnds.NONE)
            : CompactedEnds.NONE;
  }

  Key key() {
    return key;
  }

  long fetchOffset() {
    return fetchOffset;
  }

  /** Returns the client's byte limit for this partition's records, which is never negative. */
  int maxBytes() {
    return maxBytes;
  }

  /**
   * Makes the leader check its own log for lost records if the follower's high watermark is above
   * the offset at which their logs diverge.
   */
  void reportHighWatermark(Replica leader, int follower, long divergesAt) {
    if (knownHighWatermark != Long.MAX_VALUE && knownHighWatermark > divergesAt) {
      leader.checkAgainstFollower(follower, lastFetchedEpoch, divergesAt, knownHighWatermark);
    }
  }

  /**
   * Passes the follower's compacted end offset to the leader's replica, if the fetch request has
   * one.
   */
  void reportCompactedEnd(Replica leader, int follower) {
    if (compactedEnd != CompactedEnds.NONE) {
      leader.compactedEnds().recordFollowerReport(follower, currentLeaderEpoch, compactedEnd);
      reporter = follower;
    }
  }

  /**
   * Returns the offset up to which the other replicas have compacted, for a follower that has
   * reported its own, and otherwise NONE.
   */
  long compactedByOthers() {
    Replica known = replica;
    return reporter < 0 || known == null
        ? CompactedEnds.NONE
        : known.compactedEnds().compactedEndOfOtherReplicas(reporter);
  }

  /**
   * Returns whether a follower must be sent this high watermark (KIP-1166) or log start offset,
   * because its own is lower. A DeleteRecords request may be waiting for the follower to delete
   * records.
   */
  boolean isFollowerBehindOnOffsets(long highWatermark, long logStartOffset) {
    return Math.min(highWatermark, fetchOffset) > knownHighWatermark
        || (logStart >= 0 && Math.min(logStartOffset, fetchOffset) > logStart);
  }

  /**
   * Returns this node's replica of the partition, cached while it stays readable.
   *
   * @throws ApiException if the partition is unknown or not served here
   */
  Replica replica(Replicas replicas) {
    Replica known = replica;
    if (known != null && known.isReadable()) {
      return known;
    }
    Replica found =
        key.byId()
            ? replicas.require(key.topicId(), key.partition())
            : replicas.require(new TopicPartition(key.topic(), key.partition()));
    replica = found;
    return found;
  }

  /** The name of the topic, if the client said it or a replica was found. */
  Optional<String> topic() {
    Replica known = replica;
    String name = known == null ? key.topic() : known.id().topic();
    return Optional.of(name).filter(each -> !each.isEmpty());
  }

  /** The local start offset of the replica that was found last; -1 if none was found. */
  long foundLogStart() {
    Replica known = replica;
    return known == null ? -1 : known.log().view().logStartOffset();
  }

  /**
   * Returns a sentence with the log start and end offsets of the partition's replica, to explain an
   * OFFSET_OUT_OF_RANGE error.
   */
  String describeOffsetRange() {
    Replica known = replica;
    return known == null
        ? "This node has no replica"
        : "The log start offset was %s, and the log end offset %s"
            .formatted(known.view().logStartOffset(), known.view().logEndOffset());
  }

  /**
   * Returns the specification for reading this partition, limited to the bytes left in the
   * response.
   */
  FetchSpec spec(int remainingBytes, boolean atLeastOneBatch, ReadLimit upTo, boolean leaderOnly) {
    int most = Math.min(maxBytes, remainingBytes);
    FetchSpec last = lastSpec;
    if (last != null
        && last.maxBytes() == most
        && last.atLeastOneBatch() == atLeastOneBatch
        && last.limit() == upTo
        && last.leaderOnly() == leaderOnly) {
      return last;
    }
    FetchSpec spec =
        new FetchSpec(
            fetchOffset,
            most,
            atLeastOneBatch,
            epoch(currentLeaderEpoch),
            epoch(lastFetchedEpoch),
            upTo,
            leaderOnly,
            logStart);
    lastSpec = spec;
    return spec;
  }

  private static OptionalInt epoch(int epoch) {
    return epoch < 0 ? OptionalInt.empty() : OptionalInt.of(epoch);
  }

  // --- the session's state, under the session's lock

  /**
   * Copies the cached replica, the listener and the last sent offsets from the session entry that
   * this object replaces.
   */
  void inheritSessionState(FetchedPartition before) {
    replica = before.replica;
    listenedTo = before.listenedTo;
    registration = before.registration;
    sentHighWatermark = before.sentHighWatermark;
    sentLogStartOffset = before.sentLogStartOffset;
  }

  /** Listens to this replica, and stops listening to any other. */
  void listenTo(Replica found, FetchReader reader, Runnable changed) {
    if (!found.equals(listenedTo)) {
      registration.cancel();
      registration = reader.listen(found, changed);
      listenedTo = found;
    }
  }

  void stopListening() {
    registration.cancel();
    listenedTo = null;
  }

  /**
   * Returns whether the client has all readable records and was sent this high watermark and log
   * start offset. A follower's own report is checked too, because it resets those offsets in each
   * new leader epoch.
   */
  boolean isClientUpToDate(long highWatermark, long logStartOffset, long readableEnd) {
    return highWatermark == sentHighWatermark
        && logStartOffset == sentLogStartOffset
        && fetchOffset >= readableEnd
        && !isFollowerBehindOnOffsets(highWatermark, logStartOffset);
  }

  /**
   * Returns whether the high watermark or log start offset differs from those last sent to the
   * client, and records them as sent.
   */
  boolean updateSentOffsets(long highWatermark, long logStartOffset) {
    boolean changed = highWatermark != sentHighWatermark || logStartOffset != sentLogStartOffset;
    sentHighWatermark = highWatermark;
    sentLogStartOffset = logStartOffset;
    return changed;
  }

  /**
   * Records that the client was sent an error, so that the partition is included in the next
   * response even if its offsets are unchanged.
   */
  void errorSent() {
    sentHighWatermark = NEVER_SENT;
  }
}
