package io.barnabas.control.membership;

import java.util.List;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.BrokerHeartbeatRequestData;

/**
 * Lists, in a broker's heartbeat, the data directories without free space for more records. Kafka
 * has no such field, because its brokers fail when a disk is full.
 */
final class FullDirectories {
  /** A tag that only Barnabas uses. */
  private static final int TAG = 10_004;

  private FullDirectories() {}

  /** Adds the directories, if there are any. */
  static void in(BrokerHeartbeatRequestData request, List<Uuid> directories) {
    if (!directories.isEmpty()) {
      UuidField.add(request, TAG, directories);
    }
  }

  /** The directories in a heartbeat. */
  static List<Uuid> of(BrokerHeartbeatRequestData request) {
    return UuidField.in(request, TAG).map(List::copyOf).orElse(List.of());
  }
}
