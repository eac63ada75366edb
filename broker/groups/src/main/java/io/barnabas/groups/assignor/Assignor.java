package io.barnabas.groups.assignor;

import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;

/**
 * A server-side assignor, which divides the partitions of a consumer group's subscribed topics
 * among its members.
 */
public sealed interface Assignor permits RangeAssignor, UniformAssignor {
  String name();

  /**
   * Computes the target partitions of each member, by member ID. The result has an entry for every
   * member.
   */
  Map<String, NavigableSet<PartitionId>> assign(AssignorInput input);

  static Optional<Assignor> named(String name) {
    return switch (name) {
      case UniformAssignor.NAME -> Optional.of(new UniformAssignor());
      case RangeAssignor.NAME -> Optional.of(new RangeAssignor());
      default -> Optional.empty();
    };
  }
}
