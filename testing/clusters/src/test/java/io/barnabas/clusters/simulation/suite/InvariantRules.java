package io.barnabas.clusters.simulation.suite;

import io.barnabas.clusters.simulation.invariants.Invariants;
import io.barnabas.world.simulated.mutation.Mutation;
import io.barnabas.world.simulated.mutation.SafetyRule;
import java.lang.classfile.CodeBuilder;
import java.lang.constant.ClassDesc;
import java.lang.constant.ConstantDescs;
import java.lang.constant.MethodTypeDesc;
import java.util.List;
import java.util.stream.Stream;

/**
 * The rules whose bugs the {@link Invariants} find. A client would notice most of these bugs only
 * after further faults. Those that name a KIP or a Kafka issue are bugs that Kafka has had.
 */
final class InvariantRules {
  private static final String REPLICA = "io.barnabas.replica.";
  private static final String LOG = "io.barnabas.log.";
  private static final ClassDesc MATH = ClassDesc.of("java.lang.Math");
  private static final MethodTypeDesc TO_LONG = MethodTypeDesc.of(ConstantDescs.CD_long);
  private static final String LACKS = "replica lacks committed records";

  /** A diverged log may also have a batch twice, which the producer state cannot describe. */
  private static final String DIVERGES = LACKS + "|replicas differ below|producer state differs";

  private InvariantRules() {}

  static List<SafetyRule> all() {
    return List.of(
        rule(
            "A log remembers the last five batches of a producer",
            "the producer state differs",
            Mutation.constant(LOG + "producer.Producer", "add", 4, 3)),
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
            Mutation.call(REPLICA + "isr.LeaderState", "expansion", MATH, "max", CodeBuilder::pop2),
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
            Mutation.body(
                "io.barnabas.metadata.partition.AlterPartition$Member",
                "epoch",
                code -> code.loadConstant(-1L).lreturn()),
            undisturbed("late proposals", "a proposal outlives a follower's restart")),
        rule(
            "A fetch from a diverging log does not advance the high watermark (KIP-595)",
            DIVERGES,
            Mutation.call(
                REPLICA + "FollowerReads",
                "read",
                SimulatedBugs.OPTIONAL,
                "isEmpty",
                code -> code.pop().iconst_1()),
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
    ClassDesc arrays = ClassDesc.of("java.util.Arrays");
    MethodTypeDesc search = MethodTypeDesc.ofDescriptor("([JIIJ)I");
    return Mutation.call(
        LOG + "producer.UnstableTransactions",
        "firstOffset",
        arrays,
        "binarySearch",
        code -> code.lconst_1().ladd().invokestatic(arrays, "binarySearch", search));
  }

  private static Mutation abortThatSurvivesItsMarker() {
    ClassDesc aborted = ClassDesc.of(LOG + "segment.AbortedTransaction");
    return Mutation.call(
        LOG + "segment.TransactionIndex",
        "truncatedTo",
        aborted,
        "lastOffset",
        code -> code.invokevirtual(aborted, "firstOffset", TO_LONG));
  }

  private static Mutation followerThatTakesAnyWatermark() {
    return Mutation.call(
        REPLICA + "ReplicationState", "replicatedEnd", MATH, "min", CodeBuilder::pop2);
  }

  /** It truncates where the constructor clears the error of the previous leader's fetches. */
  private static Mutation followerThatTruncatesToItsWatermark() {
    ClassDesc replica = ClassDesc.of(REPLICA + "Replica");
    ClassDesc replication = ClassDesc.of(REPLICA + "ReplicationState");
    ClassDesc log = ClassDesc.of(LOG + "PartitionLog");
    return Mutation.call(
        REPLICA + "fetcher.FollowedPartition",
        ConstantDescs.INIT_NAME,
        replication,
        "noteFetchError",
        code ->
            // The replica and the leader epoch are the constructor's first arguments.
            code.pop2()
                .aload(1)
                .invokevirtual(replica, "log", MethodTypeDesc.of(log))
                .aload(1)
                .invokevirtual(replica, "highWatermark", TO_LONG)
                .iload(2)
                .invokevirtual(log, "truncateTo", MethodTypeDesc.ofDescriptor("(JI)V")));
  }

  private static Mutation leaderThatEchoesTheEpoch() {
    return Mutation.call(
        LOG + "segment.EpochCache",
        "endOf",
        ClassDesc.of("java.util.TreeMap"),
        "floorKey",
        code -> code.swap().pop());
  }
}
