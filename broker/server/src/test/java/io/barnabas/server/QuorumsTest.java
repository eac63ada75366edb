package io.barnabas.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.barnabas.api.StartupException;
import io.barnabas.control.identity.DirectoryIdentity;
import io.barnabas.control.membership.RestoreMark;
import io.barnabas.settings.NodeSettings;
import io.barnabas.world.real.RealWorld;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class QuorumsTest {
  @TempDir Path data;

  /** It could contradict its earlier votes under its old name. */
  @Test
  void aMemberWhosePartOfTheQuorumIsGoneDoesNotStart() throws Exception {
    assertThatThrownBy(this::open)
        .isInstanceOf(StartupException.class)
        .hasMessageContaining(data.resolve("raft") + " is gone")
        .hasMessageContaining("empty the whole data directory");
    assertThat(data).isEmptyDirectory();
  }

  /** The quorum would give out the epochs and producer ids again that followed the backup. */
  @Test
  void aMarkedBackupOfAStandaloneNodeDoesNotBootstrapAQuorum() throws Exception {
    Files.createDirectory(data.resolve("quorum"));
    RestoreMark.METADATA.put(RealWorld.create(), data);

    assertThatThrownBy(this::open)
        .isInstanceOf(StartupException.class)
        .hasMessageContaining("once without controller.quorum.voters");
  }

  private void open() throws Exception {
    NodeSettings settings =
        NodeCatalog.SETTINGS.parse(
            Map.of(
                "log.dirs",
                data.toString(),
                "node.id",
                "1",
                "listeners",
                "PLAINTEXT://127.0.0.1:9092,CONTROLLER://127.0.0.1:9093",
                "controller.listener.names",
                "CONTROLLER",
                "controller.quorum.voters",
                "1@127.0.0.1:9093"));
    DirectoryIdentity identity =
        new DirectoryIdentity(Optional.of(new Uuid(7, 7).toString()), 1, new Uuid(1, 1));
    new Quorums().open(RealWorld.create(), settings, identity);
  }
}
