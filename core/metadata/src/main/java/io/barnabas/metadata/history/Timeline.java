package io.barnabas.metadata.history;

import io.barnabas.metadata.RecordInput;
import io.barnabas.metadata.RecordOutput;
import io.barnabas.reports.events.EventKind;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.TopicIdPartition;

/**
 * The events of one partition or node, oldest first, in one byte array. Like a compacted log, it
 * always keeps the latest event about each aspect of the state. Of the other events it keeps the
 * newest that fit a size limit. Immutable.
 */
final class Timeline {
  static final Timeline EMPTY = new Timeline(new byte[0]);

  /**
   * The aspects of a partition's or node's state that an event can explain. A newer event about the
   * same aspect supersedes an older one.
   */
  private enum Sort {
    LEADER,
    ABSENCE,
    REPLICAS,
    START,
    FENCING,
    DISK,
    CONTROLLER,
    STALL,
    PAUSE,
    MAINTENANCE,
    VOTER;

    static Sort of(EventKind kind) {
      return switch (kind) {
        case PARTITION_CREATED, LEADER_CHANGED -> LEADER;
        case ISR_SHRANK, ISR_EXPANDED, REPLICA_ADDED -> ABSENCE;
        case REPLICAS_CHANGED -> REPLICAS;
        case BROKER_REGISTERED -> START;
        case BROKER_UNFENCED, BROKER_FENCED, BROKER_SHUTTING_DOWN, BROKER_UNREGISTERED -> FENCING;
        case DISK_IMPAIRED, DISK_RECOVERED -> DISK;
        case CONTROLLER_CHANGED -> CONTROLLER;
        case BALANCER_STALLED, BALANCER_STALL_ENDED -> STALL;
        case BALANCER_PAUSED, BALANCER_RESUMED -> PAUSE;
        case MAINTENANCE_BEGAN, MAINTENANCE_ENDED -> MAINTENANCE;
        case VOTER_REPLACEMENT_BEGAN, VOTER_REPLACEMENT_ENDED -> VOTER;
        case GROUP_REBALANCING,
            GROUP_STABILIZED,
            GROUP_MEMBER_CHANGED,
            GROUP_OFFSETS_CHANGED,
            UNKNOWN ->
            throw new IllegalArgumentException("The metadata has no event of kind " + kind);
      };
    }
  }

  private final byte[] bytes;

  private Timeline(byte[] bytes) {
    this.bytes = bytes;
  }

  /**
   * Returns this timeline with an event appended. The oldest superseded events are dropped so that
   * the remaining ones take at most {@code maxBytes}.
   */
  Timeline plus(long sequence, ClusterEvent event, int maxBytes) {
    byte[] added = StoredEvent.encode(sequence, event);
    byte[] longer = Arrays.copyOf(bytes, bytes.length + added.length);
    System.arraycopy(added, 0, longer, bytes.length, added.length);
    for (StoredEvent earlier : events(longer, bytes.length, Optional.empty())) {
      if (earlier.isCurrent() && supersedes(event, earlier)) {
        earlier.supersede();
      }
    }
    return new Timeline(longer).trimmedTo(maxBytes);
  }

  private static boolean supersedes(ClusterEvent event, StoredEvent earlier) {
    Sort sort = Sort.of(earlier.kind());
    if (sort == Sort.ABSENCE && event instanceof ClusterEvent.OfPartition each) {
      Transition.State now = each.transition().after();
      return now.isr().contains(earlier.node()) || !now.replicas().contains(earlier.node());
    }
    return sort == Sort.of(event.kind());
  }

  /**
   * Returns this timeline without as many of its oldest superseded events as the limit requires.
   *
   * @param maxBytes the size limit of the events that do not explain the current state
   */
  Timeline trimmedTo(int maxBytes) {
    if (bytes.length <= maxBytes) {
      return this;
    }
    List<StoredEvent> all = events(Optional.empty());
    int excess = -maxBytes;
    for (StoredEvent each : all) {
      excess += each.isCurrent() ? 0 : each.length();
    }
    if (excess <= 0) {
      return this;
    }
    ByteBuffer kept = ByteBuffer.allocate(bytes.length);
    int start = 0;
    for (StoredEvent each : all) {
      if (each.isCurrent() || excess <= 0) {
        kept.put(bytes, start, each.length());
      } else {
        excess -= each.length();
      }
      start += each.length();
    }
    return new Timeline(Arrays.copyOf(kept.array(), kept.position()));
  }

  /**
   * Returns the timeline's events, oldest first.
   *
   * @param partition the partition that the timeline belongs to; empty for the timeline of a node
   */
  List<StoredEvent> events(Optional<TopicIdPartition> partition) {
    return events(bytes, bytes.length, partition);
  }

  private static List<StoredEvent> events(
      byte[] bytes, int end, Optional<TopicIdPartition> partition) {
    ByteBuffer buffer = ByteBuffer.wrap(bytes);
    List<StoredEvent> events = new ArrayList<>();
    for (int start = 0; start < end; start += events.getLast().length()) {
      StoredEvent event = new StoredEvent(buffer, start, partition);
      if (!event.isWellFormed()) {
        throw new IllegalArgumentException("No event begins at byte " + start);
      }
      events.add(event);
    }
    return events;
  }

  /** Returns the sequence number of the newest event; 0 if there is none. */
  long lastSequence() {
    return bytes.length == 0 ? 0 : events(Optional.empty()).getLast().sequence();
  }

  void write(RecordOutput out) {
    out.blob(bytes);
  }

  static Timeline read(RecordInput in) {
    Timeline read = new Timeline(in.blob());
    // Finding the last sequence number also validates all event headers.
    return read.lastSequence() == 0 ? EMPTY : read;
  }
}
