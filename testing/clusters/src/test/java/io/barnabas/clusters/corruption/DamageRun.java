package io.barnabas.clusters.corruption;

import static io.barnabas.clusters.corruption.DataFile.DATA;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.api.simulated.Requests;
import io.barnabas.api.simulated.TestClient;
import io.barnabas.clusters.fixtures.SimulatedCluster;
import io.barnabas.world.Disk;
import io.barnabas.world.simulated.RunEnd;
import io.barnabas.world.simulated.SimulatedWorld;
import io.barnabas.world.simulated.SimulationOptions;
import io.barnabas.world.simulated.filesystem.CrashMode;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.SplittableRandom;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;

/** One cell of {@link DamageMatrixTest}, in a world of its own. For one use. */
abstract class DamageRun {
  /** A little more than the interval between two checkpoints of the high watermarks. */
  static final int CHECKPOINT_MS = 5_200;

  private static final int LIMIT_MS = 60_000;

  enum Place {
    FIRST_TO_RETURN,
    FOLLOWER,
    STANDALONE
  }

  enum Stop {
    CLEAN,
    CRASH
  }

  record Cell(DataFile file, FileDamage damage, Stop stop, Place place) {}

  final Cell cell;
  final SimulatedWorld world;
  final SplittableRandom random;
  final CrashMode crashMode;
  final Map<String, String> settings = new HashMap<>();

  /** The file or folder that was damaged. */
  Path target = DATA;

  DamageRun(Cell cell, long seed) {
    this.cell = cell;
    world = new SimulatedWorld(seed, SimulationOptions.defaults());
    random = new SplittableRandom(seed);
    crashMode = random.nextBoolean() ? CrashMode.KEEP_ALL : CrashMode.LOSE_UNFLUSHED;
    settings.put("transaction.state.log.num.partitions", "1");
    settings.put("log.journal.max.bytes", Integer.toString(2 << 20));
    settings.put("log.cleaner.backoff.ms", "1000");
    settings.put("log.cleaner.dedupe.buffer.size", Integer.toString(1 << 20));
    if (random.nextBoolean()) {
      settings.put("log.flush.offset.checkpoint.interval.ms", "2000");
    }
  }

  /**
   * Runs a cell.
   *
   * @return false if the node has no such file, or it cannot be damaged in that way
   */
  static boolean run(Cell cell, long seed) {
    DamageRun run =
        cell.place() == Place.STANDALONE
            ? new StandaloneDamageRun(cell, seed)
            : new ClusterDamageRun(cell, seed);
    boolean[] applies = {false};
    assertThat(run.world.run(() -> applies[0] = run.run())).isEqualTo(RunEnd.FINISHED);
    return applies[0];
  }

  abstract boolean run() throws Exception;

  /** Creates t, and two topics for which a node writes files of their own. */
  RecordHistory createTopics(TestClient client, List<Integer> nodes) throws IOException {
    Map<String, String> rolls =
        Map.of("segment.ms", Integer.toString(RecordHistory.SEGMENT_MS), "retention.ms", "-1");
    Uuid topic = Requests.createTopic(client, Requests.topicOn("t", nodes, rolls));
    Requests.createTopic(client, Requests.topicOn("lazy", nodes, Map.of("flush.messages", "9")));
    Map<String, String> compacts = Map.of("cleanup.policy", "compact", "segment.ms", "1");
    Requests.createTopic(client, Requests.topicOn("table", nodes, compacts));
    return new RecordHistory(this, topic);
  }

  /** Gives the cleaner work, if its checkpoint is the subject. */
  void fillTable(TestClient leader, Uuid table) throws IOException {
    for (int i = 0; i < 3 && cell.file() == DataFile.CLEANER_OFFSETS; i++) {
      sleepMs(10);
      byte[] key = "key".getBytes(UTF_8);
      SimpleRecord record = new SimpleRecord(world.clock().wallTimeMillis(), key, key);
      MemoryRecords batch = MemoryRecords.withRecords(Compression.NONE, record);
      assertThat(Requests.produce(leader, table, 0, -1, batch).errorCode()).isZero();
    }
  }

  /**
   * Damages a stopped node's files as the cell says; false if that is impossible.
   *
   * @param earlier copies of its files, one of a stopped and one of a running node
   */
  boolean damage(Disk disk, List<SortedMap<Path, byte[]>> earlier) throws IOException {
    SortedMap<Path, byte[]> now = FileDamage.read(disk, DATA);
    assertThat(now.keySet()).as("files of a kind that has no row").allMatch(DataFile::covers);
    List<Path> targets = new ArrayList<>(cell.file().among(now.keySet()));
    var copies = random.nextBoolean() ? earlier : earlier.reversed();
    while (!targets.isEmpty()) {
      target = targets.remove(random.nextInt(targets.size()));
      if (cell.damage().apply(disk, target, now, copies, random)) {
        return true;
      }
    }
    return false;
  }

  /** Checks a sentence for the operator. The names of the metadata's files are not known. */
  void assertNamesTarget(String sentence) {
    Path named = cell.file() == DataFile.METADATA_FILE ? target.getParent() : target.getFileName();
    assertThat(sentence).contains(String.valueOf(named));
  }

  TestClient client(int node) throws IOException {
    return TestClient.connect(
        world, InetSocketAddress.createUnresolved(SimulatedCluster.machine(node), 9092));
  }

  Disk disk(int node) {
    return world.machine(SimulatedCluster.machine(node)).disk();
  }

  /** Repeats a request, as a client does while a coordinator is being loaded. */
  <T> T awaitNoError(Callable<T> request, Function<T, Short> errorCode) throws Exception {
    List<T> responses = new ArrayList<>();
    await(
        "a request succeeds",
        () -> responses.add(request.call()) && errorCode.apply(responses.getLast()) == 0);
    return responses.getLast();
  }

  void sleepMs(long millis) {
    world.threads().sleep(TimeUnit.MILLISECONDS.toNanos(millis));
  }

  void await(String what, Callable<Boolean> condition) throws Exception {
    for (int waitedMs = 0; !condition.call(); waitedMs += 100) {
      assertThat(waitedMs)
          .as("the wait until %s, after damage to %s", what, target)
          .isLessThan(LIMIT_MS);
      sleepMs(100);
    }
  }
}
