package io.barnabas.cli.dev;

import io.barnabas.admin.InvalidArgumentException;
import io.barnabas.cli.options.PropertiesFile;
import io.barnabas.settings.ListenerAddress;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** The files of a cluster on disk: one settings file for each node, with fixed ports. */
final class DevLayout {
  static final int DEFAULT_NODES = 3;
  static final int MAX_NODES = 5;

  /** The file that marks a data directory. */
  private static final String DATA_MARK = "meta.properties";

  private static final String HOST = "127.0.0.1";
  private static final int USUAL_PORT = 9092;
  private static final int USUAL_REGISTRY_PORT = 8081;
  private static final int ANY_PORT = 0;
  private static final int MAX_PORT = 65_535;

  /**
   * The number of ports that each node needs: one for clients, one for the quorum, and one for
   * HTTP.
   */
  private static final int PORTS = 3;

  private DevLayout() {}

  /**
   * Returns the nodes of the cluster in a directory, and first writes their settings files if the
   * directory has none.
   *
   * @param nodes the node count; empty means the existing count, or {@link #DEFAULT_NODES}
   * @param port the first new node's client port; the other nodes get the next ports. 0 means any
   *     free ports. Empty means the default ports if they are free, else any.
   */
  static List<DevMember> open(Path directory, OptionalInt nodes, OptionalInt port)
      throws IOException {
    int existing = countExistingNodes(directory);
    if (existing == 0) {
      if (Files.exists(directory.resolve(DATA_MARK))) {
        throw new InvalidArgumentException(
            "%s is the data directory of a node: give the cluster a directory of its own."
                .formatted(directory));
      }
      return create(directory, nodes.orElse(DEFAULT_NODES), port);
    }
    List<DevMember> members = members(directory, existing);
    String first = members.getFirst().address();
    if (port.orElse(ANY_PORT) != ANY_PORT && !first.equals(HOST + ":" + port.getAsInt())) {
      throw new InvalidArgumentException(
          "The cluster in %s has its ports already, from %s on: omit --port."
              .formatted(directory, first));
    }
    if (nodes.orElse(existing) != existing) {
      throw new InvalidArgumentException(
          "The cluster in %s has %s nodes: omit --nodes.".formatted(directory, existing));
    }
    return members;
  }

  /**
   * Returns the port for the dev console: the one after the nodes' ports if those are consecutive,
   * otherwise 0 for any free port.
   */
  static int consolePort(List<DevMember> members) {
    int next = members.getLast().http().map(ListenerAddress::port).orElse(0) + 1;
    boolean isInRow = members.getFirst().address().endsWith(":" + (next - PORTS * members.size()));
    return isInRow && next <= MAX_PORT ? next : 0;
  }

  private static int countExistingNodes(Path directory) {
    int count = 0;
    while (Files.exists(DevMember.settings(directory, count + 1))) {
      count++;
    }
    return count;
  }

  private static List<DevMember> members(Path directory, int nodes) {
    return IntStream.rangeClosed(1, nodes).mapToObj(id -> DevMember.of(directory, id)).toList();
  }

  private static List<DevMember> create(Path directory, int nodes, OptionalInt port)
      throws IOException {
    List<Integer> ports = ports(PORTS * nodes, port);
    List<Integer> clients = ports.subList(0, nodes);
    List<Integer> quorum = ports.subList(nodes, 2 * nodes);
    List<Integer> consoles = ports.subList(2 * nodes, PORTS * nodes);
    String voters =
        IntStream.range(0, nodes)
            .mapToObj(i -> "%s@%s:%s".formatted(i + 1, HOST, quorum.get(i)))
            .collect(Collectors.joining(","));
    Files.createDirectories(directory);
    // Writes the first node's file last, so that a half-written directory counts as new.
    for (int id = nodes; id >= 1; id--) {
      List<String> lines = new ArrayList<>();
      lines.add("node.id=" + id);
      String listener = "PLAINTEXT://%s:%s".formatted(HOST, clients.get(id - 1));
      if (nodes == 1) {
        lines.add("listeners=" + listener);
      } else {
        lines.add("listeners=%s,CONTROLLER://%s:%s".formatted(listener, HOST, quorum.get(id - 1)));
        lines.add("controller.quorum.voters=" + voters);
        lines.add("balancer.settle.ms=10000");
      }
      lines.add("http.listener=http://%s:%s".formatted(HOST, consoles.get(id - 1)));
      lines.add("log.dirs=" + escaped(DevMember.data(directory, id)));
      lines.add("default.replication.factor=" + Math.min(3, nodes));
      lines.add("min.insync.replicas=" + (nodes >= 3 ? 2 : 1));
      Files.write(DevMember.settings(directory, id), lines);
    }
    return members(directory, nodes);
  }

  /**
   * Enables tiered storage in each node's settings file, with a shared folder as the object store.
   * Files that already enable or disable it are left unchanged.
   */
  static void enableTieredStorage(Path directory, List<DevMember> members) throws IOException {
    String enable = "remote.log.storage.system.enable";
    List<String> lines =
        List.of(
            "",
            enable + "=true",
            "remote.storage.directory="
                + escaped(Files.createDirectories(directory.resolve("store"))));
    for (DevMember member : members) {
      if (!PropertiesFile.read(member.settings()).containsKey(enable)) {
        Files.write(member.settings(), lines, StandardOpenOption.APPEND);
      }
    }
  }

  /**
   * Adds a schema registry listener to each node's settings file that has none, and returns the
   * nodes as read again from their files.
   */
  static List<DevMember> addSchemaRegistry(
      Path directory, List<DevMember> members, boolean prefersUsualPorts) throws IOException {
    int console = consolePort(members);
    List<Integer> ports =
        consecutivePorts(members.size(), prefersUsualPorts ? USUAL_REGISTRY_PORT : console + 1);
    boolean isChosen = prefersUsualPorts || (console != ANY_PORT && ports.getLast() <= MAX_PORT);
    if (!isChosen || !areFree(ports)) {
      ports = freePortsUnusedBy(members);
    }
    for (DevMember member : members) {
      if (member.schemaRegistry().isEmpty()) {
        String line =
            "%s=http://%s:%s"
                .formatted(DevMember.REGISTRY_LISTENER, HOST, ports.get(member.id() - 1));
        Files.write(member.settings(), List.of("", line), StandardOpenOption.APPEND);
      }
    }
    return members(directory, members.size());
  }

  /**
   * Returns at least one free port per node, excluding the ports in the nodes' settings files. The
   * nodes have not bound those yet, so they would appear free.
   */
  private static List<Integer> freePortsUnusedBy(List<DevMember> members) throws IOException {
    StringBuilder files = new StringBuilder();
    for (DevMember member : members) {
      files.append(Files.readString(member.settings()));
    }
    return findFreePorts((PORTS + 2) * members.size() + 1).stream()
        .filter(port -> files.indexOf(":" + port) < 0 && port != consolePort(members))
        .toList();
  }

  private static String escaped(Path path) {
    return path.toString().replace("\\", "\\\\");
  }

  private static List<Integer> ports(int count, OptionalInt first) throws IOException {
    if (first.equals(OptionalInt.of(ANY_PORT))) {
      return findFreePorts(count);
    }
    if (first.isPresent()) {
      if (first.getAsInt() < 1 || first.getAsInt() + count - 1 > MAX_PORT) {
        throw new InvalidArgumentException(
            "The option --port must leave %s ports below %s.".formatted(count, MAX_PORT + 1));
      }
      return consecutivePorts(count, first.getAsInt());
    }
    List<Integer> usual = consecutivePorts(count, USUAL_PORT);
    return areFree(usual) ? usual : findFreePorts(count);
  }

  private static List<Integer> consecutivePorts(int count, int first) {
    return IntStream.range(first, first + count).boxed().toList();
  }

  private static boolean areFree(List<Integer> ports) throws IOException {
    List<ServerSocket> taken = new ArrayList<>();
    try {
      for (int port : ports) {
        taken.add(bindLoopbackPort(port));
      }
      return true;
    } catch (IOException e) {
      return false;
    } finally {
      close(taken);
    }
  }

  private static List<Integer> findFreePorts(int count) throws IOException {
    List<ServerSocket> taken = new ArrayList<>();
    try {
      for (int i = 0; i < count; i++) {
        taken.add(bindLoopbackPort(ANY_PORT));
      }
      return taken.stream().map(ServerSocket::getLocalPort).toList();
    } finally {
      close(taken);
    }
  }

  private static ServerSocket bindLoopbackPort(int port) throws IOException {
    ServerSocket socket = new ServerSocket();
    try {
      socket.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
      return socket;
    } catch (IOException e) {
      socket.close();
      throw e;
    }
  }

  private static void close(List<ServerSocket> sockets) throws IOException {
    for (ServerSocket socket : sockets) {
      socket.close();
    }
  }
}
