package io.barnabas.testkit;

import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Queue;
import java.util.concurrent.ArrayBlockingQueue;

/** What tests have last done to a cluster's nodes, for its diagnostics. Thread-safe. */
final class FaultHistory {
  private static final int MAX_LINES = 30;

  private final Queue<String> lines = new ArrayBlockingQueue<>(MAX_LINES);

  void add(int nodeId, String call) {
    Instant now = Instant.now().truncatedTo(ChronoUnit.MILLIS);
    while (!lines.offer("%s node %s: %s%n".formatted(now, nodeId, call))) {
      lines.poll();
    }
  }

  String text() {
    return lines.isEmpty() ? "" : "The last injected faults:\n" + String.join("", lines) + "\n";
  }
}
