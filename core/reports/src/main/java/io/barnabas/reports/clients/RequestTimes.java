package io.barnabas.reports.clients;

/**
 * How the time of a client's Produce or Fetch requests was spent, as averages per request over the
 * last 15 to 30 seconds in which it sent any.
 *
 * @param localMs the time for validating and appending, or for reading
 * @param diskMs a write's wait for the leader's fsync
 * @param replicasMs a write's further wait for the followers
 * @param recordsMs a fetch's wait for new records, which the consumer has asked for
 * @param sendMs the time until the client had received the response
 * @param throttleMs the pause that a quota imposed
 */
public record RequestTimes(
    long requests,
    long lastMs,
    double localMs,
    double diskMs,
    double replicasMs,
    double recordsMs,
    double sendMs,
    double throttleMs) {

  /** Returns the average total time of a request, excluding a fetch's wait for new records. */
  public double delayMs() {
    return localMs + diskMs + replicasMs + sendMs + throttleMs;
  }
}
