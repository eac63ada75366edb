package io.barnabas.metadata.partition;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.Decision;
import io.barnabas.metadata.ImageCodec;
import io.barnabas.metadata.Partitions;
import io.barnabas.metadata.cluster.BrokerHeartbeat;
import io.barnabas.metadata.cluster.RegisterBroker;
import io.barnabas.metadata.cluster.RegisterBroker.Registered;
import io.barnabas.metadata.cluster.UnregisterBroker;
import io.barnabas.metadata.partition.AssignReplicasToDirs.Assignment;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;

/**
 * Broker 1 has the only in-sync replica, in a directory that is gone, and says that it has found
 * files of it in another one.
 */
class GoneDirectoriesTest {
  private static final Uuid FIRST = new Uuid(5, 1);
  private static final Uuid SECOND = new Uuid(5, 2);

  private ClusterImage image = Partitions.cluster("faaa", "12 isr 1 led by -", Map.of());

  /** It starts with these directories, and takes part. */
  private void comes(Map<Uuid, Long> old, Uuid... directories) {
    Decision<Registered> joined =
        new RegisterBroker(
                new RegisterBroker.Identity(
                    1,
                    new Uuid(2, 100 + image.lastBrokerEpoch()),
                    Optional.empty(),
                    List.of(),
                    List.of(directories),
                    List.of()),
                new RegisterBroker.StorageReport(
                    RegisterBroker.Files.AS_LEFT, old, Optional.of(Set.of())),
                RegisterBroker.Mode.CLUSTER)
            .decide(image, 0);
    image = image.apply(joined.records());
    beats();
  }

  private void beats(Uuid... failed) {
    BrokerHeartbeat report =
        new BrokerHeartbeat(
            1, epoch(), Long.MAX_VALUE, false, false, List.of(failed), Optional.empty(), List.of());
    image = image.apply(report.decide(image, 0).records());
  }

  private long epoch() {
    return image.broker(1).orElseThrow().epoch();
  }

  private Errors isIn(Uuid directory) {
    return report(Optional.of(directory));
  }

  private Errors report(Optional<Uuid> directory) {
    Decision<List<AssignReplicasToDirs.Result>> said =
        new AssignReplicasToDirs(
                1,
                epoch(),
                List.of(new Assignment(Partitions.TOPIC, 0, directory, Optional.empty())))
            .decide(image, 0);
    image = image.apply(said.records());
    assertThat(ImageCodec.decode(ImageCodec.encode(image))).isEqualTo(image);
    return said.response().getFirst().error();
  }

  private void leads(boolean leads) {
    assertThat(Partitions.show(image)).isEqualTo("12 isr 1 led by " + (leads ? "1" : "-"));
  }

  @Test
  void itHadMovedAndLeadsFromThere() {
    comes(Map.of(), FIRST, SECOND);
    assertThat(isIn(FIRST)).isEqualTo(Errors.NONE);
    leads(true);
    comes(Map.of(), SECOND);
    leads(false);
    assertThat(isIn(SECOND)).isEqualTo(Errors.NONE);
    leads(true);
    // The old one has nothing newer, whatever is in it.
    comes(Map.of(FIRST, epoch()), FIRST, SECOND);
    leads(true);
    assertThat(Partitions.of(image).directoryOf(1)).isEqualTo(SECOND);
  }

  @Test
  void whereTheOtherOneWasAwayItsFilesMayBeOlderUntilTheFirstIsBack() {
    comes(Map.of(), FIRST, SECOND);
    comes(Map.of(), FIRST);
    isIn(FIRST);
    for (int i = 0; i < 3; i++) {
      comes(Map.of(), SECOND);
      assertThat(isIn(SECOND)).isEqualTo(Errors.KAFKA_STORAGE_ERROR);
      leads(false);
    }
    comes(Map.of(), FIRST, SECOND);
    leads(true);
    // A start with both sets aside what is in the other one.
    comes(Map.of(), SECOND);
    assertThat(isIn(SECOND)).isEqualTo(Errors.NONE);
    leads(true);
  }

  @Test
  void whereTheOtherOneFailedForAWhileItsFilesMayBeOlder() {
    comes(Map.of(), FIRST, SECOND);
    isIn(FIRST);
    beats(SECOND);
    comes(Map.of(), SECOND);
    assertThat(isIn(SECOND)).isEqualTo(Errors.KAFKA_STORAGE_ERROR);
    leads(false);
  }

  @Test
  void anOlderCopyOfTheOtherOneDoesNotReplaceIt() {
    comes(Map.of(), FIRST, SECOND);
    isIn(FIRST);
    final long used = epoch();
    comes(Map.of(), FIRST, SECOND);
    comes(Map.of(SECOND, used), SECOND);
    assertThat(isIn(SECOND)).isEqualTo(Errors.KAFKA_STORAGE_ERROR);
    comes(Map.of(), SECOND);
    assertThat(isIn(SECOND)).isEqualTo(Errors.KAFKA_STORAGE_ERROR);
    leads(false);
  }

  /** Nobody can say any more whether they are the newest. */
  @Test
  void whereTheBrokerWasUnregisteredItsFilesMayBeOlder() {
    comes(Map.of(), FIRST, SECOND);
    isIn(FIRST);
    final long used = epoch();
    image = image.apply(new UnregisterBroker(1).decide(image, 0).records());
    comes(Map.of(SECOND, used), SECOND);
    assertThat(isIn(SECOND)).isEqualTo(Errors.KAFKA_STORAGE_ERROR);
    leads(false);
  }

  @Test
  void filesThatAreOlderThanDamagedOnesDoNotReplaceThem() {
    comes(Map.of(), FIRST);
    isIn(FIRST);
    comes(Map.of(), SECOND);
    isIn(SECOND);
    assertThat(report(Optional.empty())).isEqualTo(Errors.NONE);
    for (int i = 0; i < 2; i++) {
      comes(Map.of(), FIRST, SECOND);
      assertThat(isIn(FIRST)).isEqualTo(Errors.KAFKA_STORAGE_ERROR);
      leads(false);
    }
    assertThat(isIn(SECOND)).isEqualTo(Errors.NONE);
    leads(true);
  }

  @Test
  void whatPeoplePutIntoANewDirectoryLeads() {
    comes(Map.of(), FIRST);
    isIn(FIRST);
    comes(Map.of(SECOND, -1L), SECOND);
    leads(false);
    assertThat(isIn(SECOND)).isEqualTo(Errors.NONE);
    leads(true);
  }
}
