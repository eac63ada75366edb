package io.barnabas.clusters.corruption;

import static io.barnabas.clusters.corruption.ScriptedPartition.SETTLE_MS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import io.barnabas.api.simulated.Requests.Fetched;
import io.barnabas.clusters.corruption.ScriptedPartition.Setup;
import io.barnabas.clusters.fixtures.ClusterVersion;
import io.barnabas.clusters.fixtures.TransactionalClient;
import io.barnabas.world.simulated.filesystem.CrashMode;
import io.barnabas.world.simulated.seeds.Seeds;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Both replicas of a partition are damaged, but in different places. Every record is intact on one
 * of them, so they must repair each other without a command.
 */
@Tag("slow")
class MutualRepairTest {
  private static final List<CrashMode> CRASH_MODES = List.of(CrashMode.values());

  /** The replica that finds its damage first. Node 1 is the last in-sync replica. */
  enum FirstToNotice {
    LAST_IN_SYNC,
    FOLLOWER
  }

  private static Setup pair(ClusterVersion version) {
    return Setup.of(version, 3, 2);
  }

  static Stream<Arguments> versionsAndOrders() {
    return Arrays.stream(ClusterVersion.values())
        .flatMap(version ->
            Arrays.stream(FirstToNotice.values()).map(first -> Arguments.of(version, first)));
  }

  private static void stopBoth(ScriptedPartition it) {
    it.sleepMs(SETTLE_MS);
    it.cluster().stop(2);
    it.cluster().stop(1);
  }

  /** The first node has the time to scrub its log before the second one starts. */
  private static void startBoth(ScriptedPartition it, FirstToNotice first) {
    int node = first == FirstToNotice.LAST_IN_SYNC ? 1 : 2;
    it.start(node);
    it.sleepMs(2 * SETTLE_MS);
    it.start(3 - node);
  }

  @ParameterizedTest
  @MethodSource("versionsAndOrders")
  void flippedBitsThatTheScrubFinds(ClusterVersion version, FirstToNotice first) {
    pair(version)
        .run(it -> {
          it.writeSegments(3, 20);
          stopBoth(it);
          it.flipBit(1, 30);
          it.flipBit(2, 8);
          startBoth(it, first);
          it.checkNothingIsLost();
        });
  }

  /** Both are in sync with their damage. The repair of the first must not depend on the other's. */
  @ParameterizedTest
  @CsvSource({"NEWEST, 1", "NEWEST, 2", "LEVEL_3, 1", "LEVEL_3, 2"})
  void flippedBitsThatAConsumerFinds(ClusterVersion version, int firstRead) {
    pair(version)
        .withNodeSetting("log.scrub.bytes.per.second", "0")
        .run(it -> {
          it.writeSegments(3, 20);
          stopBoth(it);
          it.flipBit(firstRead, 30);
          it.flipBit(3 - firstRead, 8);
          it.start(1, 2);
          it.sleepMs(SETTLE_MS);
          it.awaitInSync();
          assertThat(it.read(firstRead).error()).isEqualTo(Errors.KAFKA_STORAGE_ERROR);
          it.awaitServes(firstRead, it.acknowledged());
          it.checkNothingIsLost();
        });
  }

  @ParameterizedTest
  @MethodSource("versionsAndOrders")
  void aLostSegmentAgainstAFlippedBit(ClusterVersion version, FirstToNotice first) {
    for (int withoutSegment : List.of(1, 2)) {
      pair(version)
          .run(it -> {
            it.writeSegments(3, 5);
            stopBoth(it);
            it.deleteSegment(withoutSegment, 5);
            it.flipBit(3 - withoutSegment, 2);
            startBoth(it, first);
            it.checkNothingIsLost();
          });
    }
  }

  /** A repair copies at most 1 MiB with one request. */
  @ParameterizedTest
  @EnumSource
  void batchesAboveOneMebibyte(ClusterVersion version) {
    pair(version)
        .withTopicSetting("max.message.bytes", Integer.toString(4 << 20))
        .run(it -> {
          it.write(1);
          long first = it.write("first", 2_500_000);
          long second = it.write("second", 1_100_000);
          it.write(1);
          stopBoth(it);
          it.flipBit(1, first);
          it.flipBit(2, second);
          startBoth(it, FirstToNotice.LAST_IN_SYNC);
          it.checkNothingIsLost();
        });
  }

  /**
   * The damaged batches are one behind a gap that compaction has left, one of a committed
   * transaction, and the markers of both kinds.
   */
  @ParameterizedTest
  @MethodSource("versionsAndOrders")
  void aCompactedTopicWithTransactions(ClusterVersion version, FirstToNotice first) {
    pair(version)
        .withNodeSetting("transaction.state.log.num.partitions", "1")
        .withNodeSetting("log.flush.offset.checkpoint.interval.ms", "1000")
        .withNodeSetting("log.cleaner.backoff.ms", "1000")
        .withNodeSetting("log.cleaner.dedupe.buffer.size", Integer.toString(1 << 20))
        .withTopicSetting("cleanup.policy", "compact")
        .run(it -> {
          it.write(1);
          Fetched replaced = new Fetched(it.write("replaced", 10), "replaced");
          long behindGap = it.write("behind the gap", 10);
          long committed = writeTransaction(it, "committed", true);
          it.write("replaced", 10);
          it.writeSegments(1, 1);
          long aborted = writeTransaction(it, "aborted", false);
          it.write(1);
          for (int node : List.of(1, 2)) {
            it.await("it is compacted", () -> !it.read(node).records().contains(replaced));
          }
          List<Fetched> records = it.read(1).records();
          assertThat(records).map(Fetched::value).contains("committed").doesNotContain("aborted");
          stopBoth(it);
          it.flipBit(1, behindGap);
          it.flipBit(1, committed + 1);
          it.flipBit(1, aborted + 1);
          it.flipBit(2, committed);
          it.flipBit(2, aborted);
          startBoth(it, first);
          it.checkAllServe(records);
        });
  }

  /** Returns the offset of the transaction's only record. Its marker has the next one. */
  private static long writeTransaction(ScriptedPartition it, String key, boolean commits) {
    TransactionalClient producer = new TransactionalClient(it.cluster(), key);
    producer.initialise();
    producer.write("t", 0, key);
    producer.endTransaction(commits);
    it.sleepMs(1_000);
    return it.acknowledged().getLast().offset() + 1;
  }

  /** After the restart, only the metadata and the files tell the node that its log is corrupt. */
  @ParameterizedTest
  @CsvSource({"NEWEST, 1", "NEWEST, 2", "LEVEL_3, 1", "LEVEL_3, 2"})
  void aRestartBetweenTheReportAndTheRepair(ClusterVersion version, int victim) {
    pair(version)
        .run(it -> {
          damageAndStartOnly(it, victim);
          it.cluster().stop(victim);
          it.start(victim);
          it.start(3 - victim);
          it.sleepMs(2 * SETTLE_MS);
          it.checkNothingIsLost();
        });
  }

  /** A first run counts the disk operations of a repair. Each seed crashes at one of them. */
  @ParameterizedTest
  @CsvSource({"NEWEST, 1", "NEWEST, 2", "LEVEL_3, 1", "LEVEL_3, 2"})
  @Tag("seeded")
  void aCrashDuringTheRepair(ClusterVersion version, int victim) {
    AtomicLong operations = new AtomicLong();
    pair(version)
        .run(it -> {
          damageAndStartOnly(it, victim);
          long before = it.disk(victim).operations();
          it.start(3 - victim);
          it.awaitServes(victim, it.acknowledged());
          operations.set(it.disk(victim).operations() - before);
        });
    for (long seed : Seeds.scaled(100)) {
      SplittableRandom random = new SplittableRandom(seed);
      long operation = random.nextLong(operations.get());
      CrashMode mode = CRASH_MODES.get(random.nextInt(CRASH_MODES.size()));
      assertThatCode(() -> pair(version).run(it -> crashAndCheck(it, victim, operation, mode)))
          .as("%s at operation %s, with %s", mode, operation, Seeds.replayOptions(seed))
          .doesNotThrowAnyException();
    }
  }

  private static void crashAndCheck(
      ScriptedPartition it, int victim, long operation, CrashMode mode) throws Exception {
    damageAndStartOnly(it, victim);
    it.crashAtOperation(victim, operation, mode);
    it.start(3 - victim);
    it.await("the node has crashed", () -> it.isCrashed(victim));
    it.start(victim);
    it.checkNothingIsLost();
  }

  /** The victim has a hole within a segment, one at a segment's end, and a lost segment. */
  private static void damageAndStartOnly(ScriptedPartition it, int victim) throws Exception {
    it.writeSegments(3, 5);
    stopBoth(it);
    it.flipBit(victim, 1);
    it.flipBit(victim, 4);
    it.deleteSegment(victim, 5);
    it.flipBit(3 - victim, 2);
    it.start(victim);
    it.sleepMs(2 * SETTLE_MS);
  }
}
