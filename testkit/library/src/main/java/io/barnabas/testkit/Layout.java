package io.barnabas.testkit;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Properties;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Writes the settings of a cluster's nodes. */
final class Layout {
  private static final String REGISTRY_LISTENER = "schema.registry.listener";

  /** The settings that the testkit depends on, or that its nodes would ignore. */
  static final Set<String> RESERVED =
      Set.of(
          "node.id",
          "broker.id",
          "process.roles",
          "log.dir",
          "log.dirs",
          "metadata.log.dir",
          "listeners",
          "advertised.listeners",
          "listener.security.protocol.map",
          "inter.broker.listener.name",
          "controller.listener.names",
          "controller.quorum.voters",
          "controller.quorum.bootstrap.servers",
          "http.listener",
          REGISTRY_LISTENER);

  private static final int LOG_TAIL_BYTES = 8 << 10;

  /**
   * One node's files and addresses.
   *
   * @param address for the test's clients
   * @param internalAddress for nodes and the testkit, without TLS and SASL
   * @param schemaRegistry its URL, if the node has one
   */
  record Member(
      int id,
      Path settings,
      Path log,
      String address,
      String internalAddress,
      Optional<String> schemaRegistry) {
    String logTail() {
      try (InputStream in = Files.newInputStream(log)) {
        long skipped = in.skip(Math.max(0, Files.size(log) - LOG_TAIL_BYTES));
        String text = new String(in.readNBytes(LOG_TAIL_BYTES), StandardCharsets.UTF_8);
        return text.substring(skipped > 0 ? text.indexOf('\n') + 1 : 0).strip();
      } catch (IOException e) {
        return "The log cannot be read: " + e;
      }
    }
  }

  private Layout() {}

  static List<Member> write(
      Path directory, int nodes, Ports ports, Map<String, String> given, boolean hasSchemaRegistry)
      throws IOException {
    List<String> addresses =
        ports.reserve((hasSchemaRegistry ? 4 : 3) * nodes).stream()
            .map(port -> Ports.HOST + ":" + port)
            .toList();
    Properties settings = defaults(nodes);
    settings.putAll(given);
    settings.merge(
        "super.users", "User:ANONYMOUS;User:barnabas-node", (own, ours) -> own + ";" + ours);
    if (nodes > 1) {
      settings.setProperty(
          "controller.quorum.voters",
          IntStream.range(0, nodes)
              .mapToObj(i -> (i + 1) + "@" + addresses.get(3 * i + 2))
              .collect(Collectors.joining(",")));
    }
    List<Member> members = new ArrayList<>();
    for (int id = 1; id <= nodes; id++) {
      List<String> own = addresses.subList(3 * id - 3, 3 * id);
      Path data = directory.resolve("node-" + id);
      Optional<String> registry =
          hasSchemaRegistry
              ? Optional.of("http://" + addresses.get(3 * nodes + id - 1))
              : Optional.empty();
      registry.ifPresent(url -> settings.setProperty(REGISTRY_LISTENER, url));
      Member member =
          new Member(
              id,
              Path.of(data + ".properties"),
              Path.of(data + ".log"),
              own.get(0),
              own.get(1),
              registry);
      String listeners =
          "CLIENTS://" + member.address() + ",INTERNAL://" + member.internalAddress();
      settings.setProperty(
          "listeners", listeners + (nodes > 1 ? ",CONTROLLER://" + own.get(2) : ""));
      settings.setProperty("node.id", Integer.toString(id));
      settings.setProperty("log.dirs", data.toString());
      try (OutputStream out = Files.newOutputStream(member.settings())) {
        settings.store(out, null);
      }
      members.add(member);
    }
    return members;
  }

  private static Properties defaults(int nodes) throws IOException {
    Properties settings = new Properties();
    for (String name : nodes > 1 ? List.of("node", "cluster") : List.of("node")) {
      try (InputStream in = Layout.class.getResourceAsStream(name + ".properties")) {
        settings.load(Objects.requireNonNull(in));
      }
    }
    settings.setProperty("listener.security.protocol.map", protocols("PLAINTEXT", nodes));
    settings.setProperty("default.replication.factor", Integer.toString(Math.min(3, nodes)));
    settings.setProperty("min.insync.replicas", nodes >= 3 ? "2" : "1");
    return settings;
  }

  static String protocols(String ofClients, int nodes) {
    return "CLIENTS:"
        + ofClients
        + ",INTERNAL:PLAINTEXT"
        + (nodes > 1 ? ",CONTROLLER:SASL_PLAINTEXT" : "");
  }
}
