package io.barnabas.groups.state;

import io.barnabas.coordinator.CoordinatorRecord;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.protocol.Errors;

/**
 * A group of one of the protocols by which members share out work. Immutable. Offsets, expiry and
 * listings know groups only through this interface.
 */
public interface Group {
  String id();

  String type();

  String stateText();

  /** The members' protocol type; empty if the group has never had members. */
  String purpose();

  Map<String, ?> members();

  /** Whether the group has no members. Then it may be deleted, or change its type. */
  boolean isVacant();

  /**
   * Whether the group may have committed offsets. If not, it belongs to the {@code GroupExtension},
   * and never expires or changes its type.
   */
  default boolean takesOffsets() {
    return true;
  }

  /** The topics in which the group has a position other than a committed offset. */
  default Stream<String> topicsWithPositions() {
    return Stream.empty();
  }

  /** The topics that the members read; empty if they are not known. */
  Optional<Set<String>> subscribedTopics();

  /** The error of a member's commit for each partition, or NONE. */
  Function<TopicIdPartition, Errors> checkCommit(GroupStep step, GroupCommand.Commit command);

  /** The error for a member that fetches offsets, or NONE. */
  Errors checkFetch(Optional<String> memberId, int memberEpoch);

  /** An upper estimate of the heap that the group's content takes. */
  long heapBytes();

  List<CoordinatorRecord> tombstones();
}
