package io.barnabas.records.stream;

import io.barnabas.log.segment.LogSlice;
import io.barnabas.net.StoredRecords;
import io.barnabas.records.stream.Pacing.Urgency;
import io.barnabas.replica.CompactedEnds;
import io.barnabas.replica.FetchSpec;
import io.barnabas.replica.FollowerSubscription;
import io.barnabas.replica.ReadLimit;
import io.barnabas.replica.Registration;
import io.barnabas.replica.Replica;
import io.barnabas.replica.ReplicaRead;
import io.barnabas.replica.TrafficCounters;
import io.barnabas.replica.isr.LogBounds;
import io.barnabas.replica.link.LeaderConnector.FetchPosition;
import io.barnabas.reports.tags.TaggedField;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.Consumer;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.message.FetchRequestData.FetchPartition;
import org.apache.kafka.common.message.FetchRequestData.ReplicaState;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.apache.kafka.common.record.internal.MemoryRecords;

/**
 * One subscription in a leader's stream, with the offsets that the follower was sent. It translates
 * between the entries of messages and the replica's {@link FollowerSubscription}. The connection's
 * thread reports, and the stream's thread reads.
 */
final class StreamedPartition {
  /** Names a subscription in messages. The follower uses no ID twice in a stream. */
  record Id(Uuid topicId, int partition, long subscriptionId) {
    static Id of(Uuid topicId, FetchPartition position) {
      return new Id(
          topicId, position.partition(), TaggedField.SUBSCRIPTION_ID.findLong(position).orElse(-1));
    }

    /** Returns the entry which tells the follower that this subscription has ended. */
    PartitionData lastEntry() {
      PartitionData entry = newEntry();
      TaggedField.ENDS_SUBSCRIPTION.mark(entry);
      return entry;
    }

    private PartitionData newEntry() {
      PartitionData entry =
          new PartitionData().setPartitionIndex(partition).setRecords(MemoryRecords.EMPTY);
      TaggedField.SUBSCRIPTION_ID.putLong(entry, subscriptionId);
      return entry;
    }
  }

  private record Offsets(long highWatermark, long logStart, long compactedByOthers) {}

  private final Id id;
  private final int follower;
  private final int maxBytes;
  private final Replica replica;
  private final FollowerSubscription subscription;
  private volatile Registration listener = () -> {};
  private volatile Offsets sent;

  /** Whether the follower has consumers, which wait for each rise of the high watermark. */
  private volatile boolean awaitsHighWatermark;

  /**
   * Subscribes at a position.
   *
   * @throws ApiException if the replica refuses the subscription
   */
  StreamedPartition(Id id, Replica replica, ReplicaState follower, FetchPartition position) {
    this.id = id;
    this.replica = replica;
    this.follower = follower.replicaId();
    maxBytes = Math.max(0, position.partitionMaxBytes());
    sent = new Offsets(-1, position.logStartOffset(), CompactedEnds.NONE);
    FetchSpec spec =
        new FetchSpec(
            position.fetchOffset(),
            0,
            false,
            epoch(position.currentLeaderEpoch()),
            epoch(position.lastFetchedEpoch()),
            ReadLimit.LOG_END,
            true,
            position.logStartOffset());
    subscription = replica.subscribe(spec, follower.replicaId(), follower.replicaEpoch());
    recordDetails(position);
  }

  private static OptionalInt epoch(int epoch) {
    return epoch < 0 ? OptionalInt.empty() : OptionalInt.of(epoch);
  }

  Id id() {
    return id;
  }

  /** Returns the follower's limit for this partition's records in one response. */
  int maxBytes() {
    return maxBytes;
  }

  /** Calls back whenever this partition may have something to send, until it is closed. */
  void listen(Consumer<StreamedPartition> onChange) {
    listener = replica.onLogEnd(() -> onChange.accept(this));
  }

  void report(FetchPartition position) {
    subscription.report(
        new LogBounds(position.logStartOffset(), position.fetchOffset()),
        position.currentLeaderEpoch());
    if (subscription.isActive()) {
      recordDetails(position);
    }
  }

  void repeatLastReport() {
    subscription.repeatLastReport();
  }

  private void recordDetails(FetchPartition position) {
    awaitsHighWatermark = position.highWatermark() != FetchPosition.HIGH_WATERMARK_NOT_AWAITED;
    TaggedField.COMPACTED_END
        .findLong(position)
        .ifPresent(end ->
            replica
                .compactedEnds()
                .recordFollowerReport(follower, position.currentLeaderEpoch(), end));
  }

  /** Returns how soon this partition needs a response. It takes no lock. */
  Urgency urgency() {
    if (!subscription.isActive() || subscription.hasUnsentRecords()) {
      return Urgency.AT_ONCE;
    }
    boolean isAwaited =
        (awaitsHighWatermark && replica.highWatermark() > sent.highWatermark())
            || replica.log().view().logStartOffset() > sent.logStart();
    return isAwaited ? Urgency.AFTER_SPACING : Urgency.WITH_NEXT_RESPONSE;
  }

  /** Whether the subscription is active and has records to send. */
  boolean hasRecordsToSend() {
    return subscription.isActive() && subscription.hasUnsentRecords();
  }

  /**
   * Reads from the sent end. The first batch may exceed the limit.
   *
   * @throws ApiException if the subscription must end
   */
  FollowerSubscription.Batches read(int freeBytes) {
    return subscription.read(Math.min(maxBytes, freeBytes));
  }

  /**
   * Turns a read into an entry, which takes over its files, and advances the sent end. The result
   * is empty if the follower already has everything that the read found.
   */
  Optional<PartitionData> toEntry(FollowerSubscription.Batches batches, TrafficCounters traffic) {
    ReplicaRead read = batches.read();
    LogSlice records = read.records();
    long compacted =
        replica.log().config().isCompacted()
            ? replica.compactedEnds().compactedEndOfOtherReplicas(follower)
            : CompactedEnds.NONE;
    Offsets offsets = new Offsets(read.highWatermark(), read.logStartOffset(), compacted);
    if (records.sizeBytes() == 0) {
      read.close();
      if (offsets.equals(sent)) {
        return Optional.empty();
      }
    }
    sent = offsets;
    subscription.markSent(batches);
    PartitionData entry =
        id.newEntry()
            .setHighWatermark(read.highWatermark())
            .setLastStableOffset(read.lastStableOffset())
            .setLogStartOffset(read.logStartOffset());
    TaggedField.PREVIOUS_END.putLong(entry, batches.previousEnd());
    if (compacted != CompactedEnds.NONE) {
      TaggedField.COMPACTED_END.putLong(entry, compacted);
    }
    if (records.sizeBytes() > 0) {
      entry.setRecords(new StoredRecords(records.regions(), records.sizeBytes(), records::close));
      traffic.add(replica.id().topic(), TrafficCounters.Kind.READS, 1);
      traffic.addBytesSentToFollower(records.sizeBytes());
      replica.recordBytesSentToFollower(records.sizeBytes());
    }
    return Optional.of(entry);
  }

  /** Ends the subscription, and stops listening to the replica. Safe to repeat. */
  void close() {
    subscription.end();
    listener.cancel();
  }
}
