package io.barnabas.coordinator.runtime;

import io.barnabas.coordinator.HeapGrowth;
import io.barnabas.world.heap.HeapShare;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Rations the last free bytes of a coordinator's heap share among names (groups or transactional
 * IDs) and users. Only growth while the heap is nearly full is counted, so stored state needs no
 * recorded owner. Guarded by the lock of {@link StateMemory}.
 */
final class HeapRationing {
  // The rations, in percent of the heap share's limit.
  private static final int NAME_PERCENT = 2;
  private static final int NEW_NAMES_PERCENT = 4;
  private static final int USER_PERCENT = 6;

  private static final int ENTRY_BYTES = 120;

  private final Map<String, Taken> byName = new HashMap<>();
  private final Map<String, Long> byUser = new HashMap<>();

  /**
   * The rationed heap that one name, such as a group, has used.
   *
   * @param user the last user whose command made the name's state grow
   * @param bytesBefore the size of that state before its first rationed growth
   * @param grownBytes all growth since, including what has been freed again
   * @param bytes the part of the growth that is still in use, as of the last count
   */
  private record Taken(
      CountedState state, Optional<String> user, long bytesBefore, long grownBytes, long bytes) {
    Taken with(Optional<String> nextUser, long moreBytes) {
      return new Taken(
          state, nextUser.or(() -> user), bytesBefore, grownBytes + moreBytes, bytes + moreBytes);
    }

    Taken counted(String name) {
      long left = Math.clamp(state.bytesOfName().applyAsLong(name) - bytesBefore, 0, grownBytes);
      return new Taken(state, user, bytesBefore, grownBytes, left);
    }
  }

  /** Whether the growth is within the rations of its name and its user. */
  boolean allows(HeapGrowth growth, Optional<String> user, long limitBytes) {
    long percent = limitBytes / 100;
    long ofName = growth.name().map(byName::get).map(Taken::bytes).orElse(0L);
    long ofUser = user.map(byUser::get).orElse(0L);
    return growth.name().isPresent()
        && ofName + growth.bytes() <= NAME_PERCENT * percent
        && ofUser + growth.bytes() <= (growth.isNew() ? NEW_NAMES_PERCENT : USER_PERCENT) * percent;
  }

  /**
   * Charges a growth that {@link #allows} has permitted to the rations of its name and its user.
   */
  void chargeGrowth(HeapGrowth growth, Optional<String> user, CountedState state) {
    String name = growth.name().orElseThrow();
    Taken before = byName.get(name);
    if (before == null) {
      before = new Taken(state, user, state.bytesOfName().applyAsLong(name), 0, 0);
    } else {
      charge(name, before, -1);
    }
    Taken after = before.with(user, growth.bytes());
    byName.put(name, after);
    charge(name, after, 1);
  }

  /**
   * Measures each name's state again, and credits what it has freed. A name is removed only by the
   * second count that finds no growth, because the first may run before its decision is appended.
   */
  void recount() {
    byName
        .entrySet()
        .removeIf(each -> {
          Taken before = each.getValue();
          each.setValue(before.counted(each.getKey()));
          return before.bytes() == 0 && each.getValue().bytes() == 0;
        });
    chargeAll();
  }

  /** Forgets the names of a partition that the node no longer coordinates. */
  void forget(CountedState state) {
    byName.values().removeIf(taken -> taken.state().equals(state));
    chargeAll();
  }

  void clear() {
    byName.clear();
    byUser.clear();
  }

  private void chargeAll() {
    byUser.clear();
    byName.forEach((name, taken) -> charge(name, taken, 1));
  }

  /**
   * Adds a name's rationed bytes to its user's total, or subtracts them if the sign is -1. This
   * includes the map entry, which may hold a copy of a long name.
   */
  private void charge(String name, Taken taken, int sign) {
    long bytes = sign * (ENTRY_BYTES + HeapShare.bytesOf(name) + taken.bytes());
    taken.user().ifPresent(user -> byUser.merge(user, bytes, Long::sum));
  }
}
