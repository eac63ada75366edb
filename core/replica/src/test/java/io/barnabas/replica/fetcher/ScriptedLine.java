package io.barnabas.replica.fetcher;

import io.barnabas.replica.link.LeaderConnector;
import io.barnabas.replica.link.LeaderConnector.FetchSessionUpdate;
import io.barnabas.replica.link.LeaderConnector.FetchedPartition;
import io.barnabas.replica.link.StreamConnection;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

/** The leader, whose responses a test gives one by one. */
final class ScriptedLine implements LeaderConnector.FetchConnection {
  private final List<FetchSessionUpdate> orders = new ArrayList<>();
  private CompletableFuture<List<FetchedPartition>> asked = new CompletableFuture<>();
  private Optional<StreamConnection> offered = Optional.empty();

  /** All requests so far. */
  List<FetchSessionUpdate> orders() {
    return List.copyOf(orders);
  }

  /** Responds to the request that waits, if one does. */
  void respond(List<FetchedPartition> response) {
    asked.complete(response);
  }

  @Override
  public List<FetchedPartition> fetch(FetchSessionUpdate order) throws IOException {
    orders.add(order);
    asked = new CompletableFuture<>();
    try {
      return asked.join();
    } catch (CompletionException e) {
      throw new IOException(e);
    }
  }

  @Override
  public void keepOpen() {}

  /** Has the next request for a stream get this one. */
  void offer(StreamConnection stream) {
    offered = Optional.of(stream);
  }

  @Override
  public Optional<StreamConnection> newStream(long brokerEpoch) {
    Optional<StreamConnection> taken = offered;
    offered = Optional.empty();
    return taken;
  }

  @Override
  public void reset() {
    asked.completeExceptionally(new IOException("reset"));
  }

  @Override
  public void close() {
    asked.completeExceptionally(new IOException("closed"));
  }
}
