package io.barnabas.clusters.disks;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.api.simulated.DirectoryCopy;
import io.barnabas.api.simulated.Requests;
import io.barnabas.api.simulated.TestClient;
import io.barnabas.clusters.fixtures.SimulatedCluster;
import io.barnabas.metadata.PartitionImage;
import io.barnabas.world.simulated.DiskOperation;
import io.barnabas.world.simulated.SimulatedDisk;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.ElectLeadersRequestData;
import org.apache.kafka.common.message.ElectLeadersRequestData.TopicPartitions;
import org.apache.kafka.common.message.ElectLeadersResponseData;
import org.apache.kafka.common.message.UnregisterBrokerRequestData;
import org.apache.kafka.common.message.UnregisterBrokerResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A broker returns with its data directory unchanged, or with an older copy of it. */
class OldDirectoryTest {
  private static final Path DATA = Path.of("/data");

  /** Enough brokers that two can be missing. */
  private static final int NODES = 5;

  private static final int LIMIT_MS = 10_000;

  /** The way in which a broker ends. */
  enum End {
    IN_GOOD_ORDER,
    KILLED
  }

  private interface Body {
    void run(SimulatedCluster cluster, int broker, int other, Uuid topic) throws Exception;
  }

  /** Runs a test with a topic on two brokers, which acknowledge records only together. */
  private static void run(Body body) {
    run("2", body);
  }

  private static void run(String minInsyncReplicas, Body body) {
    SimulatedCluster.run(
        1,
        NODES,
        cluster -> {
          int controller = cluster.controller();
          List<Integer> two =
              IntStream.rangeClosed(1, NODES)
                  .filter(id -> id != controller)
                  .limit(2)
                  .boxed()
                  .toList();
          Uuid topic =
              cluster.createTopic(
                  Requests.topicOn("t", two, Map.of("min.insync.replicas", minInsyncReplicas)));
          body.run(cluster, two.getFirst(), two.getLast(), topic);
        });
  }

  private static PartitionImage partition(SimulatedCluster cluster, Uuid topic) {
    return cluster.image(cluster.controller()).partition(topic, 0).orElseThrow();
  }

  /** The pause is longer than the controller's wait before it elects a crashed replica. */
  private static void assertStaysWithoutLeader(SimulatedCluster cluster, Uuid topic) {
    cluster.world().threads().sleep(TimeUnit.MILLISECONDS.toNanos(LIMIT_MS));
    assertThat(partition(cluster, topic).leader()).isEqualTo(PartitionImage.NO_LEADER);
  }

  private static void end(SimulatedCluster cluster, int id, End how) {
    if (how == End.IN_GOOD_ORDER) {
      cluster.stop(id);
    } else {
      cluster.kill(id);
    }
    cluster.await("it is fenced", LIMIT_MS, () -> cluster.isFenced(id));
  }

  private static void start(SimulatedCluster cluster, int id) {
    cluster.begin(id).join();
    cluster.await("it takes part", LIMIT_MS, () -> cluster.takesPart(id));
  }

  private static DirectoryCopy copy(SimulatedCluster cluster, int id) throws Exception {
    return DirectoryCopy.of(cluster.world().machine(SimulatedCluster.machine(id)).disk(), DATA);
  }

  /** A copy of the broker's files after a stop. The broker was in the ISR again afterwards. */
  private static DirectoryCopy copyOfStopped(
      SimulatedCluster cluster, int broker, Uuid topic, End end) throws Exception {
    end(cluster, broker, end);
    DirectoryCopy old = copy(cluster, broker);
    start(cluster, broker);
    cluster.await("both are in sync", LIMIT_MS, () -> partition(cluster, topic).isr().size() == 2);
    return old;
  }

  @ParameterizedTest
  @EnumSource
  void oneThatComesBackWithOldFilesLeadsNothingThatOthersHave(End end) {
    run((cluster, broker, other, topic) -> {
      DirectoryCopy old = copyOfStopped(cluster, broker, topic, end);
      end(cluster, broker, end);
      end(cluster, other, end);
      old.restore(cluster.world().machine(SimulatedCluster.machine(broker)).disk());
      start(cluster, broker);
      assertStaysWithoutLeader(cluster, topic);
      start(cluster, other);
      cluster.await(
          "the one that has everything leads",
          LIMIT_MS,
          () -> partition(cluster, topic).leader() == other);
      cluster.await(
          "the other one follows",
          LIMIT_MS,
          () -> partition(cluster, topic).isr().contains(broker));
    });
  }

  @ParameterizedTest
  @EnumSource
  void oneThatWasAloneInSyncLeadsWithOldFilesOnlyIfAnOperatorWantsIt(End end) {
    run(
        "1",
        (cluster, broker, other, topic) -> {
          DirectoryCopy old = copyOfStopped(cluster, broker, topic, end);
          end(cluster, other, end);
          end(cluster, broker, end);
          old.restore(cluster.world().machine(SimulatedCluster.machine(broker)).disk());
          start(cluster, broker);
          start(cluster, other);
          assertStaysWithoutLeader(cluster, topic);
          end(cluster, broker, end);
          start(cluster, broker);
          assertStaysWithoutLeader(cluster, topic);
          electUncleanly(cluster);
          cluster.await(
              "both are in sync again",
              LIMIT_MS,
              () -> partition(cluster, topic).isr().size() == 2);
        });
  }

  /** As an operator does with a lost machine, before it is restored from a backup. */
  @ParameterizedTest
  @EnumSource
  void norDoesOneThatWasUnregisteredInTheMeantime(End end) {
    run(
        "1",
        (cluster, broker, other, topic) -> {
          DirectoryCopy old = copyOfStopped(cluster, broker, topic, end);
          end(cluster, other, end);
          end(cluster, broker, end);
          unregister(cluster, broker);
          old.restore(cluster.world().machine(SimulatedCluster.machine(broker)).disk());
          start(cluster, broker);
          assertStaysWithoutLeader(cluster, topic);
          start(cluster, other);
          electUncleanly(cluster);
          assertThat(partition(cluster, topic).leader()).as("the last in sync").isEqualTo(broker);
        });
  }

  private static void unregister(SimulatedCluster cluster, int broker) throws Exception {
    try (TestClient client = cluster.client(cluster.controller())) {
      UnregisterBrokerRequestData request = new UnregisterBrokerRequestData().setBrokerId(broker);
      assertThat(
              client
                  .call(ApiKeys.UNREGISTER_BROKER, 0, request, UnregisterBrokerResponseData.class)
                  .errorCode())
          .isZero();
    }
  }

  private static void electUncleanly(SimulatedCluster cluster) throws Exception {
    ElectLeadersRequestData request =
        new ElectLeadersRequestData().setElectionType((byte) 1).setTimeoutMs(LIMIT_MS);
    TopicPartitions topic = new TopicPartitions().setTopic("t").setPartitions(List.of(0));
    request.topicPartitions().add(topic);
    try (TestClient client = cluster.client(cluster.controller())) {
      var response = client.call(ApiKeys.ELECT_LEADERS, 2, request, ElectLeadersResponseData.class);
      assertThat(response.errorCode()).isZero();
      assertThat(
              response.replicaElectionResults().getFirst().partitionResult().getFirst().errorCode())
          .isZero();
    }
  }

  @ParameterizedTest
  @EnumSource
  void oneThatComesBackWithItsFilesLeadsWithoutTheOthers(End end) {
    run((cluster, broker, other, topic) -> {
      end(cluster, broker, end);
      start(cluster, broker);
      cluster.await(
          "both are in sync", LIMIT_MS, () -> partition(cluster, topic).isr().size() == 2);
      end(cluster, broker, end);
      end(cluster, other, end);
      start(cluster, broker);
      cluster.await("it leads", LIMIT_MS, () -> partition(cluster, topic).leader() == broker);
    });
  }

  /** The cluster has accepted a registration, and the broker dies before its files note that. */
  @Test
  void oneThatDiesBetweenRegisteringAndNotingThatIsReliedOn() {
    run(
        "1",
        (cluster, broker, other, topic) -> {
          end(cluster, other, End.KILLED);
          end(cluster, broker, End.KILLED);
          SimulatedDisk disk = cluster.world().machine(SimulatedCluster.machine(broker)).disk();
          for (int i = 0; i < 2; i++) {
            AtomicInteger writes = new AtomicInteger();
            disk.refuseAlways(
                DiskOperation.APPEND,
                path -> path.toString().contains("broker.epoch") && writes.getAndIncrement() > 0);
            long before = epoch(cluster, broker);
            var _ = cluster.begin(broker);
            cluster.await("it is registered", LIMIT_MS, () -> epoch(cluster, broker) > before);
            cluster.await("it does not know", LIMIT_MS, () -> writes.get() > 3);
            cluster.kill(broker);
            disk.heal();
          }
          start(cluster, broker);
          cluster.await("it leads", LIMIT_MS, () -> partition(cluster, topic).leader() == broker);
        });
  }

  private static long epoch(SimulatedCluster cluster, int broker) {
    return cluster.image(cluster.controller()).broker(broker).orElseThrow().epoch();
  }
}
