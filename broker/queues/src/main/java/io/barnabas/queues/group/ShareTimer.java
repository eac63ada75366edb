package io.barnabas.queues.group;

import io.barnabas.groups.state.GroupTimer;
import java.util.List;
import org.apache.kafka.common.Uuid;

/** The timers of share groups, besides the sessions of their members. */
sealed interface ShareTimer extends GroupTimer.Extension {
  /** How long a command waits for the share coordinator. */
  record Wait(String group, long waiter) implements ShareTimer {}

  /** When to drop deleted topics from a group. */
  record DropTopics(String group, List<Uuid> topics) implements ShareTimer {}
}
