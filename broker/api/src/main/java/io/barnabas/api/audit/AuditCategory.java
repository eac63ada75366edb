package io.barnabas.api.audit;

import java.util.regex.Pattern;
import org.apache.kafka.common.protocol.ApiKeys;

/** Kinds of requests with limits of their own in the audit. No kind can crowd out another. */
public enum AuditCategory {
  /** Requests about delegation tokens. Each user may send them without any permission. */
  TOKENS,
  /** Deletions of records in the repartition topics of Kafka Streams, which never end. */
  STREAMS,
  /** All other requests. */
  OTHERS;

  /** A partition of a repartition topic. Joins by a foreign key have names of their own for it. */
  private static final Pattern REPARTITIONED =
      Pattern.compile(
          "-(repartition|subscription-(registration|response)(-[0-9]{10})?-topic)-[0-9]+$",
          Pattern.CASE_INSENSITIVE);

  /**
   * The share of a change or a refusal.
   *
   * @param resource its kind and name, such as "partition orders-0"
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
