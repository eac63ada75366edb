package io.barnabas.clusters.simulation.suite;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.clusters.simulation.Plan;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * A seed gives the same run in another process. There the JDK's immutable sets and maps have
 * another order, and objects without a hash code of their own have other ones.
 */
@Tag("soak")
class OtherProcessTest {
  private static final int SEEDS = 4;

  @Test
  void aSeedIsTheSameRunThere() throws Exception {
    Process other = start();
    List<String> here = runs();
    String there =
        new String(other.getInputStream().readAllBytes(), StandardCharsets.UTF_8).strip();
    assertThat(other.waitFor()).isZero();
    assertThat(there.lines().toList()).isEqualTo(here);
  }

  private static Process start() throws IOException {
    return new ProcessBuilder(
            Path.of(System.getProperty("java.home"), "bin", "java").toString(),
            "--add-opens=java.base/java.lang=ALL-UNNAMED",
            "-Djdk.trackAllThreads=false",
            "-XX:+UseSerialGC",
            "-XX:TieredStopAtLevel=1",
            "-XX:+UnlockExperimentalVMOptions",
            // Hash codes are random numbers. Usually they come from the threads that ask for them.
            "-XX:hashCode=0",
            "-Dorg.slf4j.simpleLogger.defaultLogLevel=off",
            "-Dsimulation.shift=" + Long.getLong("simulation.shift", 0),
            "-cp",
            System.getProperty("java.class.path"),
            OtherProcessTest.class.getName())
        // The JVM may have warnings about the machine.
        .redirectError(ProcessBuilder.Redirect.INHERIT)
        .start();
  }

  private static List<String> runs() {
    List<String> runs = new ArrayList<>();
    for (int seed = 0; seed < SEEDS; seed++) {
      // Between them these seeds have each feature.
      long remainder = seed;
      String with =
          IntStream.range(0, Features.ALL.size())
              .filter(index -> index % SEEDS == remainder)
              .mapToObj(index -> Features.ALL.get(index).name())
              .collect(Collectors.joining(",", "with=", ""));
      runs.add(seed + " " + Features.run(Plan.of(seed, List.of(with))).orThrow().traceHash());
    }
    return runs;
  }

  /** Prints what the test compares. */
  @SuppressWarnings("SystemOut")
  public static void main(String[] arguments) {
    runs().forEach(System.out::println);
  }
}
