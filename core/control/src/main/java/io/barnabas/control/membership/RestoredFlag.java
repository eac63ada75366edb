package io.barnabas.control.membership;

import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.types.RawTaggedField;

/**
 * States in a broker's registration and heartbeats that its files were restored from a backup and
 * that newer ones do not exist. Kafka has no such field.
 */
final class RestoredFlag {
  /** A tag that only Barnabas uses. */
  private static final int TAG = 10_005;

  private RestoredFlag() {}

  /** Adds the flag. */
  static void in(ApiMessage message) {
    message.unknownTaggedFields().add(new RawTaggedField(TAG, new byte[0]));
  }

  /** Whether the message has the flag. */
  static boolean isIn(ApiMessage message) {
    return message.unknownTaggedFields().stream().anyMatch(field -> field.tag() == TAG);
  }
}
