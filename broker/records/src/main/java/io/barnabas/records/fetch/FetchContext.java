package io.barnabas.records.fetch;

import java.util.List;
import org.apache.kafka.common.protocol.Errors;

/** The partitions to fetch, after the request's session was looked up. */
sealed interface FetchContext {
  /**
   * A full fetch, whose request and response both list all partitions.
   *
   * @param opensSession whether the client wants a session for its next request
   */
  record Full(List<FetchedPartition> fetched, boolean usesTopicIds, boolean opensSession)
      implements FetchContext {}

  /**
   * An incremental fetch in an existing session, whose response lists only the partitions that have
   * changed.
   *
   * @param nextEpoch the session's epoch after this request; if it differs when the response is
   *     built, the response is stale
   */
  record Incremental(FetchSession session, int nextEpoch) implements FetchContext {}

  /**
   * A fetch that is refused because its session is unknown, or its epoch or use of topic IDs does
   * not match the session.
   */
  record Refused(Errors error) implements FetchContext {}
}
