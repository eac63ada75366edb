package io.barnabas.metadata.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.metadata.Causes;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.Decision;
import io.barnabas.metadata.MetadataRecord;
import io.barnabas.metadata.MetadataRecord.BrokerImage;
import io.barnabas.metadata.PartitionImage;
import io.barnabas.metadata.Partitions;
import io.barnabas.metadata.cluster.RegisterBroker.Files;
import io.barnabas.metadata.partition.ElectNewest;
import io.barnabas.metadata.partition.RestoredMetadata;
import io.barnabas.metadata.recovery.IsrTrust;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Broker 1 is on the node that re-bootstraps the cluster, 2 and 3 on those that are given up. */
class RebootstrappedBrokersTest {
  private static final int EMPTY = 100;

  /** What the metadata of node 1 says last: all are alive. */
  private static ClusterImage bootstrapped(String partition) {
    ClusterImage image = Partitions.cluster("aaaa", partition, Map.of());
    List<MetadataRecord> directories = new ArrayList<>();
    for (int id = 1; id <= 3; id++) {
      BrokerImage broker = image.broker(id).orElseThrow();
      directories.add(
          new MetadataRecord.BrokerRegistered(
              broker.withDirectories(List.of(directory(id)), List.of())));
    }
    PartitionImage known = Partitions.of(image);
    directories.add(
        new MetadataRecord.PartitionChanged(
            Partitions.TOPIC,
            0,
            new PartitionImage(
                known.replicas(),
                List.of(directory(1), directory(2), directory(3)),
                known.isr(),
                known.elr(),
                List.of(),
                List.of(),
                List.of(),
                known.leader(),
                known.leaderEpoch(),
                known.partitionEpoch() + 1,
                List.of(),
                IsrTrust.FULL),
            Causes.UNRECORDED));
    ClusterImage there = image.apply(directories);
    return there.apply(RebootstrappedBrokers.records(there, Set.of(2, 3)));
  }

  private static Uuid directory(int number) {
    return new Uuid(5, number);
  }

  /** It registers, and takes part once it has heard of that. */
  private static ClusterImage start(ClusterImage image, int broker, Files files, int directory) {
    RegisterBroker registration =
        new RegisterBroker(
            new RegisterBroker.Identity(
                broker,
                new Uuid(9, broker),
                Optional.empty(),
                List.of(),
                List.of(directory(directory)),
                List.of()),
            new RegisterBroker.StorageReport(files, Map.of(), Optional.of(Set.of())),
            RegisterBroker.Mode.CLUSTER);
    Decision<RegisterBroker.Registered> registered = registration.decide(image, 0);
    ClusterImage member = image.apply(registered.records());
    BrokerHeartbeat heartbeat =
        new BrokerHeartbeat(
            broker,
            registered.response().epoch(),
            Long.MAX_VALUE,
            false,
            false,
            List.of(),
            Optional.empty(),
            List.of());
    return member.apply(heartbeat.decide(member, 0).records());
  }

  private static ClusterImage unregister(ClusterImage image, int broker) {
    return image.apply(new UnregisterBroker(broker).decide(image, 0).records());
  }

  @ParameterizedTest
  @CsvSource({"AS_LEFT, 2", "CRASHED, 2", "AS_LEFT, 1", "CRASHED, 3"})
  void theOneThatIsLeftLeadsWhatItHasInSync(Files files, int leader) {
    ClusterImage bootstrapped = bootstrapped("123 isr 123 led by " + leader);
    assertThat(Partitions.show(bootstrapped)).isEqualTo("123 isr 123 led by -");
    assertThat(Partitions.show(start(bootstrapped, 1, files, 1)))
        .isEqualTo("123 isr 1 elr 23 led by 1");
  }

  /** In any order, whether they come back with empty disks or not at all. */
  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8})
  void itLeadsWhatTheOthersAloneHadInSyncOnceThatIsLost(long seed) {
    Random random = new Random(seed);
    List<Integer> order = new ArrayList<>(List.of(1, 2, 3));
    Collections.shuffle(order, random);
    ClusterImage image = bootstrapped("123 isr 23 led by 2");
    for (int broker : order) {
      assertThat(
              RebootstrappedBrokers.waitsForGivenUpBrokers(image, Partitions.of(image))
                  || broker == 1)
          .as("%s is awaited", broker)
          .isTrue();
      image =
          broker != 1 && random.nextBoolean()
              ? unregister(image, broker)
              : start(image, broker, Files.CRASHED, broker == 1 ? 1 : EMPTY + broker);
    }
    assertThat(RestoredMetadata.isAwaitingComparison(Partitions.of(image))).isTrue();
    ElectNewest.Newest newest =
        new ElectNewest.Newest(Partitions.TOPIC, 0, Partitions.of(image).partitionEpoch(), 1, 9);
    ClusterImage led =
        image.apply(new ElectNewest(Set.of(), List.of(newest)).decide(image, 0).records());
    assertThat(Partitions.show(led)).isEqualTo("123 isr 1 led by 1");
  }

  @Test
  void oneThatComesBackWithItsDiskLeadsWhatItHasInSync() {
    ClusterImage bootstrapped = start(bootstrapped("123 isr 23 led by 2"), 1, Files.AS_LEFT, 1);
    assertThat(Partitions.show(bootstrapped)).isEqualTo("123 isr 23 led by -");
    assertThat(ElectNewest.awaitedBrokers(bootstrapped, Partitions.of(bootstrapped), Set.of()))
        .containsExactly(2, 3);
    assertThat(Partitions.show(start(bootstrapped, 3, Files.CRASHED, 3)))
        .isEqualTo("123 isr 3 elr 2 led by 3");
  }

  /** There is nothing to compare. */
  @Test
  void whatNobodyHasAnyMoreStaysAsItIs() {
    ClusterImage bootstrapped = bootstrapped("23 isr 23 led by 2");
    ClusterImage without = unregister(unregister(bootstrapped, 2), 3);
    assertThat(RestoredMetadata.isAwaitingComparison(Partitions.of(without))).isFalse();
  }
}
