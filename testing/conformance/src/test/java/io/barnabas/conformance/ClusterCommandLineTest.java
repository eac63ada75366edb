package io.barnabas.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.TopicPartitionInfo;
import org.apache.kafka.common.config.ConfigResource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The commands that show a cluster and even it out, with three brokers. */
@Tag("soak")
@OnEveryCluster
class ClusterCommandLineTest {
  private static final int PARTITIONS = 12;

  private final ClusterSubject subject;

  @TempDir private Path directory = Path.of("none");

  ClusterCommandLineTest(ClusterSubject subject) {
    this.subject = subject;
  }

  @Test
  void theStatusNamesNodesAndTheActiveController() throws Exception {
    String status = run("cluster", "status", "--json").output();
    assertThat(status).contains("\"node\":1,", "\"node\":2,", "\"node\":3,");
    assertThat(status).containsPattern("\"activeController\":[123],");
    assertThat(status).contains("\"roles\":[\"broker\",\"controller\"]", "\"metadataLag\":0");
    assertThat(status).contains("\"healthy\":true");
    assertThat(run("cluster", "status").exitCode()).isZero();
  }

  @Test
  void whatIsOnTwoNodesIsSpreadOverThreeByTheCommandAndItsThrottleIsGoneThen() throws Exception {
    Map<Integer, List<Integer>> skewed = new HashMap<>();
    for (int i = 0; i < PARTITIONS; i++) {
      skewed.put(i, List.of(1, 2));
    }
    String topic = subject.newTopic(skewed, Map.of()).name();
    run("produce", topic, Path.of("pom.xml").toString(), "-q");
    String before = run("consume", topic, "--json").output();

    assertThat(run("cluster", "balance").output())
        .contains(topic, " replicas of " + topic + ", broker 3 has ", "Do it with --execute.");
    assertThat(onNode(topic, 3)).as("it was only asked").isZero();

    CommandLine.Result result =
        run("cluster", "balance", "--execute", "--throttle", "50MiB", "--at-once", "5");
    assertThat(result.errors()).isEmpty();
    assertThat(result.exitCode()).isZero();
    assertThat(result.output())
        .contains(topic + "-", " is reassigned (", "The cluster is balanced.");
    assertThat(onNode(topic, 3)).isPositive();
    assertThat(run("cluster", "balance", "--json").output()).contains("\"moves\":[]");
    assertThat(records(run("consume", topic, "--json").output())).isEqualTo(records(before));
    try (Admin admin = subject.admin()) {
      List<ConfigResource> resources = new ArrayList<>();
      resources.add(new ConfigResource(ConfigResource.Type.TOPIC, topic));
      for (int id = 1; id <= 3; id++) {
        resources.add(new ConfigResource(ConfigResource.Type.BROKER, Integer.toString(id)));
      }
      assertThat(admin.describeConfigs(resources).all().get().values())
          .flatExtracting(config -> config.entries())
          .filteredOn(entry -> entry.name().contains("throttled") && !entry.isDefault())
          .isEmpty();
    }
  }

  @Test
  void eachReplicaTellsHowFarItIsAndTheFirstOneIsElectedAgain() throws Exception {
    Subject.Topic topic =
        subject.newTopic(Map.of(0, List.of(2, 3, 1)), Map.of("min.insync.replicas", "2"));
    subject.produce(topic, 0, List.of("one", "two", "three"));
    Subject.Topic careful =
        subject.newTopic(Map.of(0, List.of(2, 3, 1)), Map.of("min.insync.replicas", "3"));
    // Followers hear of the high watermark a moment later.
    awaitReplicas(topic, replica(2, true, 0, 3), replica(3, false, 0, 3), replica(1, false, 0, 3));
    subject.cluster().node(2).kill();
    try {
      subject.produce(topic, 0, List.of("four"));
      awaitReplicas(
          topic,
          "{\"node\":2,\"leader\":false,\"state\":\"behind\",\"leaderEpoch\":null,",
          replica(3, true, 1, 4),
          replica(1, false, 1, 4));
      // With too few in the ISR, nothing was acknowledged that it lacks.
      awaitReplicas(careful, "{\"node\":2,\"leader\":false,\"state\":\"eligible\",");
      assertThat(run("topics", "describe", topic.name(), "--replicas").output())
          .containsPattern("0 +3  leader    in sync +1 +0 +4 +4 +0\n");
      CommandLine.Result refused = run("cluster", "elect-leaders", "--json");
      assertThat(refused.exitCode()).isEqualTo(3);
      assertThat(refused.output())
          .contains("{\"topic\":\"" + topic.name() + "\",\"partition\":0,\"reason\":");
    } finally {
      subject.cluster().node(2).restart();
    }
    awaitReplicas(topic, replica(2, false, 1, 4));
    assertThat(run("cluster", "elect-leaders").output())
        .startsWith("Elected the preferred leader of ");
    awaitReplicas(topic, replica(2, true, 2, 4));
  }

  @Test
  void linesWaitForAPartitionWithoutLeaderAndThePersonKnows() throws Exception {
    String topic = subject.newTopic(Map.of(0, List.of(2)), Map.of()).name();
    subject.cluster().node(2).kill();
    Process producing;
    try {
      subject.awaitOnEveryNode(topic, told -> told.partitions().getFirst().leaderId() < 0);
      producing =
          CommandLine.begin(
              directory,
              List.of("produce", topic, "--bootstrap", subject.cluster().bootstrapServers()));
      ClusterSubject.await(
          "it waits",
          () ->
              Files.readString(directory.resolve("err"))
                  .equals(topic + "-0 has no leader yet: waiting for one.\n"));
    } finally {
      subject.cluster().node(2).restart();
    }
    try (var input = producing.getOutputStream()) {
      input.write('x');
    }
    assertThat(CommandLine.end(directory, producing).output()).startsWith("Wrote 1 record ");
  }

  @Test
  void aPortOfControllersIsNamedAsThat() throws Exception {
    String port =
        "127.0.0.1:"
            + (subject.isBarnabas()
                ? subject.cluster().quorumPort(1)
                : subject.cluster().controller(1).getPort());
    CommandLine.Result result = at(port, "cluster", "status");
    assertThat(result.exitCode()).isEqualTo(1);
    assertThat(result.errors())
        .startsWith("No broker responds at " + port + ": ")
        .contains("controllers", "clients have another one, see listeners");
  }

  @Test
  void aNodeThatIsLeftAloneSaysWhatItKnows() throws Exception {
    String left = subject.cluster().node(1).bootstrapServers();
    subject.cluster().node(2).kill();
    subject.cluster().node(3).kill();
    try {
      ClusterSubject.await(
          "the controllers are missed",
          () -> {
            CommandLine.Result result = at(left, "cluster", "status", "--json");
            return result.exitCode() == 3 && result.output().contains("\"activeController\":null");
          });
      String status = at(left, "cluster", "status").output();
      assertThat(status).contains("as " + left + " knew them last").containsPattern("no response");
      if (subject.isBarnabas()) {
        assertThat(status)
            .contains(
                "Nothing can be changed. Node 1 knows of no active controller. It cannot reach the"
                    + " controllers 2@",
                "To do: Start nodes 2 and 3 again: 2 of the 3 controllers must run.");
      }
    } finally {
      subject.cluster().node(2).restart();
      subject.cluster().node(3).restart();
    }
  }

  private void awaitReplicas(Subject.Topic topic, String... told) throws Exception {
    ClusterSubject.await(
        "replicas " + List.of(told),
        () -> {
          String output = run("topics", "describe", topic.name(), "--replicas", "--json").output();
          return List.of(told).stream().allMatch(output::contains);
        });
  }

  private static String replica(int node, boolean leads, int epoch, int end) {
    return ("{\"node\":%s,\"leader\":%b,\"state\":\"in sync\",\"leaderEpoch\":%s,"
            + "\"startOffset\":0,\"endOffset\":%s,\"highWatermark\":%s,\"lag\":0}")
        .formatted(node, leads, epoch, end, end);
  }

  private long onNode(String topic, int node) throws Exception {
    try (Admin admin = subject.admin()) {
      List<TopicPartitionInfo> partitions =
          Objects.requireNonNull(
                  admin.describeTopics(List.of(topic)).allTopicNames().get().get(topic))
              .partitions();
      return partitions.stream()
          .filter(partition -> partition.replicas().stream().anyMatch(r -> r.id() == node))
          .count();
    }
  }

  private static long records(String json) {
    Matcher offsets = Pattern.compile("\"offset\":").matcher(json);
    return offsets.results().count();
  }

  private CommandLine.Result run(String... arguments) throws Exception {
    return at(subject.cluster().bootstrapServers(), arguments);
  }

  private CommandLine.Result at(String address, String... arguments) throws Exception {
    List<String> all = new ArrayList<>(List.of(arguments));
    all.addAll(List.of("--bootstrap", address));
    return CommandLine.run(all);
  }
}
