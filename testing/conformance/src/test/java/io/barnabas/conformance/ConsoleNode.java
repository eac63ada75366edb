package io.barnabas.conformance;

import io.barnabas.api.StartupException;
import io.barnabas.console.Console;
import io.barnabas.console.ConsoleSettings;
import io.barnabas.server.Node;
import io.barnabas.server.NodeWatch;
import io.barnabas.settings.NodeSettings;
import io.barnabas.settings.SettingsException;
import io.barnabas.world.World;
import io.barnabas.world.real.RealWorld;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** A node with its console in the test's own JVM, on real sockets. It starts in the background. */
record ConsoleNode(Console console, String url, CompletableFuture<Node> node)
    implements AutoCloseable {
  /** Later settings override earlier ones. */
  @SafeVarargs
  static ConsoleNode begin(Path data, Map<String, String>... given)
      throws SettingsException, StartupException {
    Map<String, String> all = new HashMap<>();
    all.put("log.dirs", data.toString());
    all.put("http.listener", "http://127.0.0.1:0");
    all.put("offsets.topic.num.partitions", "1");
    for (Map<String, String> each : given) {
      all.putAll(each);
    }
    NodeSettings settings = ConsoleSettings.CATALOG.parse(all);
    World world = RealWorld.create();
    NodeWatch watch = new NodeWatch();
    Console console = Console.start(world, settings, watch);
    CompletableFuture<Node> node = new CompletableFuture<>();
    world
        .threads()
        .startPlatform(
            "start",
            () -> {
              try {
                node.complete(Node.start(world, settings, watch));
              } catch (StartupException | RuntimeException e) {
                node.completeExceptionally(e);
              }
            });
    int port = console.address().orElseThrow().getPort();
    return new ConsoleNode(
        console, ConsoleSettings.url(ConsoleSettings.listener(settings).orElseThrow(), port), node);
  }

  /** The console's address, once the node is ready. */
  String awaitUrl() {
    started().awaitReady();
    return url;
  }

  private Node started() {
    return node.orTimeout(3, TimeUnit.MINUTES).join();
  }

  @Override
  public void close() {
    console.close();
    started().close();
  }
}
