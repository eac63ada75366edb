package io.barnabas.cli;

import io.barnabas.server.Node;
import io.barnabas.settings.NodeSettings;
import io.barnabas.world.Threads;
import io.barnabas.world.real.RealWorld;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * {@code barnabas rehearse}: the training run for an AOT cache. It exercises a node or the commands
 * once, so that the JVM can record which classes belong into the cache. {@link AotTraining} runs it
 * when a cache is missing.
 */
@Command(
    name = "rehearse",
    hidden = true,
    description = "Run each command once, to train the AOT cache.")
final class RehearseCommand implements Callable<Integer> {
  private static final int PAGE_PART_BYTES = 64 * 1024;

  /**
   * The HTTP listener setting of a training node. It uses port 0, because a real node on this
   * machine may have the default port.
   */
  private static final String HTTP = "http.listener=http://127.0.0.1:0";

  private enum Kind {
    /**
     * Trains for a standalone node, including a restart after a crash and after a clean shutdown.
     */
    NODE,
    /** Trains for the client commands, which run against a standalone node in the same process. */
    COMMANDS,
    /** Trains for a standalone node, the client commands, and a cluster with a rolling restart. */
    SEVERAL
  }

  @Parameters(index = "0", paramLabel = "KIND", description = "${COMPLETION-CANDIDATES}")
  private Kind kind = Kind.NODE;

  @Parameters(
      index = "1",
      paramLabel = "DIRECTORY",
      description = "Where to put data; must not exist.")
  private Path directory = Path.of("");

  @Option(
      names = "--load-seconds",
      description = "How long clients keep the nodes busy, to train the JIT compiler.")
  private int loadSeconds;

  @Option(names = "--limit-seconds", description = "The time limit of the training run.")
  private int limitSeconds = 1_200;

  @Override
  public Integer call() throws IOException, InterruptedException {
    Threads threads = RealWorld.create().threads();
    threads.startPlatform("time-limit", () -> haltAtLimit(threads));
    Files.createDirectories(directory);
    boolean isWell =
        switch (kind) {
          case NODE -> rehearseStandalone() && rehearseRestarts();
          case COMMANDS -> rehearseStandalone();
          case SEVERAL -> rehearseStandalone() && rehearseRestarts() && rehearseCluster(threads);
        };
    return isWell ? 0 : 1;
  }

  /**
   * Sleeps until the time limit, then kills this process and its children. Training runs
   * unattended, and a hung run would hold its memory and the lock of the AOT caches forever.
   */
  private void haltAtLimit(Threads threads) {
    threads.sleep(TimeUnit.SECONDS.toNanos(limitSeconds));
    System.err.println("The rehearsal has not ended within " + limitSeconds + " s.");
    ProcessHandle.current().descendants().forEach(ProcessHandle::destroyForcibly);
    Runtime.getRuntime().halt(1);
  }

  /**
   * Starts a standalone node, runs client commands against it, and returns whether all succeeded.
   * When training for a node, it also copies the running node's data directory, to simulate a crash
   * later.
   */
  private boolean rehearseStandalone() throws IOException, InterruptedException {
    Path data = directory.resolve("data");
    NodeSettings settings = standaloneSettings(data);
    ForegroundNode.Started started = ForegroundNode.start(settings);
    try (Node node = started.node()) {
      if (!node.awaitReady()) {
        return false;
      }
      System.out.println(ForegroundNode.readyLine(node, settings));
      RehearsedClients clients = new RehearsedClients(bootstrap(node), directory);
      boolean isWell =
          switch (kind) {
            case NODE -> clients.runCommandsInChildProcess();
            case COMMANDS -> clients.runCommandsOnNode() && clients.runJsonCommands();
            case SEVERAL -> clients.runCommandsOnNode() && clients.produceToManyPartitions();
          };
      if (kind != Kind.COMMANDS) {
        scrape(started.console().address().orElseThrow());
        copy(data, directory.resolve("crashed"));
      }
      return isWell
          && (kind != Kind.NODE || clients.generateLoad(RehearsedClients.NODE_TOPIC, loadSeconds));
    }
  }

  /**
   * Requests {@code /metrics} once, so that the metrics classes get into the AOT cache and a real
   * node's first scrape is fast.
   */
  private static void scrape(InetSocketAddress console) throws IOException {
    try (SocketChannel channel = SocketChannel.open(console)) {
      channel.write(StandardCharsets.US_ASCII.encode("GET /metrics HTTP/1.1\r\n\r\n"));
      ByteBuffer page = ByteBuffer.allocate(PAGE_PART_BYTES);
      while (channel.read(page) >= 0) {
        page.clear();
      }
    }
  }

  private boolean rehearseRestarts() {
    NodeSettings settings = standaloneSettings(directory.resolve("crashed"));
    boolean startsAfterCrash = startAndStopNode(settings);
    boolean startsAfterStop = startAndStopNode(settings);
    return startsAfterCrash && startsAfterStop;
  }

  private static boolean startAndStopNode(NodeSettings settings) {
    try (Node node = ForegroundNode.start(settings).node()) {
      return node.awaitReady();
    }
  }

  /**
   * Copies a directory tree recursively, skipping files that the running node deletes during the
   * copy.
   */
  private static void copy(Path from, Path to) throws IOException {
    try {
      Files.copy(from, to);
      if (Files.isDirectory(from)) {
        try (DirectoryStream<Path> entries = Files.newDirectoryStream(from)) {
          for (Path entry : entries) {
            copy(entry, to.resolve(entry.getFileName()));
          }
        }
      }
    } catch (NoSuchFileException e) {
      System.out.println(e.getFile() + " is gone");
    }
  }

  private static String bootstrap(Node node) {
    return "127.0.0.1:" + node.addresses().getFirst().getPort();
  }

  private static NodeSettings standaloneSettings(Path data) {
    return settings("listeners=PLAINTEXT://127.0.0.1:0", "log.dirs=" + data);
  }

  static NodeSettings settings(String... assignments) {
    List<String> arguments = new ArrayList<>(List.of("start", "-o", HTTP));
    for (String assignment : assignments) {
      arguments.addAll(List.of("-o", assignment));
    }
    return ForegroundNode.settings(
        StartArguments.parse(arguments.toArray(String[]::new)).orElseThrow());
  }

  private boolean rehearseCluster(Threads threads) throws IOException, InterruptedException {
    try (RehearsedCluster cluster = new RehearsedCluster(threads, directory)) {
      RehearsedClients clients = new RehearsedClients(cluster.bootstrap(), directory);
      return cluster.awaitReady()
          && clients.runCommandsOnCluster()
          && clients.generateLoad(RehearsedClients.CLUSTER_TOPIC, loadSeconds)
          && cluster.restartEachNode(clients);
    }
  }
}
