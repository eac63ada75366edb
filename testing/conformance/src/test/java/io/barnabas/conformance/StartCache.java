package io.barnabas.conformance;

import io.barnabas.harness.JavaProcess;
import java.io.File;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/**
 * What a JVM learns from one run of Barnabas, kept for all that tests start after it, as the {@code
 * barnabas} program does. Commands and nodes take a third of the time to start from it.
 */
final class StartCache {
  private static final Path DIRECTORY = Path.of("target", "start-cache");

  /** What every JVM that uses the cache has in common. None lives long enough for C2 to pay off. */
  private static final List<String> OPTIONS =
      List.of("-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "--enable-native-access=ALL-UNNAMED");

  private static final int LIMIT_SECONDS = 180;

  private StartCache() {}

  /**
   * The JVM's options for Barnabas with the cache. Without it if some of the program is no jar yet,
   * as the JVM takes nothing else.
   *
   * @param classPath Barnabas's own
   * @param others more options
   */
  static List<String> options(String classPath, String... others) throws IOException {
    List<String> options = new ArrayList<>(OPTIONS);
    options.addAll(List.of(others));
    if (Arrays.stream(classPath.split(File.pathSeparator, -1)).allMatch(p -> p.endsWith(".jar"))) {
      made(DIRECTORY, classPath)
          .ifPresent(cache ->
              options.addAll(List.of("-XX:AOTCache=" + cache, "-Xlog:aot=off", "-Xlog:cds=off")));
    }
    return options;
  }

  /**
   * Of several JVMs that test at the same time one makes the file, and the others wait for it.
   *
   * @return empty if it cannot be made: a machine that is too busy for that can still test
   */
  static Optional<Path> made(Path directory, String classPath) throws IOException {
    Path cache = directory.resolve("barnabas.aot");
    if (!Files.exists(cache)) {
      Files.createDirectories(directory);
      try (FileChannel lock =
          FileChannel.open(
              directory.resolve("lock"), StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
        var _ = lock.lock();
        if (!Files.exists(cache)) {
          make(classPath, cache);
        }
      }
    }
    return Files.size(cache) == 0 ? Optional.empty() : Optional.of(cache);
  }

  /** Leaves an empty file if it fails, so that it is not tried again. */
  private static void make(String classPath, Path cache) throws IOException {
    Path work = Files.createTempDirectory(cache.getParent(), "making");
    Path made = work.resolve("aot");
    List<String> options = new ArrayList<>(OPTIONS);
    options.add("-XX:AOTCacheOutput=" + made);
    List<String> rehearsal = List.of("rehearse", "several", work.resolve("data").toString());
    Path output = work.resolve("output");
    try {
      JavaProcess.Result result =
          JavaProcess.run(
              JavaProcess.command(options, classPath, "io.barnabas.cli.Main", rehearsal),
              LIMIT_SECONDS,
              output.toFile());
      if (result.exitCode() != 0) {
        throw new IOException("the rehearsal ended with " + result.exitCode());
      }
      Files.move(made, cache, StandardCopyOption.ATOMIC_MOVE);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IOException(e);
    } catch (IOException e) {
      Files.writeString(output, "No start cache: " + e);
      Files.createFile(cache);
    }
  }
}
