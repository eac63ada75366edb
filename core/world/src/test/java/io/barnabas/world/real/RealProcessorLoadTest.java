package io.barnabas.world.real;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The load of the processors, from counters in the form of Linux's. */
class RealProcessorLoadTest {
  private static final long SECOND_NANOS = 1_000_000_000;

  @TempDir private Path directory = Path.of("none");

  private Path counters(String firstLine) throws IOException {
    return Files.writeString(
        directory.resolve("stat"), firstLine + "\ncpu0 1 2 3 4 5 6 7 8 9 10\n");
  }

  @Test
  void itIsTheBusyShareSinceTheLastReading() throws IOException {
    RealProcessorLoad load = new RealProcessorLoad(counters("cpu  100 0 100 9000 0 0 0 0 0 0"), 0);
    assertThat(load.at(0)).isZero();

    counters("cpu  140 5 115 9015 10 0 5 10 40 0");
    assertThat(load.at(SECOND_NANOS / 10)).as("not read again yet").isZero();
    assertThat(load.at(SECOND_NANOS)).isEqualTo(0.7);

    counters("cpu  140 5 115 9115 10 0 5 10 40 0");
    assertThat(load.at(2 * SECOND_NANOS)).isZero();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "cpu 1 2",
        "intr 1 2 3 4 5 6 7 8 9",
        "cpu 1 2 3 4 5 6 7 x",
        "cpu 1 0 0 0 0 0 0 0"
      })
  void countersThatMakeNoSenseMeanNoLoad(String line) throws IOException {
    RealProcessorLoad load = new RealProcessorLoad(counters("cpu  100 0 0 0 0 0 0 0"), 0);
    assertThat(load.at(0)).isZero();
    counters("cpu  200 0 0 0 0 0 0 0");
    assertThat(load.at(SECOND_NANOS)).isOne();

    counters(line);
    assertThat(load.at(2 * SECOND_NANOS)).isZero();
  }

  @Test
  void aSystemWithoutTheCountersHasNoLoad() {
    RealProcessorLoad load = new RealProcessorLoad(directory.resolve("absent"), 0);

    assertThat(load.at(0)).isZero();
    assertThat(load.at(SECOND_NANOS)).isZero();
  }
}
