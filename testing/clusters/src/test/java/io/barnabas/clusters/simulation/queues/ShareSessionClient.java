package io.barnabas.clusters.simulation.queues;

import static java.util.Objects.requireNonNull;

import io.barnabas.clusters.simulation.Client;
import io.barnabas.clusters.simulation.PartitionContent;
import io.barnabas.clusters.simulation.queues.QueueLogs.Position;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.ShareAcknowledgeRequestData;
import org.apache.kafka.common.message.ShareAcknowledgeResponseData;
import org.apache.kafka.common.message.ShareFetchRequestData;
import org.apache.kafka.common.message.ShareFetchResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.requests.ShareFetchResponse;

/** A member's side of its share session with one node. Fails on a malformed response. */
final class ShareSessionClient {
  static final byte GAP = 0;
  static final byte ACCEPT = 1;
  static final byte RELEASE = 2;
  static final byte REJECT = 3;
  static final byte RENEW = 4;

  private static final int VERSION = 2;

  record Ack(Position position, byte type) {}

  /** An acquired offset. It has no value if it is a transaction's marker. */
  record Acquired(Position position, int deliveryCount, Optional<String> value) {}

  /** A response, with errors by partition. Without a response, the error is NETWORK_EXCEPTION. */
  record Reply(
      Errors error,
      Map<Integer, Errors> fetchErrors,
      Map<Integer, Errors> ackErrors,
      List<Acquired> acquired) {
    Errors ackError(int partition) {
      return error != Errors.NONE
          ? error
          : requireNonNull(ackErrors.get(partition), "an acknowledgement has no result");
    }
  }

  private record Batch(long firstOffset, List<Byte> types) {
    long lastOffset() {
      return firstOffset + types.size() - 1;
    }

    /** One type if all are the same. */
    List<Byte> wireTypes() {
      return types.stream().allMatch(types.getFirst()::equals) ? types.subList(0, 1) : types;
    }
  }

  private final Uuid topic;
  private final ShareMember member;
  private final int node;
  private final boolean recordLimit;
  private List<Integer> partitions = List.of();
  private int epoch;

  ShareSessionClient(Uuid topic, ShareMember member, int node, boolean recordLimit) {
    this.topic = topic;
    this.member = member;
    this.node = node;
    this.recordLimit = recordLimit;
  }

  int node() {
    return node;
  }

  boolean isOpen() {
    return epoch > 0;
  }

  /** Like Kafka's consumer, names only partitions that are new or have acknowledgements. */
  Reply fetch(List<Integer> wanted, int maxRecords, int waitMs, List<Ack> acks) {
    var request =
        new ShareFetchRequestData()
            .setGroupId(member.group())
            .setMemberId(member.id())
            .setShareSessionEpoch(epoch)
            .setShareAcquireMode((byte) (recordLimit ? 1 : 0))
            .setIsRenewAck(renews(acks))
            .setMaxBytes(0);
    if (!request.isRenewAck()) {
      request
          .setMaxWaitMs(waitMs)
          .setMinBytes(1)
          .setMaxBytes(1 << 19)
          .setMaxRecords(maxRecords)
          .setBatchSize(maxRecords);
    }
    Map<Integer, List<Batch>> named = batches(acks);
    wanted.stream()
        .filter(each -> !partitions.contains(each))
        .forEach(each -> named.putIfAbsent(each, List.of()));
    if (!named.isEmpty()) {
      request.topics().add(fetchTopic(named));
    }
    List<Integer> forgotten = partitions.stream().filter(each -> !wanted.contains(each)).toList();
    if (!forgotten.isEmpty()) {
      request
          .forgottenTopicsData()
          .add(
              new ShareFetchRequestData.ForgottenTopic()
                  .setTopicId(topic)
                  .setPartitions(forgotten));
    }
    partitions = wanted;
    return member
        .client()
        .ask(node, ApiKeys.SHARE_FETCH, VERSION, request, waitMs + Client.TIMEOUT_MS)
        .map(response -> fetched((ShareFetchResponseData) response, request.maxRecords()))
        .orElseGet(() -> reply(Errors.NETWORK_EXCEPTION));
  }

  private ShareFetchRequestData.FetchTopic fetchTopic(Map<Integer, List<Batch>> named) {
    var result = new ShareFetchRequestData.FetchTopic().setTopicId(topic);
    named.forEach((number, batches) -> {
      var partition = new ShareFetchRequestData.FetchPartition().setPartitionIndex(number);
      for (Batch batch : batches) {
        partition
            .acknowledgementBatches()
            .add(
                new ShareFetchRequestData.AcknowledgementBatch()
                    .setFirstOffset(batch.firstOffset())
                    .setLastOffset(batch.lastOffset())
                    .setAcknowledgeTypes(batch.wireTypes()));
      }
      result.partitions().add(partition);
    });
    return result;
  }

  private Reply fetched(ShareFetchResponseData response, int maxRecords) {
    Reply reply = reply(Errors.forCode(response.errorCode()));
    for (var each : response.responses()) {
      for (var partition : each.partitions()) {
        if (partition.errorCode() != 0) {
          reply
              .fetchErrors()
              .put(partition.partitionIndex(), Errors.forCode(partition.errorCode()));
        }
        reply
            .ackErrors()
            .put(partition.partitionIndex(), Errors.forCode(partition.acknowledgeErrorCode()));
        reply.acquired().addAll(acquired(partition));
      }
    }
    if ((recordLimit || maxRecords == 0) && reply.acquired().size() > maxRecords) {
      throw new AssertionError("more than %s records: %s".formatted(maxRecords, response));
    }
    return reply;
  }

  private static List<Acquired> acquired(ShareFetchResponseData.PartitionData partition) {
    Map<Long, String> values = new HashMap<>();
    for (RecordBatch batch : ShareFetchResponse.recordsOrFail(partition).batches()) {
      if (!batch.isControlBatch()) {
        batch.forEach(record -> values.put(record.offset(), PartitionContent.nameOf(record)));
      }
    }
    List<Acquired> all = new ArrayList<>();
    long lastOffset = -1;
    for (var range : partition.acquiredRecords()) {
      if (range.firstOffset() <= lastOffset || range.lastOffset() < range.firstOffset()) {
        throw new AssertionError("ranges overlap or descend: " + partition.acquiredRecords());
      }
      lastOffset = range.lastOffset();
      for (long offset = range.firstOffset(); offset <= lastOffset; offset++) {
        all.add(
            new Acquired(
                new Position(partition.partitionIndex(), offset),
                range.deliveryCount(),
                Optional.ofNullable(values.get(offset))));
      }
    }
    return all;
  }

  Reply acknowledge(List<Ack> acks) {
    var request =
        new ShareAcknowledgeRequestData()
            .setGroupId(member.group())
            .setMemberId(member.id())
            .setShareSessionEpoch(epoch)
            .setIsRenewAck(renews(acks));
    var named = new ShareAcknowledgeRequestData.AcknowledgeTopic().setTopicId(topic);
    for (var entry : batches(acks).entrySet()) {
      var partition =
          new ShareAcknowledgeRequestData.AcknowledgePartition().setPartitionIndex(entry.getKey());
      for (Batch batch : entry.getValue()) {
        partition
            .acknowledgementBatches()
            .add(
                new ShareAcknowledgeRequestData.AcknowledgementBatch()
                    .setFirstOffset(batch.firstOffset())
                    .setLastOffset(batch.lastOffset())
                    .setAcknowledgeTypes(batch.wireTypes()));
      }
      named.partitions().add(partition);
    }
    if (!acks.isEmpty()) {
      request.topics().add(named);
    }
    return member
        .client()
        .ask(node, ApiKeys.SHARE_ACKNOWLEDGE, VERSION, request)
        .map(response -> acknowledged((ShareAcknowledgeResponseData) response))
        .orElseGet(() -> reply(Errors.NETWORK_EXCEPTION));
  }

  /** Closes the session with its last acknowledgements. The next fetch opens another. */
  Reply close(List<Ack> acks) {
    epoch = -1;
    return acknowledge(acks);
  }

  private Reply acknowledged(ShareAcknowledgeResponseData response) {
    Reply reply = reply(Errors.forCode(response.errorCode()));
    for (var each : response.responses()) {
      for (var partition : each.partitions()) {
        reply.ackErrors().put(partition.partitionIndex(), Errors.forCode(partition.errorCode()));
      }
    }
    return reply;
  }

  /** Advances or ends the session. Returns a reply without partitions. */
  private Reply reply(Errors error) {
    epoch = error == Errors.NONE ? epoch + 1 : 0;
    if (!isOpen()) {
      partitions = List.of();
    }
    return new Reply(error, new TreeMap<>(), new TreeMap<>(), new ArrayList<>());
  }

  private static boolean renews(List<Ack> acks) {
    return acks.stream().anyMatch(ack -> ack.type() == RENEW);
  }

  /** Consecutive offsets, by partition. */
  private static Map<Integer, List<Batch>> batches(List<Ack> acks) {
    List<Ack> sorted = new ArrayList<>(acks);
    sorted.sort(Comparator.comparingLong(ack -> ack.position().offset()));
    Map<Integer, List<Batch>> all = new TreeMap<>();
    for (Ack ack : sorted) {
      List<Batch> batches = all.computeIfAbsent(ack.position().partition(), _ -> new ArrayList<>());
      if (batches.isEmpty() || batches.getLast().lastOffset() + 1 != ack.position().offset()) {
        batches.add(new Batch(ack.position().offset(), new ArrayList<>()));
      }
      batches.getLast().types().add(ack.type());
    }
    return all;
  }
}
