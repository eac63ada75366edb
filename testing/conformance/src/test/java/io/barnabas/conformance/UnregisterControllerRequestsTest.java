package io.barnabas.conformance;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.errors.ControllerIdNotRegisteredException;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.junit.jupiter.api.Test;

/** UnregisterController (KIP-1312) by the admin client. */
@OnEverySubject
class UnregisterControllerRequestsTest {
  private final Subject subject;

  UnregisterControllerRequestsTest(Subject subject) {
    this.subject = subject;
  }

  @Test
  void theActiveControllerAndUnknownOnesAreRefused() throws Exception {
    try (Admin admin = subject.admin()) {
      int active = admin.describeMetadataQuorum().quorumInfo().get().leaderId();
      assertThatThrownBy(() -> admin.unregisterController(active).all().get())
          .hasCauseInstanceOf(InvalidRequestException.class);
      for (int unknown : new int[] {99, -1}) {
        assertThatThrownBy(() -> admin.unregisterController(unknown).all().get())
            .hasCauseInstanceOf(ControllerIdNotRegisteredException.class);
      }
    }
  }
}
