package io.barnabas.clusters.simulation.suite;

import io.barnabas.clusters.simulation.invariants.Invariants;
import io.barnabas.log.producer.UnstableTransactions;
import io.barnabas.log.segment.EpochCache;
import io.barnabas.log.segment.TransactionIndex;
import io.barnabas.metadata.partition.AlterPartition;
import io.barnabas.replica.ReplicationState;
import io.barnabas.replica.isr.LeaderState;
import io.barnabas.world.simulated.mutation.Mutation;
import io.barnabas.world.simulated.mutation.SafetyRule;
import java.util.List;
import java.util.stream.Stream;

/**
 * The rules whose bugs the {@link Invariants} find. A client would notice most of these bugs only
 * after further faults. Those that name a KIP or a Kafka issue are bugs that Kafka has had.
 */
final class InvariantRules {
  private static final String LACKS = "replica lacks committed records";

  /** A diverged log may also have a batch twice, which the producer state cannot describe. */
  private static final String DIVERGES = LACKS + "|replicas differ below|producer state differs";

  private InvariantRules() {}

  static List<SafetyRule> all() {
    return List.of(
        rule(
            "A log remembers the last five batches of a producer",
            "the producer state differs",
            Mutation.replace(
                "log.producer.Producer",
                "earlier.length < KEPT_BATCHES - 1",
                "earlier.length < KEPT_BATCHES - 2")),
        rule(
            "The last stable offset passes a marker only once the marker is replicated",
            "the last stable offset differs",
            markerThatCountsTooEarly(),
            "transactions"),
        rule(
            "A truncation removes the aborted transactions whose markers it removes",
            "the aborted transactions differ",
            abortThatSurvivesItsMarker(),
            undisturbed("transactions", "cut off a leader at an abort marker")),
        rule(
            "A follower's high watermark stays within its own log",
            "the high watermark is beyond the (durable )?log end",
            followerThatTakesAnyWatermark()),
        rule(
            "A follower joins the ISR only at the start of the leader's epoch (KAFKA-7128)",
            LACKS,
            Mutation.replace(
                LeaderState.class, "Math.max(own.end(), epochStartOffset)", "own.end()"),
            undisturbed("elect a follower whose high watermark is old")),
        rule(
            "A new follower keeps the records above its high watermark (KIP-101)",
            LACKS,
            followerThatTruncatesToItsWatermark(),
            "crash a leader whose high watermark is ahead"),
        rule(
            "A leader names its own last epoch before one that it lacks (KIP-279)",
            DIVERGES,
            leaderThatEchoesTheEpoch(),
            undisturbed("change the leader twice before a fetch")),
        rule(
            "A replica joins the ISR only with the broker epoch in which it fetched (KIP-903)",
            LACKS,
            Mutation.replace(AlterPartition.class, "member.epoch() == broker.epoch()", "true"),
            undisturbed("late proposals", "a proposal outlives a follower's restart")),
        rule(
            "A fetch from a diverging log does not advance the high watermark (KIP-595)",
            DIVERGES,
            Mutation.replace("replica.FollowerReads", "read.divergingEpoch().isEmpty()", "true"),
            undisturbed("change the leader twice before a fetch")));
  }

  private static SafetyRule rule(String text, String signs, Mutation bug, String... hints) {
    return SimulatedBugs.rule(text, signs, bug, SimulatedBugs.only(Invariants.NAME, hints));
  }

  /** Hints for a fault of several steps, which other faults would mostly interrupt. */
  private static String[] undisturbed(String... hints) {
    Stream<String> aims =
        Stream.of("proposal", "commit", "append", "fsync", "fetch", "epoch")
            .map(moment -> "!aim at " + moment);
    return Stream.concat(Stream.concat(Stream.of(hints), Stream.of("!faults")), aims)
        .toArray(String[]::new);
  }

  /** The search for the first unreplicated marker begins one offset too late. */
  private static Mutation markerThatCountsTooEarly() {
    return Mutation.replace(
        UnstableTransactions.class, "from, to, replicatedEnd", "from, to, replicatedEnd + 1");
  }

  private static Mutation abortThatSurvivesItsMarker() {
    return Mutation.replace(
        TransactionIndex.class, "one.lastOffset() < offset", "one.firstOffset() < offset");
  }

  private static Mutation followerThatTakesAnyWatermark() {
    return Mutation.replace(
        ReplicationState.class, "Math.min(leaderWatermark, acknowledgedEnd)", "leaderWatermark");
  }

  private static Mutation followerThatTruncatesToItsWatermark() {
    return Mutation.replace(
        "replica.fetcher.FollowedPartition",
        "notBeforeNanos = nowNanos; replica.replication().setFetchError(Optional.empty());",
        "notBeforeNanos = nowNanos;"
            + " try { log.truncateTo(replica.highWatermark(), leaderEpoch); }"
            + " catch (IOException e) { throw new KafkaStorageException(e); }");
  }

  private static Mutation leaderThatEchoesTheEpoch() {
    return Mutation.replace(EpochCache.class, "starts.floorKey(epoch)", "epoch");
  }
}
