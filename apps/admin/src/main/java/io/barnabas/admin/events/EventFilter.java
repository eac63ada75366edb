package io.barnabas.admin.events;

import static io.barnabas.admin.events.EventSubject.GROUPS;

import io.barnabas.admin.InvalidArgumentException;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;

/**
 * Selects events. Naming a topic or a node excludes group events, and naming a group excludes all
 * other events.
 *
 * @param node selects the events that changed this node or its replicas, or that it caused
 * @param sinceMs the earliest time, included
 * @param untilMs the latest time, excluded
 */
public record EventFilter(
    Optional<EventSubject> subject,
    Optional<String> topic,
    OptionalInt partition,
    OptionalInt node,
    Optional<String> group,
    OptionalLong sinceMs,
    OptionalLong untilMs) {
  public EventFilter {
    if (partition.isPresent() && topic.isEmpty()) {
      throw new InvalidArgumentException("A partition needs a topic.");
    }
    if (partition.orElse(0) < 0 || node.orElse(0) < 0) {
      throw new InvalidArgumentException("Partitions and nodes are numbered from 0.");
    }
    if (group.isPresent() && (topic.isPresent() || node.isPresent())) {
      throw new InvalidArgumentException(
          "The events of a group have no topic and no node. Name either the group or these.");
    }
  }

  boolean includesGroups() {
    return topic.isEmpty() && node.isEmpty() && subject.orElse(GROUPS) == GROUPS;
  }

  boolean includesCluster() {
    return group.isEmpty() && !subject.equals(Optional.of(GROUPS));
  }
}
