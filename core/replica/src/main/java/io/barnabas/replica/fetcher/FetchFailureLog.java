package io.barnabas.replica.fetcher;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Collects the partitions whose fetches from one leader fail, and describes all of them in one log
 * line. It waits a few seconds first, because a new partition often fails until its leader has
 * opened it. Only the fetcher's thread uses this.
 */
final class FetchFailureLog {
  private final int leader;
  private final Set<FollowedPartition> unlogged = new LinkedHashSet<>();

  FetchFailureLog(int leader) {
    this.leader = leader;
  }

  void recordOutcome(FollowedPartition partition) {
    if (partition.lastFetchSucceeded()) {
      unlogged.remove(partition);
    } else if (!partition.isFailureLogged()) {
      unlogged.add(partition);
    }
  }

  /**
   * Returns the warning to log if some partition has been failing for several seconds, and marks
   * the collected failures as logged.
   */
  Optional<String> takeWarningIfFailuresPersist(
      Predicate<FollowedPartition> isFollowed, long nowNanos) {
    if (unlogged.isEmpty()) {
      return Optional.empty();
    }
    unlogged.removeIf(isFollowed.negate());
    if (unlogged.stream().noneMatch(each -> each.hasPersistentFailure(nowNanos))) {
      return Optional.empty();
    }
    List<FollowedPartition> all = new ArrayList<>(unlogged);
    unlogged.clear();
    all.forEach(FollowedPartition::markFailureLogged);
    FollowedPartition first = all.getFirst();
    return Optional.of(
        "%s of node %s cannot be followed, such as %s: %s. Trying again"
            .formatted(
                all.size() == 1 ? "One partition" : all.size() + " partitions",
                leader,
                first.id().topicPartition(),
                first.failure()));
  }
}
