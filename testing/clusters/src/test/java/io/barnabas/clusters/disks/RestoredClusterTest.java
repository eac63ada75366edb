package io.barnabas.clusters.disks;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.api.simulated.DirectoryCopy;
import io.barnabas.api.simulated.Requests;
import io.barnabas.api.simulated.TestClient;
import io.barnabas.clusters.fixtures.SimulatedCluster;
import io.barnabas.control.membership.RestoreMark;
import io.barnabas.log.StrayFolders;
import io.barnabas.metadata.PartitionImage;
import io.barnabas.reports.replicas.SetAsideQuery;
import io.barnabas.reports.tags.OperationFields;
import io.barnabas.world.Listener;
import io.barnabas.world.simulated.SimulatedMachine;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.DescribeClusterResponseData;
import org.apache.kafka.common.message.ElectLeadersRequestData;
import org.apache.kafka.common.message.ElectLeadersResponseData;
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
 * All disks are lost. The backups were made of one node after the other, while the others accepted
 * records.
 */
public class RestoredClusterTest {
  private static final Path DATA = Path.of("/data");
  private static final Path FOLDER = DATA.resolve("t-0");
  private static final int NODES = 3;
  private static final int LIMIT_MS = 30_000;

  /** The state of a node when it is copied. */
  enum Copied {
    STOPPED,
    /** As in a snapshot of the file system, or after a power loss. */
    RUNNING
  }

  /** A cluster with one topic, and the copies of its nodes. */
  private static final class Backup {
    private final SimulatedCluster cluster;
    private final Uuid topic;
    private final List<String> acknowledged = new ArrayList<>();
    private final Map<Integer, DirectoryCopy> copies = new HashMap<>();

    Backup(SimulatedCluster cluster) throws Exception {
      this.cluster = cluster;
      try (TestClient client = cluster.client(cluster.controller())) {
        topic = Requests.createTopicOn(client, "t", nodes());
      }
    }

    PartitionImage partition() {
      return cluster.image(cluster.controller()).partition(topic, 0).orElseThrow();
    }

    void write() {
      String value = "record " + acknowledged.size();
      cluster.await("it is written", LIMIT_MS, () -> isWritten(value));
      acknowledged.add(value);
    }

    private boolean isWritten(String value) {
      int leader = partition().leader();
      if (leader == PartitionImage.NO_LEADER) {
        return false;
      }
      try (TestClient client = cluster.client(leader)) {
        Errors error =
            Errors.forCode(Requests.produce(client, topic, 0, -1, -1, List.of(value)).errorCode());
        assertThat(error)
            .isIn(
                Errors.NONE,
                Errors.NOT_LEADER_OR_FOLLOWER,
                Errors.NOT_ENOUGH_REPLICAS,
                // The record is in the log twice then.
                Errors.NOT_ENOUGH_REPLICAS_AFTER_APPEND);
        return error == Errors.NONE;
      } catch (ConnectException e) {
        return false;
      } catch (Exception e) {
        throw new AssertionError(e);
      }
    }

    /** Writes records, and lets some nodes die and return. */
    void changeSomething(Random random) {
      for (int i = random.nextInt(4); i >= 0; i--) {
        write();
        if (random.nextInt(2) == 0) {
          int node = 1 + random.nextInt(NODES);
          cluster.kill(node);
          if (random.nextInt(2) == 0) {
            write();
          }
          cluster.begin(node).join();
        }
      }
    }

    /** The other nodes go on meanwhile, so another one leads if this node did. */
    void copyInPassing(int node, Copied how) throws Exception {
      if (how == Copied.STOPPED) {
        cluster.stop(node);
      } else {
        cluster.kill(node);
      }
      copies.put(node, DirectoryCopy.of(machine(node).disk(), DATA));
      write();
      cluster.begin(node).join();
    }

    void copy(int node, Copied how) throws Exception {
      copyInPassing(node, how);
      cluster.await("all are in sync", LIMIT_MS, () -> partition().isr().size() == NODES);
      write();
    }

    SimulatedMachine machine(int node) {
      return cluster.world().machine(SimulatedCluster.machine(node));
    }

    void begin(List<Integer> nodes) {
      for (int node : nodes) {
        var _ = cluster.begin(node);
      }
    }

    void killAll() {
      nodes().forEach(cluster::kill);
    }

    void restoreAll() throws Exception {
      killAll();
      for (int node : nodes()) {
        restore(node);
      }
    }

    void putBack(int node) throws Exception {
      Objects.requireNonNull(copies.get(node)).restore(machine(node).disk());
    }

    void restore(int node) throws Exception {
      putBack(node);
      RestoreMark.PARTITIONS.put(machine(node), DATA);
    }

    void awaitInSync(int replicas) {
      cluster.await("all are in sync", LIMIT_MS, () -> partition().isr().size() == replicas);
    }

    void moveTo(int node) throws Exception {
      try (TestClient client = cluster.client(cluster.controller())) {
        Requests.move(client, "t", List.of(node));
      }
      cluster.await("it has moved", LIMIT_MS, () -> partition().replicas().equals(List.of(node)));
    }

    void unregister(int node) throws Exception {
      UnregisterBrokerRequestData request = new UnregisterBrokerRequestData().setBrokerId(node);
      try (TestClient client = cluster.client(cluster.controller())) {
        assertThat(
                client
                    .call(ApiKeys.UNREGISTER_BROKER, 0, request, UnregisterBrokerResponseData.class)
                    .errorCode())
            .isZero();
      }
    }

    List<String> read() throws Exception {
      try (TestClient client = cluster.client(partition().leader())) {
        return Requests.fetchAll(client, topic, 0).stream().map(Requests.Fetched::value).toList();
      }
    }

    /** The reasons of the losses that the nodes report to the cluster's status. */
    List<String> losses() {
      List<String> reasons = new ArrayList<>();
      for (int node : nodes()) {
        try (TestClient client = cluster.client(node)) {
          var response =
              client.call(
                  ApiKeys.DESCRIBE_CLUSTER,
                  2,
                  OperationFields.toDescribeClusterRequest(SetAsideQuery.ALL),
                  DescribeClusterResponseData.class);
          OperationFields.response(response, SetAsideQuery.ALL).orElseThrow().losses().stream()
              .flatMap(losses -> losses.newest().stream())
              .forEach(loss -> reasons.add(loss.reason().orElseThrow()));
        } catch (Exception e) {
          throw new AssertionError(e);
        }
      }
      return reasons;
    }

    boolean isMarked(int node) {
      try {
        return RestoreMark.PARTITIONS.isIn(machine(node).disk(), DATA);
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
  }

  private static List<Integer> nodes() {
    return IntStream.rangeClosed(1, NODES).boxed().toList();
  }

  private interface Body {
    void run(Backup backup) throws Exception;
  }

  private static void run(long seed, Body body) {
    SimulatedCluster.run(seed, NODES, cluster -> body.run(new Backup(cluster)));
  }

  @ParameterizedTest
  @CsvSource({"1, STOPPED", "2, RUNNING", "3, STOPPED", "4, RUNNING"})
  void theNewestCopyLeadsAndNothingInItIsLost(long seed, Copied how) {
    run(
        seed,
        backup -> {
          List<Integer> order = new ArrayList<>(nodes());
          Collections.rotate(order, (int) seed);
          backup.write();
          for (int node : order) {
            backup.copy(node, how);
          }
          // The last copy lacks what was written after it was made.
          List<String> copied = backup.acknowledged.subList(0, backup.acknowledged.size() - 2);
          backup.restoreAll();
          backup.begin(order);
          backup.awaitInSync(NODES);
          assertThat(backup.read()).containsExactlyElementsOf(copied);
          backup.cluster.await(
              "the marks are gone", LIMIT_MS, () -> nodes().stream().noneMatch(backup::isMarked));
          backup.write();
        });
  }

  /** The nodes need not be in sync when they are copied, and die before and after the restore. */
  @ParameterizedTest
  @ValueSource(longs = {11, 12, 13, 14, 15, 16})
  @Tag("slow")
  void nothingFromBeforeTheFirstCopyIsLostWhateverHappensMeanwhile(long seed) {
    run(seed);
  }

  /** Copies the nodes one after the other, restores all of them, and lets nodes die meanwhile. */
  private static void run(long seed) {
    Random random = new Random(seed);
    List<Integer> order = new ArrayList<>(nodes());
    Collections.shuffle(order, random);
    run(
        seed,
        backup -> {
          backup.changeSomething(random);
          List<String> promised = List.copyOf(backup.acknowledged);
          for (int node : order) {
            backup.copyInPassing(node, Copied.values()[random.nextInt(2)]);
            backup.changeSomething(random);
          }
          backup.restoreAll();
          Collections.shuffle(order, random);
          backup.begin(order);
          for (int node : order) {
            backup.cluster.world().threads().sleep(random.nextLong(1_000_000_000L));
            backup.cluster.kill(node);
            var _ = backup.cluster.begin(node);
          }
          backup.awaitInSync(NODES);
          assertThat(new LinkedHashSet<>(backup.read())).containsSequence(promised);
        });
  }

  /** The other two nodes are restored. By their metadata, only this node was in the ISR. */
  @Test
  void aNodeWithoutACopyBeginsAnewOnceItsRecordsAreGivenUp() {
    run(
        5,
        backup -> {
          backup.write();
          backup.copy(1, Copied.STOPPED);
          backup.copy(2, Copied.STOPPED);
          List<String> copied = backup.acknowledged.subList(0, 3);
          backup.killAll();
          backup.restore(1);
          backup.restore(2);
          DirectoryCopy.clear(backup.machine(3).disk(), DATA);
          CompletableFuture.allOf(backup.cluster.begin(1), backup.cluster.begin(2)).join();
          backup.unregister(3);
          backup.begin(List.of(3));
          backup.awaitInSync(NODES);
          assertThat(backup.read()).containsExactlyElementsOf(copied);
        });
  }

  /** Node 3 has the newest records, although it was not in the ISR when the other nodes failed. */
  @Test
  void aNodeThatWasNotRestoredIsComparedToo() {
    run(
        6,
        backup -> {
          backup.write();
          backup.copy(1, Copied.STOPPED);
          backup.copy(2, Copied.STOPPED);
          List<String> all = List.copyOf(backup.acknowledged);
          backup.cluster.stop(3);
          backup.write();
          backup.killAll();
          backup.restore(1);
          backup.restore(2);
          backup.begin(nodes());
          backup.awaitInSync(NODES);
          assertThat(backup.read()).containsExactlyElementsOf(all);
        });
  }

  /** The newest metadata has the partition on node 1, and only the copy of node 2 has records. */
  @Test
  void aPartitionThatMovedDuringTheBackupIsKeptAndCanBeRestoredInItsNewPlace() {
    run(
        10,
        backup -> {
          backup.moveTo(2);
          backup.write();
          for (int node : List.of(1, 2, 3)) {
            if (node == 3) {
              backup.moveTo(1);
            }
            backup.cluster.stop(node);
            backup.copies.put(node, DirectoryCopy.of(backup.machine(node).disk(), DATA));
            backup.cluster.begin(node).join();
          }
          backup.restoreAll();
          backup.begin(nodes());
          backup.cluster.await(
              "the folder is set aside",
              LIMIT_MS,
              () -> backup.cluster.takesPart(2) && !backup.machine(2).disk().exists(FOLDER));
          assertThat(new StrayFolders(backup.machine(2).disk(), DATA).listStrays()).hasSize(1);
          backup.cluster.await(
              "all take part",
              LIMIT_MS,
              () -> nodes().stream().allMatch(backup.cluster::takesPart));
          backup.cluster.await("the loss is reported", LIMIT_MS, () -> !backup.losses().isEmpty());
          assertThat(backup.losses()).singleElement().asString().contains("moved");

          backup.restoreAll();
          DirectoryCopy.of(backup.machine(2).disk(), FOLDER)
              .restoreIn(backup.machine(1).disk(), FOLDER);
          backup.begin(nodes());
          backup.write();
          assertThat(backup.read()).containsExactly("record 0", "record 1");
          assertThat(backup.losses()).isEmpty();
        });
  }

  @Test
  void aReplicaThatOnlyOneBackupLacksIsNoLoss() {
    run(
        11,
        backup -> {
          backup.moveTo(2);
          backup.write();
          for (int node : nodes()) {
            backup.cluster.stop(node);
            backup.copies.put(node, DirectoryCopy.of(backup.machine(node).disk(), DATA));
            backup.cluster.begin(node).join();
            if (node == 1) {
              try (TestClient client = backup.cluster.client(backup.cluster.controller())) {
                Requests.move(client, "t", List.of(1, 2));
              }
              backup.awaitInSync(2);
            }
          }
          backup.restoreAll();
          backup.begin(nodes());
          backup.write();
          backup.awaitInSync(2);
          backup.moveTo(1);
          backup.write();
          assertThat(backup.read()).startsWith("record 0");
          assertThat(backup.losses()).isEmpty();
        });
  }

  /** The operator has not declared that the newer files are lost. */
  @Test
  void anUncleanElectionOfCopiesWithoutAMarkTakesTheNewest() {
    run(
        8,
        backup -> {
          backup.write();
          for (int node : nodes()) {
            backup.copy(node, Copied.STOPPED);
          }
          List<String> copied = backup.acknowledged.subList(0, backup.acknowledged.size() - 2);
          backup.killAll();
          for (int node : nodes()) {
            backup.putBack(node);
          }
          backup.begin(nodes());
          backup.cluster.await(
              "all take part",
              LIMIT_MS,
              () -> nodes().stream().allMatch(backup.cluster::takesPart));
          assertThat(backup.partition().leader()).isEqualTo(PartitionImage.NO_LEADER);
          ElectLeadersRequestData request =
              new ElectLeadersRequestData()
                  .setElectionType((byte) 1)
                  .setTopicPartitions(null)
                  .setTimeoutMs(LIMIT_MS);
          try (TestClient client = backup.cluster.client(backup.cluster.controller())) {
            assertThat(
                    client
                        .call(ApiKeys.ELECT_LEADERS, 2, request, ElectLeadersResponseData.class)
                        .errorCode())
                .isZero();
          }
          backup.awaitInSync(NODES);
          assertThat(backup.read()).containsExactlyElementsOf(copied);
        });
  }

  /** There may be a hundred thousand partitions to ask about. */
  @Test
  void aNodeThatIsAwaitedForLongIsAskedNowAndThen() {
    run(
        9,
        backup -> {
          backup.write();
          backup.copy(1, Copied.STOPPED);
          backup.copy(2, Copied.STOPPED);
          backup.cluster.stop(3);
          backup.write();
          backup.killAll();
          backup.restore(1);
          backup.restore(2);
          CompletableFuture.allOf(backup.cluster.begin(1), backup.cluster.begin(2)).join();
          AtomicInteger asked = new AtomicInteger();
          SimulatedMachine machine = backup.machine(3);
          Listener listener = machine.network().listen(new InetSocketAddress(9092));
          machine.threads().startPlatform("asked", () -> countConnections(listener, asked));
          backup.cluster.world().threads().sleep(60_000_000_000L);
          listener.close();
          assertThat(asked.get()).isBetween(5, 30);
          assertThat(backup.partition().leader()).isEqualTo(PartitionImage.NO_LEADER);
        });
  }

  private static void countConnections(Listener listener, AtomicInteger count) {
    try {
      while (true) {
        listener.accept().close();
        count.incrementAndGet();
      }
    } catch (IOException e) {
      // The listener was closed.
    }
  }

  @Test
  void aNodeThatDoesNotComeBackIsWaitedForUntilItIsUnregistered() {
    run(
        7,
        backup -> {
          backup.write();
          for (int node : nodes()) {
            backup.copy(node, Copied.STOPPED);
          }
          List<String> copied = backup.acknowledged.subList(0, 3);
          backup.restoreAll();
          CompletableFuture.allOf(backup.cluster.begin(1), backup.cluster.begin(2)).join();
          backup.cluster.await("it is fenced", LIMIT_MS, () -> backup.cluster.isFenced(3));
          backup.cluster.world().threads().sleep(10_000_000_000L);
          assertThat(backup.partition().leader()).isEqualTo(PartitionImage.NO_LEADER);
          backup.unregister(3);
          backup.awaitInSync(2);
          assertThat(backup.read()).containsExactlyElementsOf(copied);
        });
  }
}
