package io.barnabas.records.replication;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.control.ActiveController;
import io.barnabas.control.BrokerRequests;
import io.barnabas.control.Controller;
import io.barnabas.control.membership.NodeIdentity;
import io.barnabas.metadata.Causes;
import io.barnabas.metadata.Command;
import io.barnabas.metadata.Decision;
import io.barnabas.metadata.MetadataRecord;
import io.barnabas.metadata.PartitionImage;
import io.barnabas.metadata.recovery.IsrTrust;
import io.barnabas.net.peers.PeerLimits;
import io.barnabas.net.peers.Peers;
import io.barnabas.quorum.QuorumMember;
import io.barnabas.quorum.simulated.SimulatedQuorum;
import io.barnabas.quorum.simulated.SimulatedQuorumOptions;
import io.barnabas.replica.link.DirectoryReporter;
import io.barnabas.world.simulated.RunEnd;
import io.barnabas.world.simulated.SimulatedMachine;
import io.barnabas.world.simulated.SimulatedWorld;
import io.barnabas.world.simulated.SimulationOptions;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;

/** A broker whose disk was replaced reports the new directories of its replicas. */
class DirectoryReportsTest {
  private static final int SELF = 1;
  private static final Uuid EARLIER = new Uuid(9, 1);
  private static final Uuid NOW = new Uuid(9, 2);
  private static final Uuid OLD_DIRECTORY = new Uuid(8, 1);
  private static final Uuid NEW_DIRECTORY = new Uuid(8, 2);
  private static final Uuid TOPIC = new Uuid(1, 1);
  private static final Uuid LOST = new Uuid(1, 2);

  /** One more than fit into a report. */
  private static final int LOST_PARTITIONS = 2_001;

  private static final long SECOND_NANOS = 1_000_000_000;

  /** Far above the steps of waiting threads in a minute, and far below those of one that spins. */
  private static final long MAX_STEPS = 400_000;

  private interface Body {
    void run(
        SimulatedMachine machine,
        Controller controller,
        DirectoryReporter reports,
        SimulatedQuorum quorum);
  }

  private static Controller start(
      SimulatedQuorum quorum, SimulatedMachine machine, QuorumMember member) throws IOException {
    return Controller.start(
        machine, quorum.open(machine, member), "c", cause -> assertThat(cause).isNull());
  }

  private static void untilActive(
      SimulatedMachine machine, SimulatedQuorum quorum, Controller controller) {
    while (!controller.isActive()) {
      if (quorum.leader().orElse(0) != SELF) {
        quorum.elect(SELF);
      }
      machine.threads().sleep(SECOND_NANOS / 10);
    }
  }

  private static SimulatedWorld newWorld() {
    return new SimulatedWorld(1, SimulationOptions.defaults().withMaxSteps(MAX_STEPS));
  }

  /** The broker is one of two controllers. The other node only exists in the metadata. */
  private static void withReports(SimulatedWorld world, Body body) {
    RunEnd end =
        world.run(() -> {
          SimulatedMachine machine = world.machine("n1");
          QuorumMember member = new QuorumMember(SELF, new UUID(1, 1), "n1", 9093);
          QuorumMember other = new QuorumMember(2, new UUID(1, 2), "n2", 9093);
          SimulatedQuorum quorum =
              new SimulatedQuorum(world, SimulatedQuorumOptions.defaults(), List.of(member, other));
          try (Controller controller = start(quorum, machine, member);
              Controller _ = start(quorum, world.machine("n2"), other);
              Peers peers = new Peers(machine, "test", PeerLimits.forControl())) {
            untilActive(machine, quorum, controller);
            NodeIdentity self =
                new NodeIdentity(
                    SELF,
                    "c",
                    NOW,
                    Optional.empty(),
                    List.of(),
                    "PLAINTEXT",
                    List.of(NEW_DIRECTORY),
                    List.of());
            try (DirectoryReports reports =
                new DirectoryReports(
                    machine,
                    self,
                    controller,
                    new ActiveController(
                        controller,
                        SELF,
                        "PLAINTEXT",
                        peers,
                        new BrokerRequests(controller)::respond))) {
              body.run(machine, controller, reports, quorum);
            }
          }
        });
    assertThat(end).isEqualTo(RunEnd.FINISHED);
  }

  /** The first partitions of a topic are in the new directory. */
  private static void open(DirectoryReporter reports, Uuid topic, int partitions) {
    for (int i = 0; i < partitions; i++) {
      reports.reportDirectory(new TopicIdPartition(topic, i, "t"), NEW_DIRECTORY);
    }
  }

  private static Command<Boolean> all(List<MetadataRecord> records) {
    return (image, nowMs) -> new Decision<>(records, true);
  }

  private static MetadataRecord broker(int id, Uuid incarnation, Uuid directory) {
    return new MetadataRecord.BrokerRegistered(
        new MetadataRecord.BrokerImage(
            id,
            incarnation.equals(NOW) ? 2 : 1,
            incarnation,
            Optional.empty(),
            List.of(),
            List.of(directory),
            List.of(),
            false,
            false));
  }

  /** The metadata has broker 1's replica in the old directory. */
  private static PartitionImage partition(List<Integer> isr, int epoch) {
    return new PartitionImage(
        List.of(1, 2),
        List.of(OLD_DIRECTORY, new Uuid(8, 3)),
        isr,
        List.of(),
        List.of(),
        List.of(),
        List.of(),
        PartitionImage.NO_LEADER,
        1,
        epoch,
        List.of(),
        IsrTrust.FULL);
  }

  private static List<MetadataRecord> records(int lost) {
    List<MetadataRecord> records = new ArrayList<>();
    records.add(broker(1, EARLIER, OLD_DIRECTORY));
    records.add(broker(2, new Uuid(9, 3), new Uuid(8, 3)));
    records.add(new MetadataRecord.TopicCreated("t", TOPIC));
    records.add(new MetadataRecord.PartitionAdded(TOPIC, 0, partition(List.of(2), 1)));
    records.add(new MetadataRecord.TopicCreated("lost", LOST));
    for (int i = 0; i < lost; i++) {
      records.add(new MetadataRecord.PartitionAdded(LOST, i, partition(List.of(1), 1)));
    }
    return records;
  }

  private static Uuid directory(Controller controller, Uuid topic, int partition) {
    return controller.image().partition(topic, partition).orElseThrow().directoryOf(SELF);
  }

  @Test
  void reportsWaitForTheBrokersRegistration() {
    withReports(
        newWorld(),
        (machine, controller, reports, _) -> {
          controller.submit(all(records(0))).join();
          open(reports, TOPIC, 1);
          machine.threads().sleep(60 * SECOND_NANOS);
          assertThat(directory(controller, TOPIC, 0)).isEqualTo(OLD_DIRECTORY);
          controller.submit(all(List.of(broker(1, NOW, NEW_DIRECTORY)))).join();
          machine.threads().sleep(SECOND_NANOS);
          assertThat(directory(controller, TOPIC, 0)).isEqualTo(NEW_DIRECTORY);
        });
  }

  /**
   * The directory was missing for a while, so its files may be older than the broker's last ones.
   */
  private static MetadataRecord brokerWithItsOldDirectory() {
    return new MetadataRecord.BrokerRegistered(
        new MetadataRecord.BrokerImage(
            SELF,
            2,
            NOW,
            Optional.empty(),
            List.of(),
            List.of(NEW_DIRECTORY),
            List.of(new MetadataRecord.FormerDirectory(NEW_DIRECTORY, 1)),
            List.of(),
            false,
            false,
            false,
            List.of(),
            List.of()));
  }

  @Test
  void aRefusedReportBlocksNoOthersAndIsRepeatedAfterAChange() {
    withReports(
        newWorld(),
        (machine, controller, reports, _) -> {
          controller.submit(all(records(LOST_PARTITIONS))).join();
          open(reports, TOPIC, 1);
          open(reports, LOST, LOST_PARTITIONS);
          controller.submit(all(List.of(brokerWithItsOldDirectory()))).join();
          machine.threads().sleep(SECOND_NANOS);
          assertThat(directory(controller, TOPIC, 0)).isEqualTo(NEW_DIRECTORY);
          // For a while nothing changes, and nothing is reported.
          machine.threads().sleep(60 * SECOND_NANOS);
          Uuid later = new Uuid(1, 3);
          controller
              .submit(
                  all(
                      List.of(
                          new MetadataRecord.TopicCreated("later", later),
                          new MetadataRecord.PartitionAdded(later, 0, partition(List.of(2), 1)))))
              .join();
          open(reports, later, 1);
          machine.threads().sleep(SECOND_NANOS);
          assertThat(directory(controller, later, 0)).isEqualTo(NEW_DIRECTORY);
          assertThat(directory(controller, LOST, 7)).isEqualTo(OLD_DIRECTORY);
          controller
              .submit(
                  all(
                      List.of(
                          new MetadataRecord.PartitionChanged(
                              LOST, 7, partition(List.of(2), 2), Causes.UNRECORDED))))
              .join();
          machine.threads().sleep(SECOND_NANOS);
          assertThat(directory(controller, LOST, 7)).isEqualTo(NEW_DIRECTORY);
          assertThat(directory(controller, LOST, 8)).isEqualTo(OLD_DIRECTORY);
        });
  }

  @Test
  void reportsArriveSoonAfterAnOutageOfTheController() {
    SimulatedWorld world = newWorld();
    withReports(
        world,
        (machine, controller, reports, quorum) -> {
          controller.submit(all(records(0))).join();
          controller.submit(all(List.of(broker(1, NOW, NEW_DIRECTORY)))).join();
          world.cut("n1", "n2");
          machine.threads().sleep(SECOND_NANOS);
          open(reports, TOPIC, 1);
          machine.threads().sleep(20 * SECOND_NANOS);
          assertThat(controller.isActive()).isFalse();
          world.heal("n1", "n2");
          untilActive(machine, quorum, controller);
          machine.threads().sleep(SECOND_NANOS);
          assertThat(directory(controller, TOPIC, 0)).isEqualTo(NEW_DIRECTORY);
        });
  }
}
