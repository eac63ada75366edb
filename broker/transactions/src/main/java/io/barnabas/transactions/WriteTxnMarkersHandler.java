package io.barnabas.transactions;

import io.barnabas.api.Countdown;
import io.barnabas.api.Handler;
import io.barnabas.control.FutureFailures;
import io.barnabas.log.partition.TransactionEnd;
import io.barnabas.metadata.TopicImage;
import io.barnabas.net.Call;
import io.barnabas.replica.AppendListener;
import io.barnabas.replica.Replica;
import io.barnabas.replica.manager.ReplicaLookup;
import io.barnabas.replica.manager.Replicas;
import io.barnabas.transactions.KnownTransactions.Known;
import io.barnabas.world.World;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.errors.InvalidTopicException;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.message.WriteTxnMarkersRequestData;
import org.apache.kafka.common.message.WriteTxnMarkersRequestData.WritableTxnMarker;
import org.apache.kafka.common.message.WriteTxnMarkersRequestData.WritableTxnMarkerTopic;
import org.apache.kafka.common.message.WriteTxnMarkersResponseData;
import org.apache.kafka.common.message.WriteTxnMarkersResponseData.WritableTxnMarkerPartitionResult;
import org.apache.kafka.common.message.WriteTxnMarkersResponseData.WritableTxnMarkerResult;
import org.apache.kafka.common.message.WriteTxnMarkersResponseData.WritableTxnMarkerTopicResult;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.WriteTxnMarkersRequest;
import org.apache.kafka.common.resource.Resource;
import org.apache.kafka.common.resource.ResourceType;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * WriteTxnMarkers, versions 1 and 2: ends transactions in partitions. Coordinators send it.
 * Administrators send it to abort a hanging transaction. Responds when all in-sync replicas have
 * the markers, or REQUEST_TIMED_OUT for markers that take longer than half a minute.
 *
 * <ul>
 *   <li>2: the transaction.version; from 2 on a marker's epoch is above that of its transaction,
 *       and a late marker is INVALID_PRODUCER_EPOCH (KIP-1228)
 * </ul>
 *
 * The coordinator of groups writes the markers of {@code __consumer_offsets}, as the offsets of the
 * transaction begin to count with them. Other internal topics are INVALID_TOPIC_EXCEPTION. A marker
 * without a producer is INVALID_REQUEST.
 *
 * <p>A healthy transaction looks like a hanging one to an administrator that may not describe its
 * transactional ID. An abort would drop its records from one partition while the others commit.
 * Unlike Kafka, this handler refuses such a marker with TRANSACTIONAL_ID_AUTHORIZATION_FAILED.
 */
final class WriteTxnMarkersHandler extends Handler<WriteTxnMarkersRequestData> {
  private static final Logger LOG = LoggerFactory.getLogger(WriteTxnMarkersHandler.class);

  static final int TIMEOUT_MS = 30_000;

  private final World world;
  private final Replicas replicas;
  private final OffsetMarkers offsets;
  private final KnownTransactions known;

  WriteTxnMarkersHandler(
      World world, Replicas replicas, OffsetMarkers offsets, KnownTransactions known) {
    super(ApiKeys.WRITE_TXN_MARKERS, 1, 2);
    this.world = world;
    this.replicas = replicas;
    this.offsets = offsets;
    this.known = known;
  }

  @Override
  public void handle(WriteTxnMarkersRequestData request, Call call) {
    boolean isAdministrator =
        call.access()
            .allowsInListing(AclOperation.ALTER, ResourceType.CLUSTER, Resource.CLUSTER_NAME);
    if (!isAdministrator && !call.access().allowsOnCluster(AclOperation.CLUSTER_ACTION)) {
      call.respond(
          new WriteTxnMarkersRequest.Builder(request)
              .build(call.version())
              .getErrorResponse(0, Errors.CLUSTER_AUTHORIZATION_FAILED.exception())
              .data());
      return;
    }
    WriteTxnMarkersResponseData response = new WriteTxnMarkersResponseData();
    long deadlineNanos = world.clock().nanoTime() + TimeUnit.MILLISECONDS.toNanos(TIMEOUT_MS);
    List<Known> hidden = hiddenTransactions(request, call);
    ReplicaLookup lookup = replicas.lookup(call.client().hasConnection(), call::recordRemoteWait);
    List<Writing> all = new ArrayList<>();
    Countdown countdown =
        new Countdown(() -> {
          all.forEach(Writing::copyOutcomeToResponse);
          call.respond(response);
        });
    for (WritableTxnMarker marker : request.markers()) {
      WritableTxnMarkerResult markerResult =
          new WritableTxnMarkerResult().setProducerId(marker.producerId());
      response.markers().add(markerResult);
      for (WritableTxnMarkerTopic topic : marker.topics()) {
        WritableTxnMarkerTopicResult ofTopic =
            new WritableTxnMarkerTopicResult().setName(topic.name());
        markerResult.topics().add(ofTopic);
        for (int partition : topic.partitionIndexes()) {
          Writing writing = new Writing(partition, countdown);
          all.add(writing);
          ofTopic.partitions().add(writing.result);
          countdown.expectEvent();
          TopicPartition id = new TopicPartition(topic.name(), partition);
          if (hidden.stream().anyMatch(each -> each.includes(marker.producerId(), id))) {
            writing.accept(Errors.TRANSACTIONAL_ID_AUTHORIZATION_FAILED);
          } else {
            write(lookup, id, marker, writing, deadlineNanos);
          }
        }
      }
    }
    countdown.start(world.clock(), TIMEOUT_MS);
  }

  static boolean isFromCoordinator(Call call) {
    return call.clientId().startsWith(MarkerLink.CLIENT_ID)
        && call.access().hasClusterActionUnlogged();
  }

  /**
   * Returns the transactions of the request's producers that the caller may not describe, whose
   * markers are refused. Returns none if a coordinator does not respond, so that a manual abort
   * stays possible during an outage.
   */
  private List<Known> hiddenTransactions(WriteTxnMarkersRequestData request, Call call) {
    if (isFromCoordinator(call) || request.markers().isEmpty()) {
      return List.of();
    }
    Set<Long> producers =
        request.markers().stream().map(WritableTxnMarker::producerId).collect(Collectors.toSet());
    long beganNanos = world.clock().nanoTime();
    try {
      return known.transactionsOf(producers).join().stream()
          .filter(each ->
              !call.access()
                  .wouldAllow(
                      AclOperation.DESCRIBE, ResourceType.TRANSACTIONAL_ID, each.transactionalId()))
          .toList();
    } catch (CompletionException e) {
      LOG.warn(
          "An administrator's transaction markers are written without a check, because not all"
              + " coordinators respond: {}",
          String.valueOf(e.getCause()));
      return List.of();
    } finally {
      call.recordRemoteWait(world.clock().nanoTime() - beganNanos);
    }
  }

  private void write(
      ReplicaLookup lookup,
      TopicPartition partition,
      WritableTxnMarker marker,
      Writing writing,
      long deadlineNanos) {
    TransactionEnd end =
        new TransactionEnd(
            marker.producerId(),
            marker.producerEpoch(),
            marker.coordinatorEpoch(),
            marker.transactionResult(),
            marker.transactionVersion());
    try {
      if (marker.producerId() < 0 || marker.producerEpoch() < 0) {
        throw new InvalidRequestException("A marker needs the id and the epoch of a producer");
      }
      Replica replica = lookup.require(partition);
      if (world.clock().nanoTime() - deadlineNanos >= 0) {
        // A hung disk has held this request. The coordinator may have sent the marker again.
        // By now it could end the next transaction of a producer that keeps its epoch.
        writing.accept(Errors.REQUEST_TIMED_OUT);
      } else if (partition.topic().equals(Topic.GROUP_METADATA_TOPIC_NAME)) {
        var _ =
            offsets
                .write(partition.partition(), end)
                .whenComplete((done, failure) -> writing.accept(error(failure)));
      } else if (TopicImage.isInternal(partition.topic())) {
        throw new InvalidTopicException("There are no transactions in " + partition.topic());
      } else {
        replica.endTransaction(end, OptionalInt.empty()).whenAcknowledged(writing);
      }
    } catch (ApiException e) {
      writing.accept(Errors.forException(e));
    }
  }

  /**
   * Converts the outcome of a marker write in {@code __consumer_offsets} to an error code. Group
   * coordinator errors become NOT_LEADER_OR_FOLLOWER, which the transaction coordinator retries.
   */
  private static Errors error(@Nullable Throwable failure) {
    Errors error = failure == null ? Errors.NONE : FutureFailures.error(failure);
    return switch (error) {
      case NOT_COORDINATOR, COORDINATOR_NOT_AVAILABLE, COORDINATOR_LOAD_IN_PROGRESS ->
          Errors.NOT_LEADER_OR_FOLLOWER;
      default -> error;
    };
  }

  /**
   * The pending write of one transaction marker to one partition. Any thread may set its outcome.
   */
  private static final class Writing implements AppendListener {
    private final WritableTxnMarkerPartitionResult result;
    private final Countdown countdown;
    private volatile Errors outcome = Errors.REQUEST_TIMED_OUT;

    Writing(int partition, Countdown countdown) {
      result = new WritableTxnMarkerPartitionResult().setPartitionIndex(partition);
      this.countdown = countdown;
    }

    @Override
    public void accept(Errors error) {
      outcome = error;
      countdown.eventHappened();
    }

    @Override
    public boolean isAbandoned() {
      return countdown.isOver();
    }

    void copyOutcomeToResponse() {
      result.setErrorCode(outcome.code());
    }
  }
}
