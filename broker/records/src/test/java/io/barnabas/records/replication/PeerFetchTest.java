package io.barnabas.records.replication;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.Features;
import io.barnabas.metadata.MetadataRecord;
import io.barnabas.records.stream.StreamMode;
import io.barnabas.world.simulated.SimulatedMachine;
import io.barnabas.world.simulated.SimulatedWorld;
import io.barnabas.world.simulated.SimulationOptions;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** How many fetchers share the partitions of a leader. */
class PeerFetchTest {
  @ParameterizedTest
  @CsvSource({
    // barnabas.version, processors, num.replica.fetchers, fetchers
    "2, 1, 1, 1",
    "2, 2, 1, 1",
    "2, 4, 1, 2",
    "2, 64, 1, 4",
    "2, 2, 6, 6",
    "2, 2, 100, 16",
    "1, 64, 6, 1"
  })
  void theSettingAndTheProcessorsDecideOnceAllLeadersKeepSeveralSessions(
      short release, int processors, int setting, int fetchers) {
    SimulatedMachine machine = new SimulatedWorld(1, SimulationOptions.defaults()).machine("n1");
    machine.setProcessors(processors);
    ClusterImage image =
        ClusterImage.empty("c")
            .apply(List.of(new MetadataRecord.FeatureLevelSet(Features.RELEASE, release)));
    PeerFetch fetch =
        new PeerFetch(
            machine,
            1,
            () -> image,
            "PLAINTEXT",
            PeerFetch.Bounds.DEFAULTS,
            _ -> setting,
            () -> StreamMode.NEVER);

    assertThat(fetch.connectionsPerLeader()).isEqualTo(fetchers);
  }
}
