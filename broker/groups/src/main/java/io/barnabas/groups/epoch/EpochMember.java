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
  int JOINS = 0;
  int LEAVES = -1;

  /** The epoch of a static member that has left for a while. */
  int AWAY = -2;

  String id();

  /** The member as its group's history names it. */
  MemberName name();

  /** The id of a static member. */
  Optional<String> instanceId();

  int rebalanceTimeoutMs();

  CurrentAssignment<W> current();

  M with(CurrentAssignment<W> next);

  /** A member with another id and the same metadata. */
  M successor(String id, CurrentAssignment<W> current);

  default int epoch() {
    return current().epoch();
  }

  /** Whether the member speaks the classic protocol, which has generations in place of epochs. */
  default boolean isClassic() {
    return false;
  }
}
