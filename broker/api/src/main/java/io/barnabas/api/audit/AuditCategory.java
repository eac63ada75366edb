package io.barnabas.api.audit;

import java.util.regex.Pattern;
import org.apache.kafka.common.protocol.ApiKeys;

/**
 * The categories of audited requests. Each has its own rate limit, so that a flood in one category
 * cannot suppress the entries of another.
 */
public enum AuditCategory {
  /** Requests about delegation tokens, which any user may send without an ACL. */
  TOKENS,
  /**
   * DeleteRecords requests for the repartition topics of Kafka Streams, which applications send
   * continuously.
   */
  STREAMS,
  /** All requests that are neither about delegation tokens nor about repartition topics. */
  OTHERS;

  /**
   * Matches a partition of a Kafka Streams repartition topic, including the subscription topics of
   * foreign-key joins.
   */
  private static final Pattern REPARTITIONED =
      Pattern.compile(
          "-(repartition|subscription-(registration|response)(-[0-9]{10})?-topic)-[0-9]+$",
          Pattern.CASE_INSENSITIVE);

  /**
   * Returns the category whose rate limit applies to an audit entry.
   *
   * @param resource the resource's kind and name, such as "partition orders-0"
   */
  public static AuditCategory of(ApiKeys api, String resource) {
    return switch (api) {
      case CREATE_DELEGATION_TOKEN,
          RENEW_DELEGATION_TOKEN,
          EXPIRE_DELEGATION_TOKEN,
          DESCRIBE_DELEGATION_TOKEN ->
          TOKENS;
      case DELETE_RECORDS -> REPARTITIONED.matcher(resource).find() ? STREAMS : OTHERS;
      default -> OTHERS;
    };
  }
}
