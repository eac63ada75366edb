package io.barnabas.server;

import static io.barnabas.server.StandaloneLife.End.STOP;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.barnabas.api.StartupException;
import io.barnabas.api.simulated.DirectoryCopy;
import io.barnabas.log.disk.AtomicFiles;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

/** An empty data directory is a new one only if its disk is mounted. */
class MountPointsTest {
  private static final Path DISK = StandaloneLife.ROOT.resolve("disk 2");
  private static final Path SECOND = DISK.resolve("data");

  /** Runs the node with a second disk, and then takes that away. Returns its files. */
  private static DirectoryCopy unmountSecond(StandaloneLife life) throws Exception {
    life.settings.put("log.dirs", StandaloneLife.DATA + "," + SECOND);
    life.disk.mount(DISK);
    life.live(STOP, (node, client) -> life.create(node, client, "orders"));
    DirectoryCopy files = DirectoryCopy.of(life.disk, DISK);
    DirectoryCopy.clear(life.disk, DISK);
    life.disk.mount();
    return files;
  }

  private static void assertUses(StandaloneLife life, int directories) throws Exception {
    life.live(
        STOP,
        (node, _) ->
            assertThat(node.image().brokers().values().iterator().next().directories())
                .hasSize(directories));
  }

  private static void write(StandaloneLife life, Path file, String text) throws IOException {
    life.disk.createDirectories(file.resolveSibling(""));
    AtomicFiles.replace(life.disk, file, text);
  }

  @Test
  void theDirectoryOfAnUnmountedDiskIsLeftOutUntilTheDiskIsBack() {
    StandaloneLife.run(life -> {
      DirectoryCopy files = unmountSecond(life);
      assertUses(life, 1);
      assertUses(life, 1);
      assertThat(life.disk.list(DISK)).isEmpty();

      life.disk.mount(DISK);
      files.restore(life.disk);
      assertUses(life, 2);
      life.assertGoesOn();
    });
  }

  @Test
  void anEmptyDiskAtTheSameMountPointIsUsed() {
    StandaloneLife.run(life -> {
      var _ = unmountSecond(life);
      life.disk.mount(DISK);
      assertUses(life, 2);
    });
  }

  @Test
  void dataThatWasMovedToTheOtherFileSystemIsUsed() {
    StandaloneLife.run(life -> {
      unmountSecond(life).restore(life.disk);
      assertUses(life, 2);
    });
  }

  @Test
  void theOperatorAcceptsTheOtherFileSystemOnce() {
    StandaloneLife.run(life -> {
      var _ = unmountSecond(life);
      write(life, SECOND.resolve("accept-file-system"), "");
      assertUses(life, 2);
      assertThat(life.disk.exists(SECOND.resolve("accept-file-system"))).isFalse();

      DirectoryCopy.clear(life.disk, DISK);
      assertUses(life, 2);
    });
  }

  @Test
  void aNodeWithOneDirectoryDoesNotStartBeforeTheDiskInFstabIsMounted() {
    StandaloneLife.run(life -> {
      life.settings.put("log.dirs", SECOND.toString());
      life.settings.remove("metadata.log.dir");
      write(
          life,
          Path.of("/etc/fstab"),
          """
          /dev/sda1 / ext4 defaults 0 1
          #/dev/sdc /node ext4 defaults 0 2
          /srv /node none rw,bind 0 0
          /dev/sda2 none swap sw 0 0
          /dev/sdd /other xfs noauto 0 2
          /dev/sdb\t/node/disk\\0402/  xfs nofail 0 2
          """);
      assertThatThrownBy(() -> assertUses(life, 1))
          .isInstanceOf(StartupException.class)
          .hasMessageContainingAll(
              "no disk is mounted at /node/disk 2.", "/node/disk 2/data/accept-file-system");
      assertThat(life.disk.exists(SECOND)).isFalse();

      life.disk.mount(DISK);
      assertUses(life, 1);
    });
  }
}
