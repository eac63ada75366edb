package io.barnabas.mirror.source;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.TreeMap;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.IntFunction;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataRequestData.MetadataRequestTopic;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;

/**
 * A blocking client of a source cluster. Its calls fail with an {@link IOException} whose message
 * is printable. For one thread; any may close it.
 */
public final class SourceClient implements AutoCloseable {
  private static final int METADATA_VERSION = 12;
  private static final int MAX_CONNECTIONS = 16;

  /** The maximum number of brokers tried for a request that any broker can serve. */
  private static final int MAX_ATTEMPTS = 3;

  private final SourceConnector source;
  private final List<InetSocketAddress> bootstrap;
  private final ReentrantLock lock = new ReentrantLock();

  // Guarded by lock.
  private final SequencedMap<InetSocketAddress, SourceBroker> connections = new LinkedHashMap<>();
  private boolean closed;

  private Map<Integer, InetSocketAddress> brokers = Map.of();
  private int turn;

  SourceClient(SourceConnector source, List<InetSocketAddress> bootstrap) {
    this.source = source;
    this.bootstrap = bootstrap;
  }

  /** The metadata of all topics that the mirror's principal may describe. */
  public SourceMetadata metadata() throws IOException {
    return metadata(new MetadataRequestData().setTopics(null));
  }

  /** The metadata of these topics. Never creates one. */
  public SourceMetadata metadata(Collection<String> topics) throws IOException {
    return metadata(
        new MetadataRequestData()
            .setTopics(
                topics.stream().map(name -> new MetadataRequestTopic().setName(name)).toList()));
  }

  private SourceMetadata metadata(MetadataRequestData request) throws IOException {
    request.setAllowAutoTopicCreation(false);
    // The brokers take turns, because one that is cut off from its controller stays outdated.
    turn++;
    SourceMetadata metadata =
        SourceMetadata.of(
            callAny(MetadataResponseData.class, ApiKeys.METADATA, METADATA_VERSION, _ -> request));
    brokers = metadata.brokers();
    return metadata;
  }

  /**
   * Sends a request to the source broker with this ID in the last metadata, and waits for the
   * response. See {@link SourceBroker#call}.
   */
  public <R extends ApiMessage> R call(
      int broker,
      Class<R> response,
      ApiKeys api,
      int newestVersion,
      IntFunction<ApiMessage> request)
      throws IOException {
    return connection(broker).call(response, api, newestVersion, request);
  }

  /**
   * Sends a request to any broker of the source and waits for the response, trying other brokers
   * after a failure. The request must be safe to repeat. See {@link SourceBroker#call}.
   */
  public <R extends ApiMessage> R callAny(
      Class<R> response, ApiKeys api, int newestVersion, IntFunction<ApiMessage> request)
      throws IOException {
    List<InetSocketAddress> candidates =
        brokers.isEmpty() ? bootstrap : List.copyOf(brokers.values());
    for (int left = Math.min(MAX_ATTEMPTS, candidates.size()); ; left--) {
      try {
        return connection(candidates.get(Math.floorMod(turn, candidates.size())))
            .call(response, api, newestVersion, request);
      } catch (IOException e) {
        turn++;
        if (left == 1) {
          brokers = Map.of();
          throw e;
        }
      }
    }
  }

  /**
   * Lists the offsets of partitions by sending ListOffsets to each one's leader at the source.
   * Omits partitions that have no leader or are refused. See {@link SourceBroker#offsets}.
   */
  public Map<TopicPartition, Long> offsets(
      SourceMetadata metadata,
      Collection<TopicPartition> partitions,
      long timestamp,
      IsolationLevel isolation)
      throws IOException {
    Map<Integer, Map<TopicPartition, Integer>> byLeader = new TreeMap<>();
    for (TopicPartition id : partitions) {
      metadata
          .leader(id)
          .ifPresent(leader ->
              byLeader
                  .computeIfAbsent(leader.broker(), _ -> new LinkedHashMap<>())
                  .put(id, leader.epoch()));
    }
    Map<TopicPartition, Long> offsets = new LinkedHashMap<>();
    for (var each : byLeader.entrySet()) {
      offsets.putAll(connection(each.getKey()).offsets(each.getValue(), timestamp, isolation));
    }
    return offsets;
  }

  private SourceBroker connection(int broker) throws IOException {
    InetSocketAddress address = brokers.get(broker);
    if (address == null) {
      throw new IOException("The source does not list broker " + broker);
    }
    return connection(address);
  }

  private SourceBroker connection(InetSocketAddress address) throws IOException {
    lock.lock();
    try {
      if (closed) {
        throw new IOException("The client of the source is closed");
      }
      if (connections.size() == MAX_CONNECTIONS && !connections.containsKey(address)) {
        connections.sequencedValues().removeFirst().close();
      }
      return connections.computeIfAbsent(address, source::broker);
    } finally {
      lock.unlock();
    }
  }

  @Override
  public void close() {
    lock.lock();
    try {
      closed = true;
      connections.values().forEach(SourceBroker::close);
    } finally {
      lock.unlock();
    }
  }
}
