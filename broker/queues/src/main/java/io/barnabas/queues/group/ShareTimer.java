package io.barnabas.queues.group;

import io.barnabas.groups.state.GroupTimer;
import java.util.List;
import org.apache.kafka.common.Uuid;

/** The timers of share groups, besides the sessions of their members. */
sealed interface ShareTimer extends GroupTimer.Extension {
  /** The timeout of a request that waits for the share coordinator to apply its changes. */
  record Wait(String group, long waiter) implements ShareTimer {}

  /** The timer that removes deleted topics from a share group. */
  record DropTopics(String group, List<Uuid> topics) implements ShareTimer {}
}
