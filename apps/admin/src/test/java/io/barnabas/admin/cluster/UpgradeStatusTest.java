package io.barnabas.admin.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.metadata.cluster.UpgradeProgress;
import io.barnabas.reports.json.Json;
import java.util.Optional;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

class UpgradeStatusTest {
  private static String sentence(int level, OptionalLong leftMs) {
    return UpgradeStatus.sentence(
        new UpgradeProgress((short) level, (short) 1, leftMs, "Broker 3 is fenced."));
  }

  @Test
  void tellsTheLevelAndTheTimeLeft() {
    assertThat(sentence(1, OptionalLong.empty()))
        .isEqualTo("The cluster is at barnabas.version 1.");
    assertThat(sentence(0, OptionalLong.empty()))
        .endsWith("It is not upgraded to 1 yet. Broker 3 is fenced.");
    assertThat(
            UpgradeStatus.sentence(
                new UpgradeProgress((short) 0, (short) 1, OptionalLong.empty(), "")))
        .endsWith("All nodes support 1, and no upgrade is scheduled.");
    assertThat(sentence(0, OptionalLong.of(86_340_000)))
        .contains("It is upgraded to 1 in 23 h 59 min;");
    assertThat(sentence(0, OptionalLong.of(1))).contains("in 1 minute;");
  }

  @Test
  void programsGetNumbers() {
    UpgradeStatus status =
        UpgradeStatus.of(
            Optional.of(new UpgradeProgress((short) 0, (short) 1, OptionalLong.of(5), "")));
    assertThat(Json.of(status))
        .isEqualTo(
            "{\"barnabasVersion\":0,\"newestBarnabasVersion\":1,\"raisedInMs\":5,"
                + "\"notRaisedBecause\":\"\"}");
    assertThat(Json.of(UpgradeStatus.of(Optional.empty()))).contains("\"barnabasVersion\":null");
  }
}
