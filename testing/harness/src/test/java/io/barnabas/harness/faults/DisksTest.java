package io.barnabas.harness.faults;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A file system that takes no file after a power cut stops the run. */
class DisksTest {
  @TempDir Path directory = Path.of("");

  @Test
  void aFileSystemThatIsBackKeepsNothingOfTheCheck() throws IOException {
    Disks.checkBack(1, directory);
    assertThat(directory).isEmptyDirectory();
  }

  @Test
  void aFileSystemThatTakesNoFileIsNamed() {
    Path unusable = directory.resolve("absent");
    assertThatThrownBy(() -> Disks.checkBack(2, unusable))
        .isInstanceOf(StillShutDownException.class)
        .hasMessageStartingWith("The file system of node 2 is still shut down after the power cut")
        .hasMessageContaining(unusable.toString());
  }
}
