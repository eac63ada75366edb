package io.barnabas.world.real;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RealDiskSpaceTest {
  @TempDir private Path directory;

  /** As the JDK fails in a chroot whose root is an ordinary directory. */
  private static final RealDiskSpace.Lookup WITHOUT_MOUNT_POINT =
      path -> {
        throw new IOException("Mount point not found");
      };

  @Test
  void roomIsKnownWithoutAMountPoint() throws IOException {
    RealDiskSpace room = RealDiskSpace.of(directory, WITHOUT_MOUNT_POINT);
    assertThat(room.totalBytes()).isEqualTo(directory.toFile().getTotalSpace());
    assertThat(room.usableBytes()).isPositive().isLessThanOrEqualTo(room.totalBytes());
  }

  @Test
  void aMissingDirectoryIsNoFullDisk() {
    assertThatThrownBy(() -> RealDiskSpace.of(directory.resolve("none"), WITHOUT_MOUNT_POINT))
        .hasMessage("Mount point not found");
  }

  @Test
  void directWritesAreForKnownBlocksOnly() {
    assertThat(RealWriteThroughFile.supportsDirectIo(directory, WITHOUT_MOUNT_POINT)).isFalse();
  }
}
