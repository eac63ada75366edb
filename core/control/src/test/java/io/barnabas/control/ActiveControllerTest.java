package io.barnabas.control;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.control.ActiveController.Destination;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.quorum.Leadership;
import java.util.OptionalInt;
import org.junit.jupiter.api.Test;

class ActiveControllerTest {
  private static final int SELF = 1;

  private static Destination destination(Leadership leadership) {
    return ActiveController.destination(
        leadership, ClusterImage.empty("cluster"), SELF, "PLAINTEXT");
  }

  @Test
  void theLeaderAsksItsOwnControllerEvenBeforeThatIsActive() {
    assertThat(destination(new Leadership(OptionalInt.of(SELF), 3, false)))
        .isEqualTo(new Destination.Here());
  }

  @Test
  void aRequestNeedsALeaderAndItsAddress() {
    assertThat(destination(Leadership.NONE)).isEqualTo(new Destination.Unknown());
    assertThat(destination(new Leadership(OptionalInt.of(2), 3, false)))
        .isEqualTo(new Destination.Unknown());
  }
}
