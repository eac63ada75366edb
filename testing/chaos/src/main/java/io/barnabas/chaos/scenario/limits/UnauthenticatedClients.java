package io.barnabas.chaos.scenario.limits;

import io.barnabas.harness.RawClient;
import io.barnabas.harness.Until;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;

/**
 * Clients that never complete authentication, each on a virtual thread. Each one does its part, and
 * then waits until the node ends its connection. For one thread.
 */
final class UnauthenticatedClients {
  /** So the clients do not overflow the node's queue of new connections. */
  private static final Duration BETWEEN_STARTS = Duration.ofMillis(1);

  /** What a client does on a new connection. */
  interface Behaviour {
    void show(RawClient client) throws IOException;
  }

  /**
   * Clients that behave alike.
   *
   * @param again the pause after which such a client connects again; empty if it comes once
   */
  record Kind(String name, int clients, Optional<Duration> again, Behaviour behaviour) {}

  private final InetSocketAddress node;
  private final List<Thread> threads = new ArrayList<>();
  private final Set<RawClient> open = ConcurrentHashMap.newKeySet();
  private final Queue<Kept> kept = new ConcurrentLinkedQueue<>();
  private final Set<String> complaints = ConcurrentHashMap.newKeySet();
  private volatile boolean stopped;

  private record Kept(String kind, long ms) {}

  UnauthenticatedClients(InetSocketAddress node) {
    this.node = node;
  }

  void start(Kind kind) throws InterruptedException {
    for (int i = 0; i < kind.clients(); i++) {
      threads.add(Thread.ofVirtual().start(() -> run(kind)));
      Thread.sleep(BETWEEN_STARTS);
    }
  }

  private void run(Kind kind) {
    try {
      visit(kind);
      while (kind.again().isPresent() && !stopped) {
        Thread.sleep(kind.again().get());
        visit(kind);
      }
    } catch (IOException | InterruptedException | RuntimeException e) {
      complaints.add(kind.name() + ": " + e);
    }
  }

  private void visit(Kind kind) throws IOException {
    try (RawClient client = RawClient.connect(node)) {
      long beganNanos = System.nanoTime();
      open.add(client);
      try {
        kind.behaviour().show(client);
        if (client.receiveFrame().isPresent()) {
          complaints.add(kind.name() + ": the node answered");
        }
      } finally {
        open.remove(client);
      }
      kept.add(new Kept(kind.name(), Until.millisSince(beganNanos)));
    }
  }

  /** How many connections the node has not ended yet. */
  int openCount() {
    return open.size();
  }

  /** No client connects again. Waits for the node to end all connections, and ends the rest. */
  void finish(Duration limit) throws IOException, InterruptedException {
    stopped = true;
    long deadlineNanos = System.nanoTime() + limit.toNanos();
    for (Thread thread : threads) {
      thread.join(Duration.ofNanos(deadlineNanos - System.nanoTime()));
    }
    for (RawClient client : open) {
      client.close();
    }
    for (Thread thread : threads) {
      thread.join();
    }
  }

  /** For how many milliseconds the connections of a kind lasted. */
  LongSummaryStatistics keptMs(Kind kind) {
    return kept.stream()
        .filter(each -> each.kind().equals(kind.name()))
        .mapToLong(Kept::ms)
        .summaryStatistics();
  }

  Set<String> complaints() {
    return Set.copyOf(complaints);
  }
}
