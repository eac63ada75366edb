package io.barnabas.api;

import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;

/**
 * Translates errors for clients of older API versions. A client that gets an unknown code gives up,
 * or tries the same broker for minutes. So it gets a code that makes it look up the leader again.
 */
public final class LegacyErrors {
  private LegacyErrors() {}

  /** The error as that version's clients know it. */
  public static Errors of(ApiKeys api, short version, Errors error) {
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
   * Kafka 1.0 brought the code, with Produce 4 and Fetch 6. ListOffsets and DeleteRecords got their
   * next versions with 2.0. Kafka itself translates it for Fetch only.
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
