package io.barnabas.groups.consumer;

import io.barnabas.groups.epoch.EpochMember;
import io.barnabas.groups.state.GroupsState;
import io.barnabas.groups.state.RegexMatches;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.world.World;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.ReentrantLock;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.CoordinatorLoadInProgressException;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData;
import org.jspecify.annotations.Nullable;

/**
 * Matches members' new regular expressions against all topic names. A platform thread does so while
 * there is work, because a long match never yields and would stall the connections' virtual
 * threads. Requests for the same expression and the same topics share one future. Thread-safe.
 */
public final class RegexSearch {
  /** The limit for searches that have not begun. */
  static final int MAX_WAITING = 64;

  /**
   * How many finished searches are cached. Until a group's first member is replicated, its other
   * members request the same search.
   */
  private static final int MAX_KEPT = 8;

  private static final CompletableFuture<Optional<RegexMatches>> NOTHING =
      CompletableFuture.completedFuture(Optional.empty());

  private record Search(
      String regex, ClusterImage image, CompletableFuture<Optional<RegexMatches>> found) {

    /**
     * Returns whether this search is for the given expression and the same topic names. The topic
     * maps are compared by identity, which survives unrelated metadata changes.
     */
    @SuppressWarnings("ReferenceEquality")
    boolean isFor(String wanted, ClusterImage over) {
      return regex.equals(wanted) && image.topicIds() == over.topicIds();
    }
  }

  private final World world;
  private final List<String> assignors;
  private final ReentrantLock lock = new ReentrantLock();

  // Guarded by lock.
  private final Deque<Search> waiting = new ArrayDeque<>();

  /**
   * The most recently started searches, oldest first, cached for reuse. The last may still be
   * running.
   */
  private final Deque<Search> kept = new ArrayDeque<>();

  private boolean isRunning;

  /**
   * Creates an idle search queue.
   *
   * @param assignors the names of the assignors that a valid heartbeat may request
   */
  public RegexSearch(World world, List<String> assignors) {
    this.world = world;
    this.assignors = List.copyOf(assignors);
  }

  /**
   * Starts to find the topics that a heartbeat's regular expression matches, without blocking.
   *
   * @param version the version of the request
   * @return an empty result at once if the member has no expression, the group has already resolved
   *     it, or the request is invalid. If too many searches are queued, the result is empty for an
   *     expression with stored matches, and otherwise fails with COORDINATOR_LOAD_IN_PROGRESS
   */
  public CompletableFuture<Optional<RegexMatches>> matches(
      ConsumerGroupHeartbeatRequestData request,
      int version,
      GroupsState state,
      ClusterImage image) {
    return regexNeedingSearch(request, version, state, assignors, image)
        .map(regex -> find(regex, image, hasStoredMatches(regex, request.groupId(), state)))
        .orElse(NOTHING);
  }

  /**
   * Starts to match a member's unchanged regular expression again, if the group's matches are old.
   * Returns empty if they are not.
   *
   * @param oldMs the latest wall time at which matches count as old
   */
  public Optional<CompletableFuture<Optional<RegexMatches>>> matchAgainIfOld(
      ConsumerGroupHeartbeatRequestData request,
      GroupsState state,
      ClusterImage image,
      long oldMs) {
    if (request.subscribedTopicRegex() != null || request.memberEpoch() <= EpochMember.JOIN_EPOCH) {
      return Optional.empty();
    }
    return state
        .group(request.groupId(), ConsumerGroup.class)
        .flatMap(group ->
            group
                .member(request.memberId())
                .flatMap(member -> member.metadata().regex())
                .filter(regex ->
                    Optional.ofNullable(group.regexes().get(regex))
                        .filter(known -> known.resolvedMs() <= oldMs)
                        .isPresent()))
        .map(regex -> find(regex, image, true));
  }

  /**
   * Returns the member's regular expression if it must be matched against all topic names before
   * the heartbeat is processed.
   */
  static Optional<String> regexNeedingSearch(
      ConsumerGroupHeartbeatRequestData request,
      int version,
      GroupsState state,
      List<String> assignors,
      ClusterImage image) {
    Optional<ConsumerGroup> group = state.group(request.groupId(), ConsumerGroup.class);
    Optional<ConsumerMember> member = group.flatMap(each -> each.member(request.memberId()));
    // A heartbeat may omit an unchanged expression, which perhaps only the previous coordinator
    // has matched against the topics.
    Optional<String> regex =
        request.subscribedTopicRegex() == null
            ? member.flatMap(each -> each.metadata().regex())
            : ConsumerChecks.regex(request);
    if (regex.isEmpty() || request.memberEpoch() < EpochMember.JOIN_EPOCH) {
      return Optional.empty();
    }
    boolean isKnown = group.filter(each -> each.isRegexResolved(regex.get(), image)).isPresent();
    boolean mayReport = request.memberEpoch() == EpochMember.JOIN_EPOCH || member.isPresent();
    if (isKnown || !mayReport) {
      return Optional.empty();
    }
    try {
      ConsumerChecks.check(request, version, assignors);
      return regex;
    } catch (ApiException e) {
      // The member gets this error when its heartbeat is decided.
      return Optional.empty();
    }
  }

  private static boolean hasStoredMatches(String regex, String group, GroupsState state) {
    return state
        .group(group, ConsumerGroup.class)
        .filter(each -> each.regexes().containsKey(regex))
        .isPresent();
  }

  private CompletableFuture<Optional<RegexMatches>> find(
      String regex, ClusterImage image, boolean isInLog) {
    Search search = new Search(regex, image, new CompletableFuture<>());
    lock.lock();
    try {
      Optional<Search> same =
          findSameSearch(kept, search).or(() -> findSameSearch(waiting, search));
      if (same.isPresent()) {
        return same.get().found();
      }
      if (waiting.size() == MAX_WAITING && isInLog) {
        // The expression keeps its stored matches until a later heartbeat finds capacity.
        return NOTHING;
      } else if (waiting.size() == MAX_WAITING) {
        return CompletableFuture.failedFuture(
            new CoordinatorLoadInProgressException(
                "Too many new regular expressions are being resolved"));
      }
      waiting.add(search);
      if (isRunning) {
        return search.found();
      }
      isRunning = true;
    } finally {
      lock.unlock();
    }
    world.threads().startPlatform("barnabas-regex", this::run);
    return search.found();
  }

  private static Optional<Search> findSameSearch(Collection<Search> among, Search search) {
    return among.stream().filter(each -> each.isFor(search.regex(), search.image())).findFirst();
  }

  private void run() {
    for (Search search = next(); search != null; search = next()) {
      try {
        search.found().complete(RegexMatches.of(search.regex(), search.image()));
      } catch (RuntimeException e) {
        // A defect that one expression triggers fails only the requests with this expression.
        search.found().completeExceptionally(e);
      }
    }
  }

  private @Nullable Search next() {
    lock.lock();
    try {
      Search search = waiting.poll();
      if (search == null) {
        isRunning = false;
        return null;
      }
      kept.add(search);
      if (kept.size() > MAX_KEPT) {
        kept.remove();
      }
      return search;
    } finally {
      lock.unlock();
    }
  }
}
