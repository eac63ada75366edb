package io.barnabas.replica.fetcher;

import io.barnabas.replica.link.LeaderConnector;
import io.barnabas.replica.link.LeaderConnector.FetchOrder;
import io.barnabas.replica.link.LeaderConnector.Fetched;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

/** The leader, whose responses a test gives one by one. */
final class ScriptedLine implements LeaderConnector.Line {
  private final List<FetchOrder> orders = new ArrayList<>();
  private CompletableFuture<List<Fetched>> asked = new CompletableFuture<>();

  /** All requests so far. */
  List<FetchOrder> orders() {
    return List.copyOf(orders);
  }

  /** Responds to the request that waits, if one does. */
  void respond(List<Fetched> response) {
    asked.complete(response);
  }

  @Override
  public List<Fetched> fetch(FetchOrder order) throws IOException {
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

  @Override
  public void reset() {
    asked.completeExceptionally(new IOException("reset"));
  }

  @Override
  public void close() {
    asked.completeExceptionally(new IOException("closed"));
  }
}
