package io.barnabas.testkit;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/**
 * The AOT cache from which nodes start several times as fast. The first test run on a machine makes
 * it in the background. A standalone node has its own, because the JVM loads all classes of a
 * cache.
 */
final class AotCache {
  private static final String PROPERTY = "barnabas.testkit.aot";
  private static final int MAX_ATTEMPTS = 3;
  private static final Duration STEP_LIMIT = Duration.ofMinutes(5);

  /**
   * The delay before the AOT cache is built in the background, so that the first test has the
   * processors to itself.
   */
  private static final int DELAY_SECONDS = 10;

  /**
   * How long JVM exit waits for the AOT cache to be finished. Maven's Surefire kills a JVM that
   * takes 30 seconds to exit.
   */
  private static final int EXIT_WAIT_MS = 25_000;

  /**
   * The JVM options that keep machine code out of the AOT cache, because it may be copied to
   * another kind of processor.
   */
  private static final List<String> PORTABLE =
      List.of("-XX:-AOTAdapterCaching", "-XX:-AOTStubCaching");

  /**
   * The JVM options for a node without an AOT cache. They skip bytecode verification, as a start
   * from the cache does.
   */
  private static final List<String> WITHOUT_CACHE = List.of("-XX:-BytecodeVerificationRemote");

  private final Installation installation;
  private final int nodes;
  private final Path file;

  /** Is released when a thread waits for the AOT cache, which ends the delay before it is built. */
  private final CountDownLatch urgent = new CountDownLatch(1);

  AotCache(Installation installation, int clusterSize) throws IOException {
    this.installation = installation;
    nodes = Math.min(clusterSize, 2);
    file =
        installation
            .program()
            .resolve((nodes == 1 ? "node-" : "cluster-") + installation.jvmId() + ".aot");
  }

  List<String> jvmOptions() {
    return Files.exists(file) ? List.of("-XX:AOTCache=" + file) : WITHOUT_CACHE;
  }

  /** Makes the cache or begins to, unless it exists, is being made, or has failed too often. */
  void prepare() throws IOException {
    String mode = System.getProperty(PROPERTY, "background");
    if (!List.of("background", "first", "off").contains(mode)) {
      throw new TestClusterException("Set %s to background, first or off.".formatted(PROPERTY));
    }

    if (mode.equals("off")
        || Files.exists(file)
        || attempts().toFile().length() >= MAX_ATTEMPTS + (mode.equals("first") ? 1 : 0)) {
      return;
    }
    if (mode.equals("first")) {
      urgent.countDown();
      // The lock directory is ignored, because another JVM's may be stale. If several JVMs build a
      // cache, the last one wins.
      make(new Workspace(Files.createTempDirectory(installation.program(), "aot-")));
      return;
    }
    Path directory = Path.of(file + ".work");
    if (!tryLockDirectory(directory.toFile())) {
      return;
    }
    Workspace workspace = new Workspace(directory);

    Thread maker = new Thread(() -> make(workspace), "barnabas-testkit-aot");
    maker.setDaemon(true);
    maker.start();
    // A CI machine is usually discarded, so the cache is not worth a wait there.
    if (System.getenv("CI") == null) {
      Runtime.getRuntime().addShutdownHook(new Thread(() -> finish(maker)));
    }
  }

  /**
   * Tries to acquire the lock among JVMs for building the AOT cache, by creating the directory. A
   * stale directory, such as after a power failure, is taken over.
   */
  private static boolean tryLockDirectory(File directory) {
    long nowMs = System.currentTimeMillis();
    return directory.mkdir()
        || (nowMs - directory.lastModified() > 3 * STEP_LIMIT.toMillis()
            && directory.setLastModified(nowMs));
  }

  private void finish(Thread maker) {
    if (maker.isAlive()) {
      System.err.println("Barnabas is making an AOT cache, so that later tests start faster.");
      urgent.countDown();
      try {
        maker.join(EXIT_WAIT_MS);
        if (maker.isAlive()) {
          recordFailedAttempt("it took too long. -D" + PROPERTY + "=first waits for it");
        }
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
      }
    }
  }

  private void make(Workspace workspace) {
    try (Ports ports = new Ports();
        workspace) {
      boolean unused = urgent.await(DELAY_SECONDS, TimeUnit.SECONDS);
      Path directory = Files.createTempDirectory(workspace.directory(), "rehearsal-");
      String recording = "-XX:AOTConfiguration=" + directory.resolve("recording");
      List<String> rehearsal =
          new ArrayList<>(
              List.of("-XX:AOTMode=record", recording, "io.barnabas.testkit.node.Rehearsal"));
      for (Layout.Member member : Layout.write(directory, nodes, ports, Map.of(), false)) {
        rehearsal.add(member.settings().toString());
      }
      runTrainingJvm(workspace, rehearsal.toArray(String[]::new));
      Path made = directory.resolve("cache");
      runTrainingJvm(workspace, "-XX:AOTMode=create", recording, "-XX:AOTCache=" + made);
      Files.move(made, file, StandardCopyOption.ATOMIC_MOVE);
    } catch (InterruptedException e) {
      throw TestClusterException.of(e);
    } catch (IOException | TestClusterException e) {
      recordFailedAttempt(e.toString());
    }
  }

  /**
   * Returns the file that counts the failed attempts to build the cache, with one byte for each.
   */
  private Path attempts() {
    return Path.of(file + ".attempts");
  }

  private void recordFailedAttempt(String reason) {
    System.err.println("Barnabas's nodes will start without an AOT cache: " + reason);
    try {
      Files.writeString(attempts(), "x", StandardOpenOption.CREATE, StandardOpenOption.APPEND);
    } catch (IOException e) {
      System.err.println("The next test run will try again: " + e);
    }
  }

  /**
   * Runs one JVM that records or creates the AOT cache. It has normal priority, because a lower one
   * would starve it on a busy machine, which gains most from the cache.
   */
  private void runTrainingJvm(Workspace workspace, String... arguments) {
    List<String> command = installation.java(workspace, PORTABLE, arguments);
    workspace.run(command, STEP_LIMIT).check("make the cache");
  }
}
