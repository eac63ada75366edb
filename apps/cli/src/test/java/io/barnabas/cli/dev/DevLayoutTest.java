package io.barnabas.cli.dev;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.barnabas.admin.InvalidArgumentException;
import io.barnabas.cli.options.PropertiesFile;
import io.barnabas.console.ConsoleSettings;
import io.barnabas.settings.NodeSettings;
import java.net.BindException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DevLayoutTest {
  private static final OptionalInt NONE = OptionalInt.empty();

  @TempDir private Path directory = Path.of("none");

  private NodeSettings settings(DevMember member) throws Exception {
    Map<String, String> all = new HashMap<>();
    PropertiesFile.read(member.settings())
        .forEach((name, value) -> all.put(String.valueOf(name), String.valueOf(value)));
    return ConsoleSettings.CATALOG.parse(all);
  }

  @Test
  void allNodesGetTheSameStoreOnce() throws Exception {
    List<DevMember> members = DevLayout.open(directory, NONE, OptionalInt.of(20_000));
    DevLayout.enableTieredStorage(directory, members);
    DevLayout.enableTieredStorage(directory, members);
    for (DevMember member : members) {
      assertThat(settings(member).nodeId()).isEqualTo(member.id());
      assertThat(Files.readAllLines(member.settings()))
          .containsOnlyOnce("remote.storage.directory=" + directory.resolve("store"));
    }
  }

  @Test
  void nodesKnowEachOtherAndHaveTheirOwnPortsAndDirectories() throws Exception {
    List<DevMember> members = DevLayout.open(directory, NONE, OptionalInt.of(20_000));
    assertThat(members)
        .extracting(DevMember::address)
        .containsExactly("127.0.0.1:20000", "127.0.0.1:20001", "127.0.0.1:20002");
    Set<Path> directories = new HashSet<>();
    for (DevMember member : members) {
      NodeSettings settings = settings(member);
      assertThat(settings.nodeId()).isEqualTo(member.id());
      assertThat(settings.cluster().voters()).hasSize(3);
      assertThat(settings.cluster().quorumListener().orElseThrow().port())
          .isEqualTo(20_002 + member.id());
      assertThat(ConsoleSettings.listener(settings).orElseThrow().port())
          .isEqualTo(20_005 + member.id());
      assertThat(settings.topicDefaults()).containsEntry("min.insync.replicas", "2");
      directories.add(settings.metadataLogDir());
    }
    assertThat(directories).hasSize(3).allMatch(path -> path.startsWith(directory));
  }

  @Test
  void theDataDirectoryOfANodeIsLeftAlone() throws Exception {
    Files.createFile(directory.resolve("meta.properties"));
    assertThatThrownBy(() -> DevLayout.open(directory, NONE, NONE))
        .isInstanceOf(InvalidArgumentException.class)
        .hasMessageContaining("is the data directory of a node");
    assertThat(directory).isDirectoryNotContaining("glob:**node*");
  }

  @Test
  void aClusterIsFoundAgainAsItWas() throws Exception {
    List<DevMember> members = DevLayout.open(directory, OptionalInt.of(2), NONE);
    assertThat(DevLayout.open(directory, NONE, NONE)).isEqualTo(members);
    assertThat(DevLayout.open(directory, OptionalInt.of(2), NONE)).isEqualTo(members);
    assertThatThrownBy(() -> DevLayout.open(directory, OptionalInt.of(3), NONE))
        .isInstanceOf(InvalidArgumentException.class)
        .hasMessageContaining("has 2 nodes");
    int port = Integer.parseInt(members.getFirst().address().split(":", -1)[1]);
    assertThat(DevLayout.open(directory, NONE, OptionalInt.of(port))).isEqualTo(members);
    assertThatThrownBy(() -> DevLayout.open(directory, NONE, OptionalInt.of(port + 1)))
        .isInstanceOf(InvalidArgumentException.class)
        .hasMessageContaining("has its ports already, from 127.0.0.1:" + port + " on");
  }

  @Test
  void oneNodeNeedsNoQuorum() throws Exception {
    List<DevMember> members = DevLayout.open(directory, OptionalInt.of(1), OptionalInt.of(20_000));
    assertThat(settings(members.getFirst()).cluster().hasQuorum()).isFalse();
  }

  @Test
  void otherPortsAreTakenWhereTheUsualOnesAreNotFree() throws Exception {
    try (ServerSocket _ = usualPort()) {
      assertThat(DevLayout.open(directory, NONE, NONE))
          .extracting(DevMember::address)
          .doesNotContain("127.0.0.1:9092")
          .doesNotHaveDuplicates();
    }
  }

  /** Taken by this test, or by another process already. */
  private static ServerSocket usualPort() throws Exception {
    try {
      return new ServerSocket(9092, 1, InetAddress.getLoopbackAddress());
    } catch (BindException e) {
      return new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
    }
  }

  @Test
  void invalidPortsAreRefused() {
    assertThatThrownBy(() -> DevLayout.open(directory, NONE, OptionalInt.of(65_531)))
        .isInstanceOf(InvalidArgumentException.class)
        .hasMessage("The option --port must leave 9 ports below 65536.");
  }

  @Test
  void thePortsOfTheRegistryFollowTheGivenPort(@TempDir Path place) throws Exception {
    // Below the range from which the system gives out ports, so that no other test takes them.
    List<DevMember> members = DevLayout.open(place, OptionalInt.of(2), OptionalInt.of(25_310));

    List<DevMember> changed = DevLayout.addSchemaRegistry(place, members, false);

    assertThat(Files.readString(changed.getFirst().settings())).contains("127.0.0.1:25317");
    assertThat(Files.readString(changed.getLast().settings())).contains("127.0.0.1:25318");
  }
}
