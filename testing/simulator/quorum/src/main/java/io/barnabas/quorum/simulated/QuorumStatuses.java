package io.barnabas.quorum.simulated;

import io.barnabas.quorum.Leadership;
import io.barnabas.quorum.QuorumStatus;
import io.barnabas.world.Clock;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Describes the quorum as one member sees it. */
final class QuorumStatuses {
  private QuorumStatuses() {}

  static QuorumStatus status(
      SimulatedQuorum quorum,
      Member self,
      Leadership told,
      @Nullable SimulatedLeader leading,
      Clock clock) {
    long lagNanos = leading == null ? self.lagNanos(clock.nanoTime()) : 0;
    List<Member> voters = quorum.voters();
    return new QuorumStatus(
        told,
        self.committedIndex(),
        voters.stream().map(member -> progress(self, member, leading, clock)).toList(),
        quorum.members().stream()
            .filter(member -> !voters.contains(member))
            .map(member -> progress(self, member, leading, clock))
            .toList(),
        new QuorumStatus.Own(self.vote(), TimeUnit.NANOSECONDS.toMillis(lagNanos)));
  }

  private static QuorumStatus.Progress progress(
      Member self, Member member, @Nullable SimulatedLeader leading, Clock clock) {
    if (member == self) {
      long nowMs = clock.wallTimeMillis();
      return new QuorumStatus.Progress(member.identity(), self.log.lastIndex(), nowMs, nowMs);
    }
    if (leading == null) {
      return new QuorumStatus.Progress(member.identity(), -1, -1, -1);
    }
    return leading.follower(member).describe(member.identity(), self.log, clock);
  }
}
