package io.barnabas.mirror.copy;

import io.barnabas.world.Connection;
import io.barnabas.world.Listener;
import io.barnabas.world.World;
import java.io.EOFException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.SequencedMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.message.ApiVersionsResponseData.ApiVersion;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchRequestData.FetchPartition;
import org.apache.kafka.common.message.FetchRequestData.ForgottenTopic;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.FetchResponseData.FetchableTopicResponse;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.apache.kafka.common.message.ListOffsetsRequestData;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsPartition;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsTopic;
import org.apache.kafka.common.message.ListOffsetsResponseData;
import org.apache.kafka.common.message.ListOffsetsResponseData.ListOffsetsPartitionResponse;
import org.apache.kafka.common.message.ListOffsetsResponseData.ListOffsetsTopicResponse;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseBroker;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponsePartition;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseTopic;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.requests.ListOffsetsRequest;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.requests.RequestUtils;
import org.apache.kafka.common.utils.internals.ByteBufferOutputStream;

/**
 * A broker with the protocol versions and the habits of Kafka 2.8, whose log a test writes. All
 * partitions of its one topic have the same batches.
 */
final class FakeSource {
  static final String TOPIC = "orders";
  static final String ADDRESS = "source:9092";

  private final World world;
  private final int partitions;
  private final NavigableMap<Long, MemoryRecords> byLastOffset = new TreeMap<>();
  private final List<FetchRequestData> fetches = new ArrayList<>();
  private Uuid topicId = new Uuid(7, 7);
  private long start;
  private int epoch;
  private int nextThrottleMs;

  /** A connection's fetch session. */
  private record Session(
      SequencedMap<Integer, FetchPartition> wanted, Map<Integer, PartitionData> told) {}

  FakeSource(World world, int partitions) throws IOException {
    this.world = world;
    this.partitions = partitions;
    Listener listener = world.network().listen(new InetSocketAddress(9092));
    world.threads().startVirtual("accept", () -> accept(listener));
  }

  Uuid topicId() {
    return topicId;
  }

  List<FetchRequestData> fetches() {
    return fetches;
  }

  void add(MemoryRecords... batches) {
    for (MemoryRecords each : batches) {
      byLastOffset.put(each.lastBatch().orElseThrow().lastOffset(), each);
    }
  }

  void remove(long from, long upTo) {
    byLastOffset.subMap(from, upTo).clear();
  }

  void startAt(long offset) {
    start = offset;
    remove(0, offset);
  }

  void leadIn(int leaderEpoch) {
    epoch = leaderEpoch;
  }

  void recreate() {
    topicId = new Uuid(8, 8);
    epoch++;
  }

  void throttleNextFetch(int ms) {
    nextThrottleMs = ms;
  }

  long end() {
    return byLastOffset.isEmpty() ? start : byLastOffset.lastKey() + 1;
  }

  /** The bytes from an offset's batch on, cut off at the limit unless that is in the first one. */
  MemoryRecords read(long offset, int maxBytes) {
    ByteBufferOutputStream out = new ByteBufferOutputStream(0);
    for (MemoryRecords each : byLastOffset.tailMap(offset).values()) {
      int freeBytes = out.position() == 0 ? Integer.MAX_VALUE : maxBytes - out.position();
      out.write(each.buffer().limit(Math.clamp(freeBytes, 0, each.sizeInBytes())));
    }
    return MemoryRecords.readableRecords(out.buffer().flip());
  }

  private void accept(Listener listener) {
    try {
      while (true) {
        Connection connection = listener.accept();
        world.threads().startVirtual("serve", () -> serve(connection));
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private void serve(Connection connection) {
    Session session = new Session(new LinkedHashMap<>(), new HashMap<>());
    try {
      while (true) {
        ByteBuffer frame = receive(connection, receive(connection, Integer.BYTES).getInt());
        RequestHeader header = RequestHeader.parse(frame);
        ApiMessage request = header.apiKey().messageType.newRequest();
        request.read(new ByteBufferAccessor(frame), header.apiVersion());
        var head = header.toResponseHeader();
        ByteBuffer response =
            RequestUtils.serialize(
                head.data(), head.headerVersion(), response(request, session), header.apiVersion());
        connection.write(
            ByteBuffer.allocate(Integer.BYTES).putInt(0, response.remaining()), response);
      }
    } catch (IOException e) {
      connection.close();
    }
  }

  private static ByteBuffer receive(Connection connection, int length) throws IOException {
    ByteBuffer bytes = ByteBuffer.allocate(length);
    while (bytes.hasRemaining()) {
      if (connection.read(bytes) < 0) {
        throw new EOFException();
      }
    }
    return bytes.flip();
  }

  private ApiMessage response(ApiMessage request, Session session) {
    return switch (request) {
      case ApiVersionsRequestData _ -> versions();
      case MetadataRequestData _ -> metadata();
      case ListOffsetsRequestData list -> offsets(list.topics().getFirst());
      case FetchRequestData fetch -> fetch(fetch, session);
      default -> throw new AssertionError("A consumer does not send " + request);
    };
  }

  private static ApiMessage versions() {
    var response = new ApiVersionsResponseData();
    new TreeMap<>(Map.of(ApiKeys.FETCH, 12, ApiKeys.METADATA, 11, ApiKeys.LIST_OFFSETS, 6))
        .forEach((api, newest) ->
            response
                .apiKeys()
                .add(new ApiVersion().setApiKey(api.id).setMaxVersion(newest.shortValue())));
    return response;
  }

  private ApiMessage metadata() {
    var topic = new MetadataResponseTopic().setName(TOPIC).setTopicId(topicId);
    for (int i = 0; i < partitions; i++) {
      topic
          .partitions()
          .add(new MetadataResponsePartition().setPartitionIndex(i).setLeaderEpoch(epoch));
    }
    var response = new MetadataResponseData().setClusterId("source");
    response.brokers().add(new MetadataResponseBroker().setHost("source").setPort(9092));
    response.topics().add(topic);
    return response;
  }

  private ApiMessage offsets(ListOffsetsTopic asked) {
    var topic = new ListOffsetsTopicResponse().setName(TOPIC);
    for (ListOffsetsPartition each : asked.partitions()) {
      topic
          .partitions()
          .add(
              new ListOffsetsPartitionResponse()
                  .setPartitionIndex(each.partitionIndex())
                  .setOffset(
                      each.timestamp() == ListOffsetsRequest.EARLIEST_TIMESTAMP ? start : end()));
    }
    return new ListOffsetsResponseData().setTopics(List.of(topic));
  }

  private ApiMessage fetch(FetchRequestData request, Session session) {
    fetches.add(request);
    if (request.sessionEpoch() == 0) {
      session.wanted().clear();
      session.told().clear();
    }
    request
        .topics()
        .forEach(topic ->
            topic.partitions().forEach(each -> session.wanted().put(each.partition(), each)));
    for (ForgottenTopic topic : request.forgottenTopicsData()) {
      topic.partitions().forEach(session.wanted()::remove);
      topic.partitions().forEach(session.told()::remove);
    }
    var response = new FetchResponseData().setSessionId(1).setThrottleTimeMs(nextThrottleMs);
    if (nextThrottleMs > 0) {
      nextThrottleMs = 0;
      return response;
    }
    var topic = new FetchableTopicResponse().setTopic(TOPIC);
    int freeBytes = request.maxBytes();
    for (FetchPartition each : List.copyOf(session.wanted().values())) {
      PartitionData data = state(each);
      boolean hasChanged = !data.equals(session.told().put(each.partition(), state(each)));
      boolean isGood = data.errorCode() == 0 && data.divergingEpoch().endOffset() < 0;
      if (isGood && freeBytes > 0 && each.fetchOffset() < end()) {
        data.setRecords(read(each.fetchOffset(), Math.min(freeBytes, each.partitionMaxBytes())));
        freeBytes -= data.records().sizeInBytes();
        session.wanted().putLast(each.partition(), each);
      }
      if (hasChanged || !isGood || data.records().sizeInBytes() > 0) {
        topic.partitions().add(data);
      }
    }
    if (topic.partitions().isEmpty()) {
      world.threads().sleep(TimeUnit.MILLISECONDS.toNanos(request.maxWaitMs()));
    }
    return response.setResponses(List.of(topic));
  }

  private PartitionData state(FetchPartition asked) {
    var data =
        new PartitionData()
            .setPartitionIndex(asked.partition())
            .setHighWatermark(-1)
            .setRecords(MemoryRecords.EMPTY);
    long epochEnd =
        byLastOffset.values().stream()
            .map(MemoryRecords::firstBatch)
            .filter(batch -> batch.partitionLeaderEpoch() > asked.lastFetchedEpoch())
            .mapToLong(RecordBatch::baseOffset)
            .findFirst()
            .orElse(end());
    if (asked.currentLeaderEpoch() != epoch) {
      return data.setErrorCode(Errors.FENCED_LEADER_EPOCH.code());
    }
    if (asked.lastFetchedEpoch() >= 0 && epochEnd < asked.fetchOffset()) {
      data.divergingEpoch().setEpoch(asked.lastFetchedEpoch()).setEndOffset(epochEnd);
    } else if (asked.fetchOffset() < start || asked.fetchOffset() > end()) {
      return data.setErrorCode(Errors.OFFSET_OUT_OF_RANGE.code());
    }
    return data.setHighWatermark(end()).setLogStartOffset(start);
  }
}
