package io.barnabas.control.membership;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.metadata.MetadataRecord.BrokerImage;
import io.barnabas.metadata.MetadataRecord.FormerDirectory;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.BrokerRegistrationRequestData;
import org.junit.jupiter.api.Test;

/**
 * A disk has recorded the broker epoch 10, and has failed during the start that got the epoch 30.
 */
class StaleDirectoriesTest {
  private static final Uuid DISK = new Uuid(5, 5);
  private static final Uuid OTHER_DISK = new Uuid(5, 6);

  @Test
  void itIsCurrentIfThatStartListedIt() {
    assertThat(older(broker(30, List.of(OTHER_DISK, DISK), List.of()))).isEmpty();
    assertThat(older(withoutDisk(30, 30))).isEmpty();
  }

  @Test
  void afterAnotherStartItHasTheEpochOfTheStartThatListedIt() {
    assertThat(older(withoutDisk(40, 30))).isEqualTo(Map.of(DISK, 30L));
    assertThat(older(withoutDisk(40, 10))).isEqualTo(Map.of(DISK, 10L));
  }

  @Test
  void anOldCopyStaysOldIfThatStartDidNotListIt() {
    assertThat(older(withoutDisk(30, 20))).isEqualTo(Map.of(DISK, 10L));
    assertThat(older(withoutDisk(40, 20))).isEqualTo(Map.of(DISK, 10L));
  }

  private static Map<Uuid, Long> older(BrokerImage broker) {
    DirectoryUse use = new DirectoryUse(10, Set.of(incarnation(30)), Set.of(30L));
    return StaleDirectories.olderThanRegistration(
        StaleDirectories.addTo(new BrokerRegistrationRequestData(), Map.of(DISK, use)), broker);
  }

  private static BrokerImage withoutDisk(long epoch, long lastListedEpoch) {
    return broker(epoch, List.of(OTHER_DISK), List.of(new FormerDirectory(DISK, lastListedEpoch)));
  }

  private static BrokerImage broker(long epoch, List<Uuid> disks, List<FormerDirectory> former) {
    return new BrokerImage(
        1,
        epoch,
        incarnation(epoch),
        Optional.empty(),
        List.of(),
        disks,
        former,
        List.of(),
        true,
        false,
        false,
        List.of(),
        List.of());
  }

  private static Uuid incarnation(long epoch) {
    return new Uuid(1, epoch);
  }
}
