package io.barnabas.replica;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.barnabas.log.LogDirectories;
import io.barnabas.log.LogDirectory;
import io.barnabas.log.batch.Origin;
import io.barnabas.log.partition.AppendContext;
import io.barnabas.log.settings.LogDirectoryOptions;
import io.barnabas.metadata.Causes;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.MetadataRecord;
import io.barnabas.replica.isr.Role;
import io.barnabas.replica.isr.TopicMode;
import io.barnabas.replica.link.RecoveryLinks;
import io.barnabas.replica.link.ReplicaLinks;
import io.barnabas.replica.manager.Replicas;
import io.barnabas.world.simulated.RunEnd;
import io.barnabas.world.simulated.SimulatedWorld;
import io.barnabas.world.simulated.SimulationOptions;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.NotLeaderOrFollowerException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Nothing is written in a leader epoch that is over. Otherwise two different records could get the
 * same offset and the same epoch, and no follower would notice.
 */
class EarlierEpochTest {
  private static final Uuid TOPIC = new Uuid(1, 1);
  private static final TopicPartition T0 = new TopicPartition("t", 0);
  private static final Uuid EARLIER_START = new Uuid(7, 1);
  private static final Uuid THIS_START = new Uuid(7, 2);

  private final SimulatedWorld world = new SimulatedWorld(1, SimulationOptions.defaults());

  private interface Body {
    void run(Replicas replicas);
  }

  /** Each body has another start of the node. */
  private void run(Body... bodies) {
    ReplicaLinks none = ReplicaLinks.none();
    ReplicaLinks links =
        new ReplicaLinks(
            Optional.of(THIS_START),
            none.leaders(),
            none.proposals(),
            RecoveryLinks.none(),
            none.lagTimeMaxMs(),
            none.fetchWaitMaxMs(),
            none.throttles());
    RunEnd end =
        world.run(() -> {
          for (Body body : bodies) {
            try (LogDirectory directory =
                    LogDirectory.open(world, Path.of("/data"), LogDirectoryOptions.defaults());
                Replicas replicas =
                    new Replicas(
                        world, LogDirectories.of(directory), 1, image -> Map.of(), links)) {
              body.run(replicas);
            }
          }
        });
    assertThat(end).isEqualTo(RunEnd.FINISHED);
  }

  private static ClusterImage register(ClusterImage image, Uuid incarnation) {
    return image.apply(
        List.of(
            new MetadataRecord.BrokerRegistered(
                new MetadataRecord.BrokerImage(1, 1, incarnation, Optional.empty(), List.of()))));
  }

  private static ClusterImage lead(ClusterImage image, int leader, int epoch) {
    return image.apply(
        List.of(
            new MetadataRecord.PartitionChanged(
                TOPIC, 0, Samples.led(leader, epoch), Causes.UNRECORDED)));
  }

  /** It may have lost records that it had in that epoch, and would give their offsets to others. */
  @Test
  void aRestartedNodeDoesNotLeadOnInItsOldEpoch() {
    run(replicas -> {
      ClusterImage before =
          register(Samples.topic(ClusterImage.empty("c"), "t", TOPIC, 1), EARLIER_START);
      replicas.reconcile(before).join();
      Replica replica = replicas.require(T0);
      assertThat(replica.isLeader()).isFalse();
      assertThatThrownBy(() -> replica.append(Samples.batch("v"), Origin.CLIENT, Acks.LEADER))
          .isInstanceOf(NotLeaderOrFollowerException.class);
      replicas.reconcile(lead(register(before, THIS_START), 1, 1)).join();
      replica.append(Samples.batch("v"), Origin.CLIENT, Acks.LEADER);
      assertThat(replica.log().latestEpoch().value()).isEqualTo(1);
    });
  }

  /** Recovery would take records whose epoch goes down for corrupt. */
  @Test
  void aLogWithALaterEpochNeitherLeadsNorAppendsUntilTheEpochHasPassedIt() {
    ClusterImage older =
        register(Samples.topic(ClusterImage.empty("c"), "t", TOPIC, 1), THIS_START);
    run(
        replicas -> {
          replicas.reconcile(lead(older, 1, 5)).join();
          replicas.require(T0).append(Samples.batch("v"), Origin.CLIENT, Acks.LEADER);
        },
        replicas -> {
          ClusterImage behind = lead(older, 1, 4);
          replicas.reconcile(behind).join();
          Replica replica = replicas.require(T0);
          AppendContext context = new AppendContext(4, Origin.CLIENT, Optional.empty());

          assertThatThrownBy(() -> replica.log().append(Samples.batch("v"), context))
              .isInstanceOf(NotLeaderOrFollowerException.class);
          assertThat(replica.isLeader()).isFalse();

          replicas.reconcile(lead(behind, 1, 6)).join();
          replica.append(Samples.batch("v"), Origin.CLIENT, Acks.LEADER);
          assertThat(replica.view().logEndOffset()).isEqualTo(2);
        });
  }

  /** An image may skip an epoch, in which another node may have led. */
  @ParameterizedTest
  @CsvSource({"1, 1, true", "2, 1, false", "1, 2, false"})
  void aLeadershipContinuesOnlyInTheNextEpoch(int nextEpoch, int nextLeader, boolean continues) {
    run(replicas -> {
      ClusterImage first =
          register(Samples.topic(ClusterImage.empty("c"), "t", TOPIC, 1), THIS_START);
      replicas.reconcile(first).join();
      replicas.reconcile(lead(first, nextLeader, nextEpoch)).join();
      replicas.reconcile(lead(first, 1, nextEpoch + 1)).join();

      Replica replica = replicas.require(T0);
      assertThat(replica.leadsSince(nextEpoch + 1)).isTrue();
      assertThat(replica.leadsSince(0)).isEqualTo(continues);
    });
  }

  /** The write has passed the check of the role before the leadership ends. */
  @Test
  void aLateWriteOfAnEarlierEpochIsRefused() {
    run(replicas -> {
      ClusterImage first =
          register(Samples.topic(ClusterImage.empty("c"), "t", TOPIC, 1), THIS_START);
      replicas.reconcile(first).join();
      Replica replica = replicas.require(T0);
      AppendContext late = new AppendContext(0, Origin.CLIENT);
      for (int epoch = 1; epoch <= 2; epoch++) {
        int leader = epoch == 1 ? 2 : 1;
        replica.changeRole(Role.of(Samples.led(leader, epoch), 1, true), 1, TopicMode.ORDINARY);
        assertThatThrownBy(() -> replica.log().append(Samples.batch("v"), late))
            .isInstanceOf(NotLeaderOrFollowerException.class);
      }
      assertThat(replica.view().logEndOffset()).isZero();
    });
  }
}
