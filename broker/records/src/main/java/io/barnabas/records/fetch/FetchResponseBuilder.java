package io.barnabas.records.fetch;

import io.barnabas.api.CurrentLeaders;
import io.barnabas.api.LegacyErrors;
import io.barnabas.log.segment.LogSlice;
import io.barnabas.metadata.MetadataRecord;
import io.barnabas.net.Call;
import io.barnabas.net.StoredRecords;
import io.barnabas.replica.CompactedEnds;
import io.barnabas.replica.ReplicaRead;
import io.barnabas.reports.tags.TaggedField;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.FetchResponseData.AbortedTransaction;
import org.apache.kafka.common.message.FetchResponseData.EpochEndOffset;
import org.apache.kafka.common.message.FetchResponseData.FetchableTopicResponse;
import org.apache.kafka.common.message.FetchResponseData.LeaderIdAndEpoch;
import org.apache.kafka.common.message.FetchResponseData.NodeEndpoint;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.requests.FetchMetadata;
import org.jspecify.annotations.Nullable;

/** Builds the response to a fetch. Each read that it gets ends up in the response, or is closed. */
final class FetchResponseBuilder {
  private static final int FIRST_WITH_LEADERS = 16;

  private final Call call;
  private final CurrentLeaders leaders;
  private final boolean committedOnly;
  private final FetchResponseData response = new FetchResponseData();
  private @Nullable FetchableTopicResponse topic;

  /**
   * Creates the builder for one fetch request.
   *
   * @param committedOnly whether the client is read_committed, and so gets the list of aborted
   *     transactions
   */
  FetchResponseBuilder(Call call, CurrentLeaders leaders, boolean committedOnly) {
    this.call = call;
    this.leaders = leaders;
    this.committedOnly = committedOnly;
  }

  /** Builds a fetch response that has only a top-level error, such as for an invalid session. */
  static FetchResponseData refusal(Errors error, int sessionId) {
    return new FetchResponseData().setErrorCode(error.code()).setSessionId(sessionId);
  }

  /**
   * Builds a response with all partitions, and opens a fetch session if the client wants one and
   * there is capacity.
   *
   * @param broker the follower's broker ID; empty for other clients
   */
  FetchResponseData full(
      FetchContext.Full context, FetchResult result, FetchSessions sessions, OptionalInt broker) {
    Optional<FetchSession> session =
        context.opensSession()
            ? sessions.open(context.fetched(), context.usesTopicIds(), broker)
            : Optional.empty();
    session.ifPresent(s -> s.locked(() -> markOffsetsSent(result)));
    for (int i = 0; i < result.size(); i++) {
      add(result, i);
    }
    return response.setSessionId(
        session.map(FetchSession::id).orElse(FetchMetadata.INVALID_SESSION_ID));
  }

  private static boolean markOffsetsSent(FetchResult result) {
    boolean any = false;
    for (int i = 0; i < result.size(); i++) {
      any |= checkChangedAndMarkSent(result, i);
    }
    return any;
  }

  /**
   * Builds a response with only the session's partitions that have records, errors or changed
   * offsets.
   */
  FetchResponseData incremental(FetchContext.Incremental context, FetchResult result) {
    FetchSession session = context.session();
    boolean current =
        session.locked(() -> {
          if (session.epoch() != context.nextEpoch()) {
            return false;
          }
          addChangedPartitions(result);
          return true;
        });
    if (!current) {
      result.close();
      return refusal(Errors.INVALID_FETCH_SESSION_EPOCH, session.id());
    }
    return response.setSessionId(session.id());
  }

  private void addChangedPartitions(FetchResult result) {
    for (int i = 0; i < result.size(); i++) {
      ReplicaRead read = result.read(i);
      if (checkChangedAndMarkSent(result, i)) {
        add(result, i);
      } else if (read != null) {
        read.close();
      }
    }
  }

  /**
   * Returns whether a partition must be in an incremental response, because it has records, an
   * error or changed offsets. Also records those offsets as sent.
   */
  private static boolean checkChangedAndMarkSent(FetchResult result, int index) {
    FetchedPartition partition = result.partition(index);
    ReplicaRead read = result.read(index);
    if (read == null) {
      partition.errorSent();
      return true;
    }
    return partition.updateSentOffsets(read.highWatermark(), read.logStartOffset())
        || partition.isFollowerBehindOnOffsets(read.highWatermark(), read.logStartOffset())
        || read.records().sizeBytes() > 0
        || read.divergingEpoch().isPresent()
        || result.nearerReplica(index) != FetchResult.NONE_NEARER;
  }

  private void add(FetchResult result, int index) {
    FetchedPartition.Key key = result.partition(index).key();
    ReplicaRead read = result.read(index);
    Errors error =
        LegacyErrors.translateForVersion(ApiKeys.FETCH, call.version(), result.error(index));
    PartitionData data =
        new PartitionData().setPartitionIndex(key.partition()).setErrorCode(error.code());
    if (read == null) {
      data.setHighWatermark(-1)
          .setLogStartOffset(result.logStartOffset(index))
          .setRecords(MemoryRecords.EMPTY);
      if (call.version() >= FIRST_WITH_LEADERS) {
        addLeader(key, error, data);
      }
    } else {
      fill(data, read);
      data.setPreferredReadReplica(result.nearerReplica(index));
      long compactedEnd = result.partition(index).compactedByOthers();
      if (compactedEnd != CompactedEnds.NONE) {
        TaggedField.COMPACTED_END.putLong(data, compactedEnd);
      }
    }
    topic(key).partitions().add(data);
  }

  private void fill(PartitionData data, ReplicaRead read) {
    data.setHighWatermark(read.highWatermark())
        .setLastStableOffset(read.lastStableOffset())
        .setLogStartOffset(read.logStartOffset())
        .setAbortedTransactions(committedOnly ? aborted(read) : null);
    if (read.divergingEpoch().isPresent()) {
      data.setDivergingEpoch(
          new EpochEndOffset()
              .setEpoch(read.divergingEpoch().get().epoch())
              .setEndOffset(read.divergingEpoch().get().endOffset()));
    }
    if (read.records().sizeBytes() > 0) {
      LogSlice slice = read.records();
      data.setRecords(new StoredRecords(slice.regions(), slice.sizeBytes(), slice::close));
    } else {
      read.close();
      data.setRecords(MemoryRecords.EMPTY);
    }
  }

  /**
   * Returns a read's aborted transactions, sorted by first offset. kafkajs relies on that order,
   * although Kafka does not promise it.
   */
  private static List<AbortedTransaction> aborted(ReplicaRead read) {
    return read.records().abortedTransactions().stream()
        .map(one ->
            new AbortedTransaction()
                .setProducerId(one.producerId())
                .setFirstOffset(one.firstOffset()))
        .sorted(Comparator.comparingLong(AbortedTransaction::firstOffset))
        .toList();
  }

  /**
   * Returns the response's last topic entry if it is for the partition's topic, and otherwise
   * appends a new one.
   */
  private FetchableTopicResponse topic(FetchedPartition.Key key) {
    FetchableTopicResponse last = topic;
    if (last != null && last.topicId().equals(key.topicId()) && last.topic().equals(key.topic())) {
      return last;
    }
    FetchableTopicResponse next =
        new FetchableTopicResponse()
            .setTopicId(key.topicId())
            .setTopic(key.topic())
            .setPartitions(new ArrayList<>());
    response.responses().add(next);
    topic = next;
    return next;
  }

  private void addLeader(FetchedPartition.Key key, Errors error, PartitionData data) {
    if (error != Errors.NOT_LEADER_OR_FOLLOWER && error != Errors.FENCED_LEADER_EPOCH) {
      return;
    }
    CurrentLeaders.Leader leader =
        leaders.leader(key.topicId(), key.topic(), key.partition(), call.client().listenerName());
    data.setCurrentLeader(
        new LeaderIdAndEpoch().setLeaderId(leader.id()).setLeaderEpoch(leader.epoch()));
    if (leader.endpoint().isPresent() && response.nodeEndpoints().find(leader.id()) == null) {
      MetadataRecord.Endpoint endpoint = leader.endpoint().get();
      response
          .nodeEndpoints()
          .add(
              new NodeEndpoint()
                  .setNodeId(leader.id())
                  .setHost(endpoint.host())
                  .setPort(endpoint.port())
                  .setRack(leader.rack().orElse(null)));
    }
  }
}
