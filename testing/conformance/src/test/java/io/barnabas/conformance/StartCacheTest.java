package io.barnabas.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class StartCacheTest {
  @TempDir Path directory;

  @Test
  void testsGoOnWithoutACacheThatCannotBeMade() throws Exception {
    assertThat(StartCache.made(directory, "missing.jar")).isEmpty();
    assertThat(StartCache.made(directory, "missing.jar")).isEmpty();
  }
}
