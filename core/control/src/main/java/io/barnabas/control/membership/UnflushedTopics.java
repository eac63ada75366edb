package io.barnabas.control.membership;

import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.BrokerRegistrationRequestData;

/**
 * Lists, in a broker's registration, the topics that may have lost acknowledged records in a crash.
 * Only the broker can tell: by a file of its own, and because settings may have changed since.
 */
final class UnflushedTopics {
  /** A tag that only Barnabas uses. */
  private static final int TAG = 10_001;

  private UnflushedTopics() {}

  /** Adds the topics, if the broker knows them. */
  static BrokerRegistrationRequestData in(
      BrokerRegistrationRequestData request, Optional<Set<Uuid>> topics) {
    topics.ifPresent(known -> UuidField.add(request, TAG, known));
    return request;
  }

  /** The topics in a registration; empty if any topic may be concerned. */
  static Optional<Set<Uuid>> of(BrokerRegistrationRequestData request) {
    return UuidField.in(request, TAG);
  }
}
