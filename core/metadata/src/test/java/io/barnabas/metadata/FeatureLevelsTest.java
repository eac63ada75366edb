package io.barnabas.metadata;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.barnabas.metadata.MetadataRecord.FeatureRange;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.errors.UnsupportedVersionException;
import org.junit.jupiter.api.Test;

class FeatureLevelsTest {
  private static final Map<String, Short> CLUSTER = Map.of(Features.RELEASE, (short) 3);

  private static void check(int least, int most) {
    FeatureLevels.checkSupport(
        "broker",
        CLUSTER,
        List.of(new FeatureRange(Features.RELEASE, (short) least, (short) most)));
  }

  @Test
  void aNodeOfAnotherReleaseIsToldWhatToStart() {
    assertThatCode(() -> check(2, 3)).doesNotThrowAnyException();
    assertThatThrownBy(() -> check(1, 2))
        .isInstanceOf(UnsupportedVersionException.class)
        .hasMessageContaining("too old")
        .hasMessageEndingWith("Start the release that the other nodes run.");
    assertThatThrownBy(() -> check(4, 5))
        .isInstanceOf(UnsupportedVersionException.class)
        .hasMessageContaining("too new")
        .hasMessageContaining("Upgrade all nodes to a release in between first");
  }

  /** The first release names other features, and not this one. */
  @Test
  void aNodeOfTheFirstReleaseIsTooOld() {
    List<FeatureRange> first = List.of(new FeatureRange("group.version", (short) 0, (short) 1));
    assertThatThrownBy(() -> FeatureLevels.checkSupport("controller", CLUSTER, first))
        .hasMessageContaining("the controller knows levels up to 0");
  }
}
