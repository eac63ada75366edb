package io.barnabas.groups.assignor;

import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;

/** Shares partitions out. */
public sealed interface Assignor permits RangeAssignor, UniformAssignor {
  String name();

  /** The partitions of each member. The result has an entry for every member. */
  Map<String, NavigableSet<PartitionId>> assign(AssignorInput input);

  static Optional<Assignor> named(String name) {
    return switch (name) {
      case UniformAssignor.NAME -> Optional.of(new UniformAssignor());
      case RangeAssignor.NAME -> Optional.of(new RangeAssignor());
      default -> Optional.empty();
    };
  }
}
