package io.barnabas.reports.clients;

import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * The activity of one client, as one node has observed it.
 *
 * @param software the client library's name and version, if it has sent them
 * @param localAddress the node's address and port at which the client last connected
 * @param connections the number of open connections; 0 if all have closed
 * @param lastFetchMs the time of its last fetch. A consumer that has read everything keeps
 *     fetching, but names no partition
 * @param onlyBootstrapped whether it has asked for metadata, but sent nothing that needs a leader
 *     or a coordinator
 * @param refusals its refused requests, the newest first
 * @param isIncomplete whether topics or partitions are missing for lack of memory
 */
public record ClientReport(
    ClientKey key,
    Optional<String> software,
    String localAddress,
    int connections,
    long firstSeenMs,
    long lastRequestMs,
    OptionalLong lastFetchMs,
    boolean onlyBootstrapped,
    Rates rates,
    List<TopicTraffic> produced,
    List<TopicTraffic> fetched,
    Optional<RequestTimes> produceTimes,
    Optional<RequestTimes> fetchTimes,
    List<Refusal> refusals,
    List<Throttling> throttling,
    boolean isIncomplete) {

  /**
   * Returns a copy of this report with other lists of produced topics, fetched topics and refusals.
   */
  public ClientReport withDetails(
      List<TopicTraffic> someProduced, List<TopicTraffic> someFetched, List<Refusal> someRefusals) {
    return new ClientReport(
        key,
        software,
        localAddress,
        connections,
        firstSeenMs,
        lastRequestMs,
        lastFetchMs,
        onlyBootstrapped,
        rates,
        someProduced,
        someFetched,
        produceTimes,
        fetchTimes,
        someRefusals,
        throttling,
        isIncomplete);
  }
}
