package io.barnabas.control.membership;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.metadata.MetadataRecord.BrokerImage;
import io.barnabas.metadata.cluster.RegisterBroker.Files;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.BrokerRegistrationRequestData;
import org.junit.jupiter.api.Test;

class MembershipRequestsTest {
  private static final Uuid REGISTERED = new Uuid(1, 1);
  private static final Uuid OTHER = new Uuid(2, 2);
  private static final long EPOCH = 7;
  private static final long EARLIER = 3;

  private static final BrokerImage BROKER =
      new BrokerImage(
          1, EPOCH, REGISTERED, Optional.empty(), List.of(), List.of(), List.of(), false, false);

  private static BrokerRegistrationRequestData request(
      Uuid incarnation, long previous, long used, Set<Uuid> begun) {
    return MembershipFields.addUsedEpoch(
        new BrokerRegistrationRequestData()
            .setIncarnationId(incarnation)
            .setPreviousBrokerEpoch(previous),
        used,
        begun);
  }

  @Test
  void filesAreOldIfAnotherStartUsedThemBeforeTheLastOne() {
    assertThat(
            MembershipRequests.classifyFiles(
                request(OTHER, EARLIER, EARLIER, Set.of(OTHER)), BROKER))
        .isEqualTo(Files.OLD);
    assertThat(MembershipRequests.classifyFiles(request(OTHER, -1, EPOCH, Set.of(OTHER)), BROKER))
        .isEqualTo(Files.CRASHED);
    assertThat(
            MembershipRequests.classifyFiles(
                request(OTHER, -1, EARLIER, Set.of(REGISTERED, OTHER)), BROKER))
        .isEqualTo(Files.CRASHED);
    assertThat(
            MembershipRequests.classifyFiles(request(OTHER, EPOCH, EPOCH, Set.of(OTHER)), BROKER))
        .isEqualTo(Files.AS_LEFT);
  }

  /**
   * The broker started once more, but the cluster was re-bootstrapped from metadata without that
   * start.
   */
  @Test
  void filesOfABrokerThatWasGivenUpMayBeNewerThanTheMetadata() {
    BrokerImage givenUp =
        new BrokerImage(
            1, EPOCH, REGISTERED, Optional.empty(), List.of(), List.of(), List.of(), true, false);
    assertThat(
            MembershipRequests.classifyFiles(request(OTHER, -1, EPOCH + 1, Set.of(OTHER)), givenUp))
        .isEqualTo(Files.CRASHED);
    assertThat(
            MembershipRequests.classifyFiles(request(OTHER, -1, EARLIER, Set.of(OTHER)), givenUp))
        .isEqualTo(Files.OLD);
  }

  @Test
  void filesOfTheRegisteredIncarnationAreNeverOld() {
    assertThat(
            MembershipRequests.classifyFiles(
                request(REGISTERED, EARLIER, EARLIER, Set.of()), BROKER))
        .isEqualTo(Files.CRASHED);
  }
}
