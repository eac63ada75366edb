package io.barnabas.conformance;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.harness.BrokerProcess;
import io.barnabas.harness.ClusterProcess;
import io.barnabas.harness.Until;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ArgumentsSource;

/**
 * An authorizer plug-in gets the same calls from Barnabas as from Kafka, for every API, whichever
 * node a client asks. The file authorizer-calls.txt lists the calls, and explains its format.
 */
class AuthorizerCallsTest {
  private static final String ONE_NODE = " (only the coordinator)";

  /** How long the test waits for calls that follow a response, such as of an automatic creation. */
  private static final long LATE_CALLS_MS = 30_000;

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  private Path directory = Path.of("target");

  /** A call of the authorizer during one of the probes. */
  private record Made(String probe, String call) {}

  @ParameterizedTest
  @ArgumentsSource(WantedSubjects.Kinds.class)
  void eachNodeOfAClusterAsksWhatKafkaAsks(SubjectKind kind) throws Exception {
    Map<String, String> settings = settings(ClusterSubject.SIZE);
    settings.put(
        "listeners",
        "PLAINTEXT://127.0.0.1:{port},INTERNAL://127.0.0.1:0,CONTROLLER://127.0.0.1:{controller}");
    settings.put("inter.broker.listener.name", "INTERNAL");
    settings.put("plugin.path", RecordingAuthorizer.writeJar(directory).toString());
    Path nodes = directory.resolve("nodes");
    try (ClusterProcess cluster =
        switch (kind) {
          case BARNABAS -> ClusterSubject.start(kind, nodes, settings);
          case APACHE_KAFKA ->
              ClusterProcess.kafka(
                  PluginSubjects.classPaths(directory.resolve("plugins")),
                  nodes,
                  ClusterSubject.SIZE,
                  Subject.KAFKA_JVM,
                  settings);
        }) {
      check(kind, cluster.ids().stream().map(cluster::node).toList(), expected(kind));
    }
  }

  @Test
  void aStandaloneNodeAsksWhatAClusterAsks() throws Exception {
    SubjectKind kind = SubjectKind.BARNABAS;
    try (BrokerProcess node =
        PluginSubjects.start(
            kind,
            directory.resolve("node"),
            RecordingAuthorizer.writeJar(directory),
            settings(1))) {
      Set<String> expected =
          expected(kind).stream()
              .map(line -> line.replace(ONE_NODE, ""))
              // Without connections to a controller, the node names the client's own protocol.
              .map(line -> line.replace("CONTROLLER:PLAINTEXT", "CONTROLLER:SASL_PLAINTEXT"))
              .collect(Collectors.toSet());
      check(kind, List.of(node), expected);
    }
  }

  private Map<String, String> settings(int nodes) throws IOException {
    Map<String, String> settings = new TreeMap<>();
    settings.put(
        "listener.security.protocol.map",
        "PLAINTEXT:SASL_PLAINTEXT,INTERNAL:PLAINTEXT,CONTROLLER:PLAINTEXT");
    settings.put("sasl.enabled.mechanisms", "PLAIN");
    settings.put(
        "listener.name.plaintext.plain.sasl.jaas.config", AuthorizerTraffic.jaasText(nodes));
    settings.put("super.users", "User:admin;User:ANONYMOUS");
    settings.put("authorizer.class.name", RecordingAuthorizer.class.getName());
    settings.put(RecordingAuthorizer.FILE_SETTING, Files.createFile(callsFile()).toString());
    settings.put("delegation.token.secret.key", "a key that is long enough for the tokens");
    settings.put("auto.create.topics.enable", "true");
    // Only a node with an HTTP listener serves the APIs of client telemetry.
    settings.put("http.listener", "http://127.0.0.1:0");
    // One node coordinates all groups, and stays their coordinator.
    settings.put("offsets.topic.num.partitions", "1");
    settings.put("transaction.state.log.num.partitions", "1");
    settings.put("share.coordinator.state.topic.num.partitions", "1");
    settings.put("auto.leader.rebalance.enable", "false");
    return settings;
  }

  private Path callsFile() {
    return directory.resolve("calls");
  }

  private void check(SubjectKind kind, List<BrokerProcess> nodes, Set<String> expected)
      throws Exception {
    try (var traffic = new AuthorizerTraffic(nodes)) {
      traffic.send();
      long sentNanos = System.nanoTime();
      while (!recorded(traffic, nodes.size()).containsAll(expected)
          && Until.millisSince(sentNanos) < LATE_CALLS_MS) {
        Thread.sleep(500);
      }
      SortedSet<String> recorded = recorded(traffic, nodes.size());
      Path copy = Path.of("target", "authorizer-calls-%s-%s.txt".formatted(kind, nodes.size()));
      Files.write(copy, recorded);
      assertThat(recorded)
          .as("the calls in %s", copy)
          .containsExactlyInAnyOrderElementsOf(expected);
      assertThat(traffic.unusedApis()).as("the APIs without a probe").isEmpty();
    }
  }

  /** Returns the lines of the file that hold for a kind of broker. */
  private static Set<String> expected(SubjectKind kind) throws IOException {
    String own = kind == SubjectKind.BARNABAS ? "+ " : "- ";
    try (InputStream in = AuthorizerCallsTest.class.getResourceAsStream("authorizer-calls.txt")) {
      return new String(Objects.requireNonNull(in).readAllBytes(), UTF_8)
          .lines()
          .filter(line -> line.startsWith("= ") || line.startsWith(own))
          .map(line -> line.substring(own.length()))
          .collect(Collectors.toSet());
    }
  }

  /** Returns the calls so far, in the format of the file. */
  private SortedSet<String> recorded(AuthorizerTraffic traffic, int nodes) throws IOException {
    Map<Made, Set<String>> usersByCall = new HashMap<>();
    Set<String> clients = new HashSet<>();
    for (String line : Files.readAllLines(callsFile())) {
      String[] fields = line.split("\t", -1);
      String user = fields[0];
      clients.add(fields[2]);
      String call =
          fields[3]
              .replace(AuthorizerTraffic.ownName(user), "own")
              .replaceAll("DELEGATION_TOKEN \\S+", "DELEGATION_TOKEN id");
      // Each kind of broker has internal topics of its own.
      if (!call.contains(" TOPIC __")) {
        usersByCall
            .computeIfAbsent(
                new Made(traffic.nameOf(Integer.parseInt(fields[1])), call), _ -> new HashSet<>())
            .add(user);
      }
    }
    assertThat(clients)
        .as("the client's ID and address")
        .singleElement()
        .asString()
        .endsWith("127.0.0.1");
    SortedSet<String> lines = new TreeSet<>();
    usersByCall.forEach((made, users) ->
        lines.add("%s | %s | %s".formatted(made.probe(), made.call(), describe(users, nodes))));
    return lines;
  }

  /** Names the users for which a call was made, and says if not every node has made it. */
  private static String describe(Set<String> usersAtNodes, int nodes) {
    Map<String, Long> nodesByUser =
        usersAtNodes.stream()
            .collect(
                Collectors.groupingBy(
                    user -> user.substring(0, 1), TreeMap::new, Collectors.counting()));
    String users = String.join("", nodesByUser.keySet());
    Set<Long> counts = Set.copyOf(nodesByUser.values());
    if (counts.equals(Set.of((long) nodes))) {
      return users;
    }
    return counts.equals(Set.of(1L)) ? users + ONE_NODE : "nodes by user: " + nodesByUser;
  }
}
