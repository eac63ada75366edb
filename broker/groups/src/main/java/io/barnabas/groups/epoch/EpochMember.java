package io.barnabas.groups.epoch;

import io.barnabas.reports.groups.MemberName;
import java.util.Optional;

/**
 * A member of an {@link EpochGroup}. Immutable.
 *
 * @param <M> the member's own type
 * @param <W> the unit of work
 */
public interface EpochMember<M, W> {
  int JOIN_EPOCH = 0;
  int LEAVE_EPOCH = -1;

  /** The member epoch of a static member that has left temporarily, and keeps its assignment. */
  int STATIC_LEAVE_EPOCH = -2;

  String id();

  /** Returns the member's identity as it appears in the group's history. */
  MemberName name();

  /** Returns the group instance ID if the member is static. */
  Optional<String> instanceId();

  int rebalanceTimeoutMs();

  CurrentAssignment<W> current();

  M with(CurrentAssignment<W> next);

  /**
   * Returns a copy of this member with the given member ID and assignment, to replace a static
   * member that has rejoined.
   */
  M successor(String id, CurrentAssignment<W> current);

  default int epoch() {
    return current().epoch();
  }

  /** Whether the member speaks the classic protocol, which has generations in place of epochs. */
  default boolean isClassic() {
    return false;
  }
}
