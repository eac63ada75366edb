package io.barnabas.transactions.state;

import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.MetadataRecord.BrokerImage;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.ReentrantLock;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.WriteTxnMarkersRequestData;
import org.apache.kafka.common.message.WriteTxnMarkersRequestData.WritableTxnMarker;
import org.apache.kafka.common.message.WriteTxnMarkersResponseData;
import org.apache.kafka.common.message.WriteTxnMarkersResponseData.WritableTxnMarkerResult;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends markers to the brokers that lead their partitions. Each broker has a queue, and one request
 * under way. The markers that come meanwhile go together in the next one, so a slow broker delays
 * only its own markers. Thread-safe; never waits.
 */
public final class MarkerQueues {
  private static final Logger LOG = LoggerFactory.getLogger(MarkerQueues.class);

  /**
   * The maximum number of markers in one WriteTxnMarkers request, so that the broker can respond in
   * time.
   */
  private static final int MAX_MARKERS = 1_000;

  /** Sends WriteTxnMarkers requests to brokers, including this one. */
  @FunctionalInterface
  public interface Brokers {
    /**
     * Has a broker write markers. Never waits.
     *
     * @return the broker's response, which must come or fail within a bounded time
     */
    CompletableFuture<WriteTxnMarkersResponseData> write(
        int broker, WriteTxnMarkersRequestData request);
  }

  /** A queued transaction marker, with the future of its error code in each partition. */
  private record Waiting(
      WritableTxnMarker marker, CompletableFuture<Map<TopicPartition, Errors>> outcome) {
    void complete(@Nullable WritableTxnMarkerResult result) {
      Map<TopicPartition, Errors> errors = new HashMap<>();
      if (result != null) {
        result
            .topics()
            .forEach(topic ->
                topic
                    .partitions()
                    .forEach(each ->
                        errors.put(
                            new TopicPartition(topic.name(), each.partitionIndex()),
                            Errors.forCode(each.errorCode()))));
      }
      outcome.complete(errors);
    }
  }

  private static final class Queue {
    private final Deque<Waiting> waiting = new ArrayDeque<>();
    private List<Waiting> underWay = List.of();
  }

  private final Brokers brokers;
  private final ReentrantLock lock = new ReentrantLock();

  /** The marker queues by broker ID. Guarded by lock. */
  private final Map<Integer, Queue> queues = new HashMap<>();

  public MarkerQueues(Brokers brokers) {
    this.brokers = brokers;
  }

  /**
   * Has a broker write a marker in some partitions.
   *
   * @return the error of each partition that the broker has reported on. Never fails
   */
  CompletableFuture<Map<TopicPartition, Errors>> write(int broker, WritableTxnMarker marker) {
    Waiting added = new Waiting(marker, new CompletableFuture<>());
    lock.lock();
    try {
      queues.computeIfAbsent(broker, _ -> new Queue()).waiting.add(added);
    } finally {
      lock.unlock();
    }
    sendNext(broker);
    return added.outcome();
  }

  /**
   * Completes the queued and in-flight markers of fenced or removed brokers without a result, so
   * that they are retried at the partitions' new leaders.
   */
  public void accept(ClusterImage image) {
    List<Waiting> given = new ArrayList<>();
    lock.lock();
    try {
      queues
          .entrySet()
          .removeIf(entry -> {
            boolean isGone = image.broker(entry.getKey()).map(BrokerImage::fenced).orElse(true);
            if (isGone) {
              given.addAll(entry.getValue().underWay);
              given.addAll(entry.getValue().waiting);
            }
            return isGone;
          });
    } finally {
      lock.unlock();
    }
    given.forEach(marker -> marker.complete(null));
  }

  private void sendNext(int broker) {
    List<Waiting> batch = new ArrayList<>();
    lock.lock();
    try {
      Queue queue = queues.get(broker);
      if (queue == null || !queue.underWay.isEmpty()) {
        return;
      }
      while (!queue.waiting.isEmpty() && batch.size() < MAX_MARKERS) {
        batch.add(queue.waiting.remove());
      }
      queue.underWay = batch;
    } finally {
      lock.unlock();
    }
    if (!batch.isEmpty()) {
      CompletableFuture<WriteTxnMarkersResponseData> _ =
          send(broker, batch)
              .whenComplete((response, failure) -> responded(broker, batch, response));
    }
  }

  /**
   * Sends a batch of markers to a broker. An unexpected exception fails only this attempt, and does
   * not block later markers.
   */
  private CompletableFuture<WriteTxnMarkersResponseData> send(int broker, List<Waiting> batch) {
    WriteTxnMarkersRequestData request =
        new WriteTxnMarkersRequestData().setMarkers(batch.stream().map(Waiting::marker).toList());
    try {
      return brokers.write(broker, request);
    } catch (RuntimeException e) {
      LOG.error("A defect: broker {} cannot be sent markers", broker, e);
      return CompletableFuture.failedFuture(e);
    }
  }

  @SuppressWarnings(
      "ReferenceEquality") // Each request has its own list, whose identity identifies it.
  private void responded(
      int broker, List<Waiting> batch, @Nullable WriteTxnMarkersResponseData response) {
    lock.lock();
    try {
      Queue queue = queues.get(broker);
      if (queue != null && queue.underWay == batch) {
        queue.underWay = List.of();
      }
    } finally {
      lock.unlock();
    }
    // A producer has one transaction at a time.
    Map<Long, WritableTxnMarkerResult> results = new HashMap<>();
    if (response != null) {
      response.markers().forEach(result -> results.put(result.producerId(), result));
    }
    batch.forEach(marker -> marker.complete(results.get(marker.marker().producerId())));
    sendNext(broker);
  }
}
