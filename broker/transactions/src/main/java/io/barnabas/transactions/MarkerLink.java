package io.barnabas.transactions;

import io.barnabas.api.Futures;
import io.barnabas.api.pipeline.InternalClient;
import io.barnabas.transactions.state.MarkerQueues;
import io.barnabas.world.World;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import org.apache.kafka.common.message.WriteTxnMarkersRequestData;
import org.apache.kafka.common.message.WriteTxnMarkersResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;

/** Sends markers to the leaders of partitions, on this node and on others. */
final class MarkerLink implements MarkerQueues.Brokers {
  /** The beginning of the client id with which coordinators send their markers. */
  static final String CLIENT_ID = "barnabas-markers-";

  private static final short VERSION = 2;

  /** The timeout of a WriteTxnMarkers request, a little longer than the partition leader's own. */
  private static final int TIMEOUT_MS = WriteTxnMarkersHandler.TIMEOUT_MS + 5_000;

  /**
   * Limits the threads that append markers on this node, because each attempt that blocks on a hung
   * disk keeps its thread beyond the timeout.
   */
  private static final int MAX_APPENDERS = 4;

  private final Semaphore appenders = new Semaphore(MAX_APPENDERS);
  private final World world;
  private final int nodeId;
  private final InternalClient.Brokers brokers;

  MarkerLink(World world, int nodeId, InternalClient.Brokers brokers) {
    this.world = world;
    this.nodeId = nodeId;
    this.brokers = brokers;
  }

  @Override
  public CompletableFuture<WriteTxnMarkersResponseData> write(
      int broker, WriteTxnMarkersRequestData request) {
    return (broker == nodeId ? writeHere(request) : send(broker, request))
        .thenApply(WriteTxnMarkersResponseData.class::cast);
  }

  private CompletableFuture<ApiMessage> send(int broker, WriteTxnMarkersRequestData request) {
    return brokers.send(broker, ApiKeys.WRITE_TXN_MARKERS, VERSION, request, TIMEOUT_MS);
  }

  /**
   * Appends markers to this node's partitions on a separate thread. An append blocks on a hung
   * disk, and the caller may be another disk's thread that has just acknowledged earlier markers.
   */
  private CompletableFuture<ApiMessage> writeHere(WriteTxnMarkersRequestData request) {
    if (!appenders.tryAcquire()) {
      return CompletableFuture.failedFuture(new IOException("Earlier markers wait for a disk"));
    }
    CompletableFuture<CompletableFuture<ApiMessage>> appended = new CompletableFuture<>();
    Runnable append =
        () -> {
          CompletableFuture<ApiMessage> response = send(nodeId, request);
          appenders.release();
          appended.complete(response);
        };
    world.threads().startVirtual("markers", append);
    return Futures.within(world, TIMEOUT_MS, appended.thenCompose(response -> response));
  }
}
