package io.barnabas.server.api;

import io.barnabas.coordinator.transaction.MarkerQueues;
import io.barnabas.net.peers.Peers;
import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import org.apache.kafka.common.message.WriteTxnMarkersRequestData;
import org.apache.kafka.common.message.WriteTxnMarkersResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;

/** Sends markers to the leaders of partitions, on this node and on others. */
final class MarkerLink implements MarkerQueues.Brokers {
  private static final short VERSION = 2;

  /** A little longer than the leaders' own time limit. */
  private static final int TIMEOUT_MS = WriteTxnMarkersHandler.TIMEOUT_MS + 5_000;

  /** Each try that a hung disk holds beyond its time limit keeps a thread. */
  private static final int MOST_APPENDERS = 4;

  private final Semaphore appenders = new Semaphore(MOST_APPENDERS);
  private final ControlContext context;
  private final Handler<WriteTxnMarkersRequestData> here;
  private final Optional<Peers> peers;

  /**
   * Sends nothing yet.
   *
   * @param here writes the markers of this node
   * @param peers the connections to other nodes; empty on a lone node
   */
  MarkerLink(
      ControlContext context, Handler<WriteTxnMarkersRequestData> here, Optional<Peers> peers) {
    this.context = context;
    this.here = here;
    this.peers = peers;
  }

  @Override
  public CompletableFuture<WriteTxnMarkersResponseData> write(
      int broker, WriteTxnMarkersRequestData request) {
    return send(broker, request).thenApply(WriteTxnMarkersResponseData.class::cast);
  }

  /**
   * An append waits for a hung disk. The caller may be the thread of another disk, which has just
   * acknowledged the previous markers.
   */
  private CompletableFuture<ApiMessage> writeHere(WriteTxnMarkersRequestData request) {
    if (!appenders.tryAcquire()) {
      return CompletableFuture.failedFuture(new IOException("Earlier markers wait for a disk"));
    }
    CompletableFuture<CompletableFuture<ApiMessage>> appended = new CompletableFuture<>();
    Runnable append =
        () -> {
          CompletableFuture<ApiMessage> answer = context.askHere(here, VERSION, request);
          appenders.release();
          appended.complete(answer);
        };
    context.world().threads().startVirtual("markers", append);
    return Later.within(context.world(), TIMEOUT_MS, appended.thenCompose(answer -> answer));
  }

  private CompletableFuture<ApiMessage> send(int broker, WriteTxnMarkersRequestData request) {
    if (broker == context.nodeId()) {
      return writeHere(request);
    }
    return peers
        .flatMap(
            connections ->
                context
                    .brokerAddress(broker)
                    .map(
                        address ->
                            connections.send(
                                address, ApiKeys.WRITE_TXN_MARKERS, VERSION, request, TIMEOUT_MS)))
        .orElseGet(
            () ->
                CompletableFuture.failedFuture(
                    new IOException("The address of node %s is not known".formatted(broker))));
  }
}
