package io.barnabas.cli;

import static java.nio.file.StandardCopyOption.ATOMIC_MOVE;
import static java.nio.file.StandardOpenOption.APPEND;
import static java.nio.file.StandardOpenOption.CREATE;

import io.barnabas.world.World;
import io.barnabas.world.real.RealWorld;
import java.io.File;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.channels.FileChannel;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Makes missing AOT caches. The launcher starts this program in a JVM of its own, usually in the
 * background. For each cache it runs {@link RehearseCommand} in a further JVM, which records the
 * classes that it uses. A file lock lets only one such program at a time work in a directory.
 *
 * @param caches the directory of the caches
 * @param suffix the end of each cache's file name, which identifies the JVM, build and options
 * @param java the command that starts a JVM with the program's class path and options
 */
record AotTraining(World world, Path caches, String suffix, List<String> java) {
  private static final String WORK_PREFIX = "preparing-";
  private static final String OUTPUT_OPTION = "-XX:AOTCacheOutput=";

  /** After this many failed attempts, a cache is attempted only once a day. */
  private static final int IMMEDIATE_ATTEMPTS = 3;

  /**
   * Lower JIT thresholds, so that the request path is compiled and profiled even during the short
   * training load.
   */
  private static final List<String> JIT_THRESHOLDS =
      List.of(
          "-XX:Tier4InvocationThreshold=1000",
          "-XX:Tier4MinInvocationThreshold=200",
          "-XX:Tier4CompileThreshold=4000");

  /**
   * Takes the arguments {@code WAITS SUFFIX KIND[,KIND] JAVA [OPTION...]}, and works in the current
   * directory.
   */
  static void main(String[] arguments) throws IOException, InterruptedException {
    List<String> java = List.of(arguments).subList(3, arguments.length);
    new AotTraining(RealWorld.create(), Path.of("").toAbsolutePath(), arguments[1], java)
        .run(List.of(arguments[2].split(",", -1)), arguments[0].equals("true"));
  }

  /**
   * Makes the caches of these kinds, unless they exist or have failed too often.
   *
   * @param waits whether to wait for another program that has the lock, instead of returning
   */
  void run(List<String> kinds, boolean waits) throws IOException, InterruptedException {
    try (FileChannel lock = FileChannel.open(caches.resolve("lock"), CREATE, APPEND)) {
      if ((waits ? lock.lock() : lock.tryLock()) == null) {
        return;
      }
      // A training JVM keeps running if the program that started it was killed. Wait until it ends,
      // at the latest at its own time limit.
      while (ProcessHandle.allProcesses().anyMatch(this::isRehearsal)) {
        world.threads().sleep(TimeUnit.SECONDS.toNanos(1));
      }
      deleteWorkDirectories();
      for (String kind : kinds) {
        makeCacheIfDue(kind);
      }
    }
  }

  private boolean isRehearsal(ProcessHandle process) {
    String option = OUTPUT_OPTION + caches.resolve(WORK_PREFIX);
    return process.info().commandLine().orElse("").contains(option);
  }

  private void makeCacheIfDue(String kind) throws IOException, InterruptedException {
    Path cache = caches.resolve(kind + "-" + suffix);
    Path attempts = Path.of(cache + ".tries");
    long nowMs = world.clock().wallTimeMillis();
    boolean hasFailedRecently =
        nowMs - attempts.toFile().lastModified() < TimeUnit.DAYS.toMillis(1)
            && Files.readAllLines(attempts).size() >= IMMEDIATE_ATTEMPTS;
    if (cache.toFile().length() > 0 || hasFailedRecently) {
      return;
    }
    System.err.println("Making the AOT cache " + cache + ".");
    // The attempt is recorded first, so that it also counts if this process is killed.
    Files.writeString(attempts, Instant.ofEpochMilli(nowMs) + "\n", CREATE, APPEND);
    Path work = Files.createTempDirectory(caches, WORK_PREFIX);
    Path made = work.resolve("aot");
    Path log = caches.resolve(kind + ".log");
    Files.deleteIfExists(log);
    List<String> rehearsal = new ArrayList<>(JIT_THRESHOLDS);
    rehearsal.addAll(List.of(OUTPUT_OPTION + made, Main.class.getName(), "rehearse", kind));
    rehearsal.addAll(List.of(work.resolve("data").toString(), "--load-seconds", "15"));
    List<String> check =
        List.of("-XX:AOTMode=on", "-XX:AOTCache=" + made, Main.class.getName(), "--version");
    if (runJvm(rehearsal, log) && runJvm(check, log)) {
      Files.move(made, cache, ATOMIC_MOVE);
      Files.deleteIfExists(attempts);
      Files.deleteIfExists(log);
    }
    deleteWorkDirectories();
  }

  /** Runs a JVM, and appends its output to the log. */
  private boolean runJvm(List<String> arguments, Path log)
      throws IOException, InterruptedException {
    ProcessBuilder jvm = new ProcessBuilder(new ArrayList<>(java)).redirectInput(Redirect.INHERIT);
    jvm.command().addAll(arguments);
    jvm.redirectErrorStream(true).redirectOutput(Redirect.appendTo(log.toFile()));
    return jvm.start().waitFor() == 0;
  }

  private void deleteWorkDirectories() throws IOException {
    try (DirectoryStream<Path> directories = Files.newDirectoryStream(caches, WORK_PREFIX + "*")) {
      for (Path directory : directories) {
        if (!deleteTree(directory.toFile())) {
          System.err.println(directory + " cannot be deleted. It may belong to another user.");
        }
      }
    }
  }

  private static boolean deleteTree(File file) {
    File[] children = Files.isSymbolicLink(file.toPath()) ? null : file.listFiles();
    if (children != null) {
      for (File child : children) {
        deleteTree(child);
      }
    }
    return file.delete();
  }
}
