package io.barnabas.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A cluster to try things, as {@code barnabas dev} runs it. */
class DevTest {
  private static final Pattern PLACE = Pattern.compile("Starting 1 node in (.+)\n");

  @TempDir Path directory = Path.of("target");

  @Test
  void nothingIsLeftOfATemporaryClusterThatIsToldToStop() throws Exception {
    Process cluster = CommandLine.begin(directory, List.of("dev", "--nodes", "1"));
    try {
      Path output = directory.resolve("out");
      Await.until(
          "it is ready, or has ended",
          180_000,
          () -> Files.readString(output).contains("All nodes are ready") || !cluster.isAlive());
      Matcher place = PLACE.matcher(Files.readString(output));
      assertThat(place.find()).isTrue();
      assertThat(Path.of(place.group(1))).isDirectory();
      cluster.destroy();
      assertThat(cluster.waitFor(180, TimeUnit.SECONDS)).isTrue();
      assertThat(cluster.exitValue()).isZero();
      assertThat(Path.of(place.group(1))).doesNotExist();
    } finally {
      cluster.destroyForcibly();
    }
  }
}
