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
 * An immutable group of any type: classic, consumer, streams or share. The code for offsets, expiry
 * and listing uses groups only through this interface.
 */
public interface Group {
  String id();

  String type();

  String stateText();

  /**
   * Returns the group's protocol type, such as "consumer", or an empty string for a classic group
   * that never had members.
   */
  String protocolTypeName();

  Map<String, ?> members();

  /** Whether the group has no members. Then it may be deleted, or change its type. */
  boolean hasNoMembers();

  /**
   * Whether the group may have committed offsets. If not, it belongs to the {@code GroupExtension},
   * and never expires or changes its type.
   */
  default boolean supportsCommittedOffsets() {
    return true;
  }

  /** The topics in which the group has a position other than a committed offset. */
  default Stream<String> topicsWithPositions() {
    return Stream.empty();
  }

  /**
   * Returns the names of the topics that the members subscribe to, or empty if the coordinator
   * cannot tell.
   */
  Optional<Set<String>> subscribedTopics();

  /**
   * Checks the member that commits offsets, and returns a function that gives each partition's
   * error, or NONE if the commit is allowed.
   */
  Function<TopicIdPartition, Errors> checkCommit(GroupStep step, GroupCommand.Commit command);

  /** Checks the member ID and epoch of an OffsetFetch request, and returns the error or NONE. */
  Errors checkFetch(Optional<String> memberId, int memberEpoch);

  /** An upper estimate of the heap that the group's content takes. */
  long heapBytes();

  List<CoordinatorRecord> tombstones();
}
