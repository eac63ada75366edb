package io.barnabas.quorum.simulated;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.ToLongFunction;

/** A leader's state for the other members. */
final class SimulatedLeader {
  private record Read(long round, CompletableFuture<Long> response) {}

  private final SimulatedQuorum quorum;
  private final Member self;
  private final long beginning;
  private final long sinceNanos;
  private final Map<Member, FollowerProgress> followers = new HashMap<>();
  private final List<Read> reads = new ArrayList<>();
  private long round;

  /**
   * Knows nothing yet.
   *
   * @param beginning the position of the entry that begins the term
   */
  SimulatedLeader(SimulatedQuorum quorum, Member self, long beginning, long nowNanos) {
    this.quorum = quorum;
    this.self = self;
    this.beginning = beginning;
    sinceNanos = nowNanos;
  }

  long beginning() {
    return beginning;
  }

  FollowerProgress follower(Member member) {
    return followers.computeIfAbsent(
        member, _ -> new FollowerProgress(self.log.lastPosition(), sinceNanos));
  }

  long nextRound() {
    return ++round;
  }

  /** The newest position that a majority has on disk. */
  long onMajority() {
    return ofMajority(
        voter -> voter == self ? self.fsynced() : Math.max(0, follower(voter).match()));
  }

  /** When a majority was last heard of. */
  long heardNanos(long nowNanos) {
    return ofMajority(voter -> voter == self ? nowNanos : follower(voter).contactNanos());
  }

  private long ofMajority(ToLongFunction<Member> value) {
    List<Long> values =
        quorum.voters().stream()
            .map(value::applyAsLong)
            .sorted(Comparator.<Long>reverseOrder())
            .toList();
    return values.get(values.size() / 2);
  }

  /** Completes once a majority has confirmed a later round. */
  void read(CompletableFuture<Long> response) {
    reads.add(new Read(round + 1, response));
  }

  /** Completes the reads that can complete now. */
  void serveReads() {
    if (self.committed() < beginning) {
      return;
    }
    long heard = ofMajority(voter -> voter == self ? round : follower(voter).round());
    long index = self.committedIndex();
    List<Read> ready = reads.stream().filter(read -> read.round() <= heard).toList();
    reads.removeAll(ready);
    ready.forEach(read -> read.response().complete(index));
  }
}
