package io.barnabas.clusters.corruption;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.api.simulated.Requests;
import io.barnabas.api.simulated.Requests.Fetched;
import io.barnabas.api.simulated.TestClient;
import io.barnabas.clusters.fixtures.SimulatedCluster;
import io.barnabas.metadata.PartitionImage;
import io.barnabas.world.DiskFile;
import io.barnabas.world.simulated.RunEnd;
import io.barnabas.world.simulated.SimulatedDisk;
import io.barnabas.world.simulated.SimulatedWorld;
import io.barnabas.world.simulated.SimulationOptions;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.UnregisterBrokerRequestData;
import org.apache.kafka.common.message.UnregisterBrokerResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Bits flip in one copy of a partition. That copy must not lead, and is repaired from the others.
 */
@Tag("slow")
class DamagedReplicaTest {
  private static final int NODES = 5;
  private static final int LIMIT_MS = 30_000;
  private static final Path DATA = Path.of("/data");
  private static final Path FOLDER = DATA.resolve("t-0");
  private static final Path LOG = FOLDER.resolve("00000000000000000000.log");

  /** Else a start would bring back from there what a test damages. */
  private static final Map<String, String> WITHOUT_JOURNAL = Map.of("log.journal.max.bytes", "0");

  /** Each batch has one short record. */
  private static final int BATCH_BYTES = 75;

  /** The position of the record's value in its batch. */
  private static final int VALUE_POSITION = 70;

  /** In the value of the fourth record, where only a checksum shows it. */
  private static final long FLIPPED = 3 * BATCH_BYTES + VALUE_POSITION;

  /** After this time the directory has a new recovery point. Above that, a bad end is truncated. */
  private static final long NOTED_NANOS = 70_000_000_000L;

  private final SimulatedWorld world = new SimulatedWorld(1, SimulationOptions.defaults());
  private final List<String> acknowledged = new ArrayList<>();

  /** A topic on some of five nodes, so that a quorum remains without two of them. */
  private final class Cluster {
    private final SimulatedCluster cluster =
        new SimulatedCluster(world, NODES, false, WITHOUT_JOURNAL);
    private final List<Integer> brokers;
    private final Uuid topic;

    Cluster(int replicas, int minimum) throws Exception {
      cluster.startAll();
      int controller = cluster.controller();
      brokers =
          IntStream.rangeClosed(1, NODES)
              .filter(id -> id != controller)
              .limit(replicas)
              .boxed()
              .toList();
      topic =
          cluster.createTopic(
              Requests.topicOn(
                  "t", brokers, Map.of("min.insync.replicas", Integer.toString(minimum))));
    }

    PartitionImage partition() {
      return cluster.image(cluster.controller()).partition(topic, 0).orElseThrow();
    }

    SimulatedDisk disk(int id) {
      return world.machine(SimulatedCluster.machine(id)).disk();
    }

    void flip(int id) throws IOException {
      disk(id).corrupt(LOG, FLIPPED, 0x20);
    }

    /**
     * Appends some good batches behind the acknowledged ones, then an unreadable one and a good
     * one.
     */
    void leaveGap(int id, int good) throws IOException {
      byte[] all = disk(id).content(LOG);
      int size = all.length / acknowledged.size();
      try (DiskFile file = disk(id).openForAppend(LOG)) {
        for (int i = 0; i < good + 2; i++) {
          ByteBuffer batch =
              ByteBuffer.wrap(Arrays.copyOfRange(all, all.length - size, all.length));
          batch.putLong(0, acknowledged.size() + i);
          if (i == good) {
            batch.put(size - 1, (byte) -1);
          }
          file.append(batch);
        }
        file.fsync();
      }
    }

    /** Writes ten batches of one record, acknowledged by all in-sync replicas. */
    void produce() throws Exception {
      cluster.await(
          "it is led where it can be written to",
          LIMIT_MS,
          () -> partition().leader() >= 0 && cluster.takesPart(partition().leader()));
      try (TestClient client = cluster.client(partition().leader())) {
        long producer = Requests.newProducerId(client);
        for (int i = 0; i < 10; i++) {
          String value = "value " + acknowledged.size();
          int sequence = i;
          if (i == 0) {
            // The image names the leader before that node has opened the log.
            cluster.await(
                "the leader takes the first one",
                LIMIT_MS,
                () -> append(client, producer, sequence, value) != Errors.NOT_LEADER_OR_FOLLOWER);
          }
          // A repeated first batch is a duplicate and gets the original response.
          assertThat(append(client, producer, sequence, value)).isEqualTo(Errors.NONE);
          acknowledged.add(value);
        }
      }
    }

    /** Whether the partition has a leader, and that acknowledges a producer's first record. */
    boolean takesRecord(long producer) {
      int leader = partition().leader();
      if (leader == PartitionImage.NO_LEADER) {
        return false;
      }
      try (TestClient client = cluster.client(leader)) {
        return append(client, producer, 0, "?") == Errors.NONE;
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }

    private Errors append(TestClient client, long producer, int sequence, String value) {
      try {
        var response = Requests.produce(client, topic, 0, producer, sequence, List.of(value));
        return Errors.forCode(response.errorCode());
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }

    void awaitIsr(Integer... ids) {
      cluster.await(
          "in sync are " + List.of(ids),
          LIMIT_MS,
          () ->
              partition().leader() != PartitionImage.NO_LEADER
                  && partition().isr().size() == ids.length
                  && partition().isr().containsAll(List.of(ids)));
    }

    void kill(int id) {
      cluster.kill(id);
      cluster.await("it is fenced", LIMIT_MS, () -> cluster.isFenced(id));
    }

    void start(int id) {
      cluster.begin(id).join();
      cluster.await("it takes part", LIMIT_MS, () -> cluster.takesPart(id));
    }

    void awaitDamage(int id) {
      cluster.await("its damage is known", LIMIT_MS, () -> partition().needsRepair(id));
    }

    /**
     * Checks that all copies are equal and have all acknowledged records, and that the damaged
     * replica has set aside parts of its log with these sizes.
     */
    void check(int damaged, Integer... setAsideBytes) throws Exception {
      checkCopies();
      for (int id : brokers) {
        if (id != damaged) {
          assertThat(aside(id)).isEmpty();
        }
      }
      assertThat(aside(damaged))
          .map(folder -> batches(damaged, folder).length)
          .containsExactlyInAnyOrder(setAsideBytes);
      checkWhatIsRead();
    }

    private void checkCopies() throws IOException {
      awaitIsr(brokers.toArray(Integer[]::new));
      for (int id : brokers) {
        assertThat(partition().needsRepair(id)).isFalse();
        assertThat(batches(id, FOLDER)).isEqualTo(batches(brokers.getFirst(), FOLDER));
      }
    }

    /** The bytes of all segments in a folder. A repair may have divided them differently. */
    private byte[] batches(int id, Path folder) throws IOException {
      return FileDamage.segmentBytes(disk(id), DATA.resolve(folder));
    }

    /** Checks that all copies are equal and none was copied from its beginning. */
    void checkThatNoneBeganAnew() throws IOException {
      checkCopies();
      for (int id : brokers) {
        for (Path folder : aside(id)) {
          assertThat(new String(batches(id, folder), ISO_8859_1)).doesNotContain("value 0");
        }
      }
    }

    void checkWhatIsRead() throws Exception {
      try (TestClient client = cluster.client(partition().leader())) {
        assertThat(Requests.fetchAll(client, topic, 0))
            .extracting(Fetched::value)
            .isEqualTo(acknowledged);
      }
    }

    /** Checks that the acknowledged records are readable, perhaps with unacknowledged ones. */
    void checkWhatIsReadFirst() throws Exception {
      try (TestClient client = cluster.client(partition().leader())) {
        assertThat(Requests.fetchAll(client, topic, 0))
            .extracting(Fetched::value)
            .startsWith(acknowledged.toArray(String[]::new));
      }
    }

    private List<Path> aside(int id) throws IOException {
      return disk(id).list(DATA).stream()
          .filter(name -> name.toString().endsWith("-damaged"))
          .toList();
    }
  }

  private interface Body {
    void run() throws Exception;
  }

  private void run(Body body) {
    assertThat(world.run(body::run)).isEqualTo(RunEnd.FINISHED);
  }

  @ParameterizedTest
  @CsvSource({"0, true", "0, false", "1, true", "1, false"})
  void whileItsNodeIsDown(int place, boolean inGoodOrder) {
    run(() -> {
      Cluster it = new Cluster(3, 2);
      it.produce();
      world.threads().sleep(NOTED_NANOS);
      int victim = it.brokers.get(place);
      if (inGoodOrder) {
        it.cluster.stop(victim);
      } else {
        it.kill(victim);
      }
      it.flip(victim);
      it.start(victim);
      it.awaitDamage(victim);
      it.produce();
      it.check(victim, BATCH_BYTES);
    });
  }

  /** The batch is above the recovery point, so the replica keeps the records before the damage. */
  @ParameterizedTest
  @ValueSource(ints = {0, 1})
  void soonAfterItWasWritten(int place) {
    run(() -> {
      Cluster it = new Cluster(3, 2);
      it.produce();
      int victim = it.brokers.get(place);
      it.kill(victim);
      it.flip(victim);
      it.start(victim);
      it.awaitDamage(victim);
      it.produce();
      it.checkThatNoneBeganAnew();
      it.checkWhatIsRead();
    });
  }

  /** The unreadable batch may never have been fsynced, and no other replica can tell. */
  @Test
  void soonAfterItWasWrittenTheOnlyOneInSyncGoesOnWithoutIt() {
    run(() -> {
      Cluster it = new Cluster(2, 1);
      int victim = it.brokers.getFirst();
      it.kill(it.brokers.getLast());
      it.produce();
      it.kill(victim);
      it.flip(victim);
      it.start(victim);
      it.cluster.await("it leads", LIMIT_MS, () -> it.partition().leader() == victim);
      assertThat(it.partition().needsRepair(victim)).isFalse();
      acknowledged.subList(3, acknowledged.size()).clear();
      it.produce();
      it.checkWhatIsRead();
    });
  }

  /**
   * The power fails on all nodes at once. Each disk has some unflushed batches, but not the batch
   * before them. The longest readable log has all acknowledged records.
   */
  @ParameterizedTest
  @CsvSource({"1, 0, 0", "0, 2, 1", "1, 0, 3", "2, 2, 2"})
  void nobodyIsDamagedByWhatNoDiskHadFsynced(int first, int second, int third) {
    run(() -> {
      Cluster it = new Cluster(3, 2);
      it.produce();
      IntStream.rangeClosed(1, NODES).forEach(it.cluster::crash);
      it.leaveGap(it.brokers.get(0), first);
      it.leaveGap(it.brokers.get(1), second);
      it.leaveGap(it.brokers.get(2), third);
      it.cluster.startAll();
      world.threads().sleep(10_000_000_000L);
      it.checkThatNoneBeganAnew();
      it.checkWhatIsReadFirst();
    });
  }

  /** The missing broker may have acknowledged records, until the operator unregisters it. */
  @Test
  void whoMayHaveMoreIsWaitedForUntilItIsUnregistered() {
    run(() -> {
      Cluster it = new Cluster(3, 2);
      it.produce();
      IntStream.rangeClosed(1, NODES).forEach(it.cluster::crash);
      int away = it.brokers.getLast();
      it.leaveGap(it.brokers.get(0), 0);
      it.leaveGap(it.brokers.get(1), 0);
      IntStream.rangeClosed(1, NODES)
          .filter(id -> id != away)
          .mapToObj(it.cluster::begin)
          .toList()
          .forEach(CompletableFuture::join);
      it.cluster.await("the other does not", LIMIT_MS, () -> it.cluster.isFenced(away));
      world.threads().sleep(20_000_000_000L);
      try (TestClient client = it.cluster.client(it.cluster.controller())) {
        long producer = Requests.newProducerId(client);
        assertThat(it.takesRecord(producer)).isFalse();
        var response =
            client.call(
                ApiKeys.UNREGISTER_BROKER,
                0,
                new UnregisterBrokerRequestData().setBrokerId(away),
                UnregisterBrokerResponseData.class);
        assertThat(response.errorCode()).isZero();
        it.cluster.await("it is served", LIMIT_MS, () -> it.takesRecord(producer));
      }
      it.checkWhatIsReadFirst();
    });
  }

  /** Only a follower that joins later reads that batch. */
  @Test
  void onTheLeaderWhileAllRun() {
    run(() -> {
      Cluster it = new Cluster(3, 2);
      int late = it.brokers.get(2);
      it.kill(late);
      it.produce();
      int leader = it.brokers.getFirst();
      assertThat(it.partition().leader()).isEqualTo(leader);
      it.flip(leader);
      it.start(late);
      it.awaitDamage(leader);
      assertThat(it.partition().leader()).isEqualTo(it.brokers.get(1));
      it.check(leader, BATCH_BYTES);
    });
  }

  @Test
  void theOnlyOneInSyncIsRepairedFromOneThatIsBehind() {
    run(() -> {
      Cluster it = new Cluster(2, 1);
      int victim = it.brokers.getFirst();
      int other = it.brokers.getLast();
      it.produce();
      it.kill(other);
      it.produce();
      world.threads().sleep(NOTED_NANOS);
      it.kill(victim);
      it.flip(victim);
      it.start(victim);
      it.awaitDamage(victim);
      world.threads().sleep(20_000_000_000L);
      assertThat(it.partition().leader()).isEqualTo(PartitionImage.NO_LEADER);
      it.start(other);
      it.check(victim, BATCH_BYTES);
    });
  }

  /** It may not skip the record, so it leads again only when its files are good. */
  @Test
  void theOnlyOneInSyncWaitsForGoodFiles() {
    run(() -> {
      Cluster it = new Cluster(2, 1);
      it.cluster.change("log.recovery.skip.lost.records", "false");
      int victim = it.brokers.getFirst();
      int other = it.brokers.getLast();
      it.kill(other);
      it.produce();
      world.threads().sleep(NOTED_NANOS);
      it.kill(victim);
      it.flip(victim);
      it.start(victim);
      it.awaitDamage(victim);
      it.start(other);
      world.threads().sleep(20_000_000_000L);
      assertThat(it.partition().leader()).isEqualTo(PartitionImage.NO_LEADER);
      it.kill(victim);
      it.start(victim);
      world.threads().sleep(20_000_000_000L);
      assertThat(it.partition().leader()).isEqualTo(PartitionImage.NO_LEADER);
      it.kill(victim);
      it.flip(victim);
      it.start(victim);
      it.awaitIsr(victim, other);
      assertThat(it.partition().leader()).isEqualTo(victim);
      assertThat(it.aside(victim)).isEmpty();
      it.checkWhatIsRead();
    });
  }

  @Test
  void theOnlyOneInSyncFollowsWhereAnotherOneWasElectedUncleanly() {
    run(() -> {
      Cluster it = new Cluster(2, 1);
      int victim = it.brokers.getFirst();
      int other = it.brokers.getLast();
      it.produce();
      List<String> before = List.copyOf(acknowledged);
      it.kill(other);
      it.produce();
      world.threads().sleep(NOTED_NANOS);
      it.kill(victim);
      it.flip(victim);
      it.start(victim);
      it.awaitDamage(victim);
      it.kill(victim);
      it.start(other);
      electUncleanly(it.cluster);
      acknowledged.clear();
      acknowledged.addAll(before);
      it.produce();
      it.start(victim);
      // It repairs the corrupt batch, and then truncates the ten records that the leader lacks.
      it.check(victim, BATCH_BYTES, 10 * (BATCH_BYTES + 1));
    });
  }

  private static void electUncleanly(SimulatedCluster cluster) throws Exception {
    try (TestClient client = cluster.client(cluster.controller())) {
      assertThat(Requests.electUncleanly(client, "t")).isEqualTo(Errors.NONE);
    }
  }
}
