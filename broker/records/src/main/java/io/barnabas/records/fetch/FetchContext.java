package io.barnabas.records.fetch;

import java.util.List;
import org.apache.kafka.common.protocol.Errors;

/** The partitions to fetch, after the request's session was looked up. */
sealed interface FetchContext {
  /**
   * All partitions are in the request, and in the response.
   *
   * @param opensSession whether the client wants a session for its next request
   */
  record Full(List<FetchedPartition> fetched, boolean usesTopicIds, boolean opensSession)
      implements FetchContext {}

  /**
   * The request continues a session. The response has only the partitions with news.
   *
   * @param nextEpoch the response is out of date if the session has another epoch by then
   */
  record Incremental(FetchSession session, int nextEpoch) implements FetchContext {}

  /** The request does not fit its session. */
  record Refused(Errors error) implements FetchContext {}
}
