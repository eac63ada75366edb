package io.barnabas.chaos.clients;

import io.barnabas.chaos.check.AuthenticationWatch;
import io.barnabas.chaos.check.Findings;
import java.util.Map;
import java.util.TreeMap;

/** Errors that clients were told of, all counted. Only refusals are anomalies. Any thread. */
public final class ClientErrors {
  private final Map<String, Long> counts = new TreeMap<>();
  private final Findings findings;

  ClientErrors(Findings findings) {
    this.findings = findings;
  }

  synchronized void add(String client, Throwable error) {
    AuthenticationWatch.told(client, error, findings);
    Throwable cause = error;
    while (cause.getCause() != null && isWrapper(cause)) {
      cause = cause.getCause();
    }
    counts.merge(client + ": " + cause.getClass().getSimpleName(), 1L, Long::sum);
  }

  private static boolean isWrapper(Throwable error) {
    return error.getClass().getName().endsWith("ExecutionException")
        || error.getClass().getName().endsWith(".KafkaException");
  }

  public synchronized Map<String, Long> counts() {
    return Map.copyOf(counts);
  }
}
