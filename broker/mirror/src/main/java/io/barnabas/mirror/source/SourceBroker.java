package io.barnabas.mirror.source;

import io.barnabas.net.peers.PeerLine;
import io.barnabas.world.Printable;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.IntFunction;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.ListOffsetsRequestData;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsPartition;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsTopic;
import org.apache.kafka.common.message.ListOffsetsResponseData;
import org.apache.kafka.common.message.ListOffsetsResponseData.ListOffsetsPartitionResponse;
import org.apache.kafka.common.message.ListOffsetsResponseData.ListOffsetsTopicResponse;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ListOffsetsRequest;

/** A connection to one broker of a source. For one thread; any may close it. */
public final class SourceBroker implements AutoCloseable {
  /** The longest time for which a request may ask the broker to delay its response. */
  public static final int MAX_WAIT_MS = 500;

  private static final int MAX_ERROR_CHARACTERS = 300;
  private static final int LIST_OFFSETS_VERSION = 6;

  private final InetSocketAddress address;
  private final PeerLine line;
  private final ResponseMemory.Share memory;

  SourceBroker(InetSocketAddress address, PeerLine line, ResponseMemory.Share memory) {
    this.address = address;
    this.line = line;
    this.memory = memory;
  }

  /**
   * Sends a request and waits for the response, whose records are valid until the next call.
   *
   * @param request builds the request for the newest version that both sides know
   * @throws IOException with a printable message, if there is no valid response in time
   */
  public <R extends ApiMessage> R call(
      Class<R> response, ApiKeys api, int newestVersion, IntFunction<ApiMessage> request)
      throws IOException {
    try {
      return response.cast(
          line.sendAndReceiveAsClient(address, api, (short) newestVersion, request, MAX_WAIT_MS));
    } catch (IOException e) {
      throw new IOException(
          Printable.line(String.valueOf(e.getMessage()), MAX_ERROR_CHARACTERS), e);
    }
  }

  /**
   * Lists the offsets of partitions that this broker leads. Omits those that it refuses.
   *
   * @param timestamp as in {@link ListOffsetsRequest}
   */
  public Map<TopicPartition, Long> offsets(
      Map<TopicPartition, Integer> leaderEpochs, long timestamp, IsolationLevel isolation)
      throws IOException {
    Map<String, ListOffsetsTopic> topics = new LinkedHashMap<>();
    leaderEpochs.forEach((id, epoch) ->
        topics
            .computeIfAbsent(id.topic(), name -> new ListOffsetsTopic().setName(name))
            .partitions()
            .add(
                new ListOffsetsPartition()
                    .setPartitionIndex(id.partition())
                    .setCurrentLeaderEpoch(epoch)
                    .setTimestamp(timestamp)));
    ListOffsetsRequestData request =
        new ListOffsetsRequestData()
            .setReplicaId(ListOffsetsRequest.CONSUMER_REPLICA_ID)
            .setIsolationLevel(isolation.id())
            .setTopics(List.copyOf(topics.values()));
    ListOffsetsResponseData response =
        call(
            ListOffsetsResponseData.class,
            ApiKeys.LIST_OFFSETS,
            LIST_OFFSETS_VERSION,
            _ -> request);
    Map<TopicPartition, Long> offsets = new LinkedHashMap<>();
    for (ListOffsetsTopicResponse topic : response.topics()) {
      for (ListOffsetsPartitionResponse each : topic.partitions()) {
        TopicPartition id = new TopicPartition(topic.name(), each.partitionIndex());
        if (each.errorCode() == Errors.NONE.code()
            && each.offset() >= 0
            && leaderEpochs.containsKey(id)) {
          offsets.put(id, each.offset());
        }
      }
    }
    return offsets;
  }

  @Override
  public void close() {
    line.close();
    memory.close();
  }
}
