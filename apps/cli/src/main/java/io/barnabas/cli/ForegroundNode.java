package io.barnabas.cli;

import io.barnabas.admin.AdminException;
import io.barnabas.admin.ErrorMessages;
import io.barnabas.api.StartupException;
import io.barnabas.cli.apply.StartupApplication;
import io.barnabas.cli.client.ClientFactory;
import io.barnabas.cli.config.StartSettings;
import io.barnabas.cli.takeover.TakeoverAtStart;
import io.barnabas.console.Console;
import io.barnabas.console.ConsoleSettings;
import io.barnabas.console.jmx.KafkaBeans;
import io.barnabas.control.identity.TakeoverStage;
import io.barnabas.server.Node;
import io.barnabas.server.NodeWatch;
import io.barnabas.settings.ListenerAddress;
import io.barnabas.settings.NodeSettings;
import io.barnabas.world.Disk;
import io.barnabas.world.World;
import io.barnabas.world.real.RealWorld;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs a node until the process ends. */
final class ForegroundNode {
  private static final Logger LOG = LoggerFactory.getLogger(ForegroundNode.class);
  private static final int STOPPED = 0;
  private static final int FAILED = 1;
  private static final int MAX_LOGGED_PARTITIONS = 10;

  private ForegroundNode() {}

  /**
   * Starts a node, prints the "ready" line once it serves clients, and blocks until the node stops.
   *
   * @return the exit code; the process may also end before this method returns
   * @throws AdminException if the node cannot start
   */
  static int run(StartArguments arguments) {
    StartSettings given = StartSettings.of(arguments.file(), arguments.settings());
    World world = RealWorld.create();
    // Choose the log format first, because parsing the settings may already log warnings or errors.
    if (ConsoleSettings.logsJson(given.asGiven())) {
      Logging.useJson(world.clock());
    }
    NodeSettings all = given.read();
    Optional<StartupApplication> application =
        arguments.applied().isEmpty() && arguments.createdTopics().isEmpty()
            ? Optional.empty()
            : StartupApplication.prepare(
                world,
                all,
                arguments.applied(),
                arguments.createdTopics().orElse(""),
                ClientFactory.fileOfEnvironment());
    if (arguments.takesOver() && hasKafkasDirectory(world.disk(), all)) {
      TakeoverAtStart.run(world, given, arguments.zooKeeperData());
    }
    NodeWatch watch = new NodeWatch();
    Node node = start(world, all, watch).node();
    stopNodeOnJvmShutdown(node);
    if (Boolean.getBoolean("barnabas.stops.with.input")) {
      exitWhenStdinCloses();
    }
    if (node.awaitReady()) {
      warnOfOfflinePartitions(node);
      KafkaBeans.registerIfAgentPresent(world, node.nodeId(), watch);
      if (application.isEmpty()) {
        printReadyLine(node, watch, all);
      } else {
        startApplying(world, application.get(), node, watch, all);
      }
    }
    Optional<String> failure = node.awaitTermination();
    if (failure.isEmpty()) {
      return STOPPED;
    }
    System.err.println(failure.get());
    node.close();
    Runtime.getRuntime().halt(FAILED);
    return FAILED;
  }

  /** Applies on another thread, so that this one notices a failure of the node meanwhile. */
  private static void startApplying(
      World world, StartupApplication application, Node node, NodeWatch watch, NodeSettings all) {
    world
        .threads()
        .startPlatform(
            "apply",
            () -> {
              if (application.run(
                  node.addresses(), () -> watch.state().stage() == NodeWatch.Stage.STOPS)) {
                printReadyLine(node, watch, all);
              }
            });
  }

  /**
   * Prints the line once an authorizer plug-in is ready too. The files of --apply do not wait for
   * that, because the plug-in may need their topics.
   */
  private static void printReadyLine(Node node, NodeWatch watch, NodeSettings settings) {
    watch.whenComplete(() -> {
      System.out.println(readyLine(node, settings));
      System.out.flush();
    });
  }

  private static boolean hasKafkasDirectory(Disk disk, NodeSettings settings) {
    for (Path path :
        Stream.concat(Stream.of(settings.metadataLogDir()), settings.logDirs().stream()).toList()) {
      try {
        TakeoverStage stage = TakeoverStage.of(disk, path);
        if (stage == TakeoverStage.KAFKAS || stage.isHalfDone()) {
          return true;
        }
      } catch (IOException e) {
        // Continuing is safe: the node can start without a failed disk, and it refuses Kafka's
        // directories itself.
        LOG.warn("It is unknown whether {} is Kafka's: {}", path, e.toString());
      }
    }
    return false;
  }

  /** Parses the node's settings from the settings file and the command line's overrides. */
  static NodeSettings settings(StartArguments arguments) {
    return StartSettings.of(arguments.file(), arguments.settings()).read();
  }

  /**
   * A started node, together with its HTTP server for health checks, metrics and the web console.
   */
  record Started(Node node, Console console) {}

  static Started start(NodeSettings settings) {
    return start(RealWorld.create(), settings, new NodeWatch());
  }

  /**
   * Starts the HTTP server and then the node, so that health checks get a response while the node
   * is still starting.
   */
  private static Started start(World world, NodeSettings settings, NodeWatch watch) {
    try {
      Console console = Console.start(world, settings, watch);
      Node node = null;
      try {
        node = Node.start(world, settings, watch);
        console.logAddresses();
        return new Started(node, console);
      } finally {
        if (node == null) {
          console.close();
        }
      }
    } catch (StartupException e) {
      throw new AdminException(ErrorMessages.sentence(String.valueOf(e.getMessage())), e);
    }
  }

  /**
   * Stops the node before the process ends. The exit code is then 0, not that of the signal: a node
   * that stops on request has not failed.
   */
  private static void stopNodeOnJvmShutdown(Node node) {
    Runnable stop =
        () -> {
          node.close();
          Runtime.getRuntime().halt(STOPPED);
        };
    Runtime.getRuntime().addShutdownHook(new Thread(stop, "stop"));
  }

  /**
   * Stops the node when its standard input ends, so that it does not outlive its parent process.
   */
  private static void exitWhenStdinCloses() {
    Thread reader =
        new Thread(
            () -> {
              try {
                while (System.in.read() >= 0) {
                  // Only the end of the input matters.
                }
              } catch (IOException e) {
                LOG.warn("The standard input cannot be read: {}", e.getMessage());
              }
              Runtime.getRuntime().exit(STOPPED);
            },
            "input");
    reader.setDaemon(true);
    reader.start();
  }

  private static void warnOfOfflinePartitions(Node node) {
    Map<?, String> offline = node.offlinePartitions();
    offline.values().stream().limit(MAX_LOGGED_PARTITIONS).forEach(LOG::warn);
    if (offline.size() > MAX_LOGGED_PARTITIONS) {
      LOG.warn("{} more partitions are offline.", offline.size() - MAX_LOGGED_PARTITIONS);
    }
  }

  /**
   * Returns the line that announces that the node is ready, with its listeners and startup time.
   * The time counts from the start of the JVM, not of the process, because the launcher may have
   * run a build first.
   */
  static String readyLine(Node node, NodeSettings settings) {
    List<String> listeners = new ArrayList<>();
    List<InetSocketAddress> taken = node.addresses();
    for (int i = 0; i < taken.size(); i++) {
      ListenerAddress asked = settings.listeners().get(i);
      listeners.add(
          new ListenerAddress(asked.name(), asked.host(), taken.get(i).getPort()).toString());
    }
    if (listeners.isEmpty()) {
      listeners.add(settings.cluster().quorumListener().orElseThrow().toString());
    }
    return "ready node.id=%s listeners=%s cluster.id=%s in %s ms"
        .formatted(
            node.nodeId(),
            String.join(",", listeners),
            node.clusterId(),
            ManagementFactory.getRuntimeMXBean().getUptime());
  }
}
