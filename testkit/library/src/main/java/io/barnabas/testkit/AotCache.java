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

  /** The first test gets the processors first. */
  private static final int DELAY_SECONDS = 10;

  /** Maven's Surefire kills a JVM that takes 30 seconds to exit. */
  private static final int EXIT_WAIT_MS = 25_000;

  /** A cache may be copied to another kind of processor, so it must hold no machine code. */
  private static final List<String> PORTABLE =
      List.of("-XX:-AOTAdapterCaching", "-XX:-AOTStubCaching");

  /** The classes in a cache are not verified at each start either. */
  private static final List<String> WITHOUT_CACHE = List.of("-XX:-BytecodeVerificationRemote");

  private final Installation installation;
  private final int nodes;
  private final Path file;

  /** Opens when a thread waits for the cache. */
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
      // Takes no claim, since that of another JVM may be stale. The last cache that is made stays.
      make(new Workspace(Files.createTempDirectory(installation.program(), "aot-")));
      return;
    }
    Path directory = Path.of(file + ".work");
    if (!claim(directory.toFile())) {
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

  /** The directory is the lock among JVMs. An old one was left by a power failure or the like. */
  private static boolean claim(File directory) {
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
          failed("it took too long. -D" + PROPERTY + "=first waits for it");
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
      step(workspace, rehearsal.toArray(String[]::new));
      Path made = directory.resolve("cache");
      step(workspace, "-XX:AOTMode=create", recording, "-XX:AOTCache=" + made);
      Files.move(made, file, StandardCopyOption.ATOMIC_MOVE);
    } catch (InterruptedException e) {
      throw TestClusterException.of(e);
    } catch (IOException | TestClusterException e) {
      failed(e.toString());
    }
  }

  /** Has one byte for each failed attempt. */
  private Path attempts() {
    return Path.of(file + ".attempts");
  }

  private void failed(String reason) {
    System.err.println("Barnabas's nodes will start without an AOT cache: " + reason);
    try {
      Files.writeString(attempts(), "x", StandardOpenOption.CREATE, StandardOpenOption.APPEND);
    } catch (IOException e) {
      System.err.println("The next test run will try again: " + e);
    }
  }

  /** Has the usual priority: on a busy machine, which gains most, a lower one would starve it. */
  private void step(Workspace workspace, String... arguments) {
    List<String> command = installation.java(workspace, PORTABLE, arguments);
    workspace.run(command, STEP_LIMIT).check("make the cache");
  }
}
