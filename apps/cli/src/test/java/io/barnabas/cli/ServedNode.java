package io.barnabas.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.console.Console;
import io.barnabas.console.ConsoleSettings;
import io.barnabas.server.Node;
import io.barnabas.server.NodeWatch;
import io.barnabas.settings.NodeSettings;
import io.barnabas.world.World;
import io.barnabas.world.real.RealWorld;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.net.URLConnection;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;

/** A standalone node with its console, in this JVM. */
record ServedNode(Node node, Console console, NodeWatch watch) implements AutoCloseable {
  static ServedNode start(Path data, Map<String, String> more) throws Exception {
    return start(RealWorld.create(), data, more);
  }

  static ServedNode start(World world, Path data, Map<String, String> more) throws Exception {
    Map<String, String> given =
        new HashMap<>(
            Map.of(
                "listeners",
                "PLAINTEXT://127.0.0.1:0",
                "http.listener",
                "http://127.0.0.1:0",
                "log.dirs",
                data.toString(),
                "offsets.topic.num.partitions",
                "1",
                "group.initial.rebalance.delay.ms",
                "0"));
    given.putAll(more);
    NodeSettings settings = ConsoleSettings.CATALOG.parse(given);
    NodeWatch watch = new NodeWatch();
    Console console = Console.start(world, settings, watch);
    Node node = Node.start(world, settings, watch);
    assertThat(node.awaitReady()).isTrue();
    return new ServedNode(node, console, watch);
  }

  String address() {
    return "127.0.0.1:" + node.addresses().getFirst().getPort();
  }

  Terminal terminal() {
    return new Terminal("-b " + address());
  }

  String get(String path) throws IOException {
    return read(connect(path));
  }

  void awaitMetric(String part) throws IOException {
    Terminal.Polling polling = new Terminal.Polling();
    while (!get("/metrics").contains(part)) {
      polling.pause(part);
    }
  }

  /** Makes its first listener fail, as without file descriptors. */
  void refuseConnections(FaultyWorld faults) throws IOException {
    int port = node.addresses().getFirst().getPort();
    faults.refuse("Listener.accept", "^" + port + "$", new IOException("Too many open files"));
    // The call that is waiting now takes one more.
    new Socket(InetAddress.getLoopbackAddress(), port).close();
  }

  String post(String path, String json) throws IOException {
    URLConnection connection = connect(path);
    connection.setRequestProperty("Content-Type", "application/json");
    connection.setDoOutput(true);
    connection.getOutputStream().write(json.getBytes(StandardCharsets.UTF_8));
    return read(connection);
  }

  private URLConnection connect(String path) throws IOException {
    int port = console.address().orElseThrow().getPort();
    URLConnection connection =
        URI.create("http://127.0.0.1:" + port + path).toURL().openConnection();
    connection.setRequestProperty("X-Barnabas-Request", "1");
    return connection;
  }

  private static String read(URLConnection connection) throws IOException {
    try (InputStream in = connection.getInputStream()) {
      return new String(in.readAllBytes(), StandardCharsets.UTF_8);
    }
  }

  @Override
  public void close() {
    console.close();
    node.close();
  }
}
