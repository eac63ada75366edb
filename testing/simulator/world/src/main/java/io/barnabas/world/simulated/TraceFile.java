package io.barnabas.world.simulated;

import java.io.BufferedWriter;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Optional;

/**
 * The events of a world, a line each, in a file of the real disk. With {@code
 * -Dsimulation.traces=DIRECTORY} each world of the process writes one. The same tests in another
 * process must write the same files; the first line that differs is near an event that the seed
 * does not decide.
 */
final class TraceFile {
  private final BufferedWriter writer;

  private TraceFile(BufferedWriter writer) {
    this.writer = writer;
  }

  /** Empty unless traces are wanted. */
  static Optional<TraceFile> open(long seed) {
    return Optional.ofNullable(System.getProperty("simulation.traces"))
        .map(directory -> new TraceFile(create(Path.of(directory), seed)));
  }

  private static BufferedWriter create(Path directory, long seed) {
    for (int world = 1; ; world++) {
      try {
        return Files.newBufferedWriter(
            Files.createDirectories(directory).resolve("seed-%s-world-%s".formatted(seed, world)),
            StandardOpenOption.CREATE_NEW);
      } catch (FileAlreadyExistsException e) {
        // An earlier world had the same seed.
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
  }

  /** Whole up to each end of a thread. */
  void add(String kind, String subject, long detail) {
    try {
      writer.write(kind + " " + subject + " " + detail + "\n");
      if (kind.equals("end")) {
        writer.flush();
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
