package io.barnabas.api;

import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;

/**
 * Translates error codes for clients of older API versions. A client that gets an unknown code
 * fails, or retries the same broker for minutes, so it gets a code that makes it refresh its
 * metadata instead.
 */
public final class LegacyErrors {
  private LegacyErrors() {}

  /**
   * Returns the error itself if clients of this API version know it, and otherwise an older error
   * that makes them look up the leader again.
   */
  public static Errors translateForVersion(ApiKeys api, short version, Errors error) {
    return switch (error) {
      case KAFKA_STORAGE_ERROR ->
          version < firstWithStorageError(api) ? Errors.NOT_LEADER_OR_FOLLOWER : error;
      case OFFSET_NOT_AVAILABLE ->
          api == ApiKeys.LIST_OFFSETS && version < 5 ? Errors.LEADER_NOT_AVAILABLE : error;
      case LISTENER_NOT_FOUND ->
          api == ApiKeys.METADATA && version < 6 ? Errors.LEADER_NOT_AVAILABLE : error;
      default -> error;
    };
  }

  /**
   * Returns the first version of an API whose clients know KAFKA_STORAGE_ERROR. Kafka 1.0
   * introduced the code with Produce 4 and Fetch 6; ListOffsets and DeleteRecords got their next
   * versions in 2.0. Kafka itself translates the code only for Fetch.
   */
  private static int firstWithStorageError(ApiKeys api) {
    return switch (api) {
      case FETCH -> 6;
      case PRODUCE -> 4;
      case LIST_OFFSETS -> 3;
      case DELETE_RECORDS -> 1;
      default -> 0;
    };
  }
}
