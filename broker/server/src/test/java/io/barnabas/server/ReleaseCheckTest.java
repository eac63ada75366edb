package io.barnabas.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.barnabas.api.StartupException;
import io.barnabas.control.Controller;
import io.barnabas.metadata.Command;
import io.barnabas.metadata.Decision;
import io.barnabas.metadata.Features;
import io.barnabas.metadata.MetadataRecord;
import io.barnabas.quorum.QuorumMember;
import io.barnabas.quorum.SingleNodeOptions;
import io.barnabas.quorum.SingleNodeQuorum;
import io.barnabas.settings.NodeSettings;
import io.barnabas.world.simulated.RunEnd;
import io.barnabas.world.simulated.SimulatedWorld;
import io.barnabas.world.simulated.SimulationOptions;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class ReleaseCheckTest {
  private static final short LATER = (short) (Features.newestRelease() + 1);

  /** Does what a node of a later release would do. */
  private static void raise(SimulatedWorld world, String clusterId) throws Exception {
    Command<Short> command =
        (image, nowMs) ->
            new Decision<>(
                List.of(new MetadataRecord.FeatureLevelSet(Features.RELEASE, LATER)), LATER);
    try (Controller controller =
        Controller.start(
            world,
            SingleNodeQuorum.open(
                world,
                new QuorumMember(1, new UUID(0, 0), "", 0),
                Path.of("/data/quorum"),
                SingleNodeOptions.defaults()),
            clusterId,
            cause -> assertThat(cause).isNull())) {
      controller.submit(command).join();
    }
  }

  @Test
  void aStandaloneNodeOfAnOlderReleaseRefusesToStart() throws Exception {
    SimulatedWorld world = new SimulatedWorld(1, SimulationOptions.defaults());
    NodeSettings settings = NodeCatalog.SETTINGS.parse(Map.of("log.dirs", "/data"));
    RunEnd end =
        world.run(() -> {
          String clusterId;
          try (Node node = Node.start(world, settings)) {
            clusterId = node.clusterId();
          }
          raise(world, clusterId);
          assertThatThrownBy(() -> Node.start(world, settings))
              .isInstanceOf(StartupException.class)
              .hasMessageContaining(
                  "The release of the node is too old: the cluster is at barnabas.version "
                      + LATER);
        });
    assertThat(end).isEqualTo(RunEnd.FINISHED);
  }
}
