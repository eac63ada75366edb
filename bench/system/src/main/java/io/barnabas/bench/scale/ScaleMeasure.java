package io.barnabas.bench.scale;

import io.barnabas.bench.trial.Contender;
import io.barnabas.bench.trial.ContenderTurn;
import io.barnabas.bench.trial.FreshMeasure;
import io.barnabas.harness.BrokerProcess;
import io.barnabas.harness.ClusterProcess;
import io.barnabas.harness.Directories;
import io.barnabas.harness.Until;
import io.barnabas.world.simulated.fixtures.FreePorts;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import javax.management.JMException;
import javax.management.MBeanAttributeInfo;
import javax.management.MBeanServerConnection;
import javax.management.ObjectName;
import javax.management.remote.JMXConnector;
import javax.management.remote.JMXConnectorFactory;
import javax.management.remote.JMXServiceURL;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.TopicPartition;

/**
 * Times what an operator does, at a size and at a tenth of it. One node has that many topics, ACLs
 * and groups. Three nodes then have that many partitions, a third of them in one topic.
 */
public final class ScaleMeasure implements FreshMeasure {
  private static final String HEAP = "-Xmx2g";
  private static final String WIDE = "wide";
  private static final int STOP_LIMIT_SECONDS = 300;

  private static final List<String> COMMANDS_OF_ONE_NODE =
      List.of(
          "topics list",
          "topics describe shop.topic-7",
          "topics create shop.new",
          "topics delete shop.topic-8 --yes",
          "groups list",
          "groups describe group-7",
          "acls list",
          "acls test --user user-0 --topic shop.topic-7 read",
          "users list",
          "quotas list",
          "transactions list",
          "cluster status",
          "cluster disks",
          "explain cluster",
          "explain node 1",
          "explain topic shop.topic-7",
          "explain group group-7",
          "events");

  private static final List<String> COMMANDS_OF_THREE_NODES =
      List.of(
          "topics describe wide --replicas",
          "groups describe wide",
          "explain topic wide",
          "explain group wide",
          "explain cluster",
          "cluster status",
          "cluster ready-to-stop 3",
          "cluster balance");

  @Override
  public String name() {
    return "scale";
  }

  @Override
  public boolean isTakenUnasked() {
    return false;
  }

  @Override
  public boolean concerns(Contender contender) {
    return contender.isDefault() && !contender.isKafka();
  }

  @Override
  public void take(ContenderTurn turn) throws Exception {
    int most = turn.sizes().veryManyPartitions();
    for (int size : List.of(most / 10, most)) {
      oneNode(turn, size);
      Directories.delete(turn.directory());
      threeNodes(turn, size);
      Directories.delete(turn.directory());
    }
  }

  private static List<String> launcher(ContenderTurn turn, String jvmOptions) {
    return List.of("env", "BARNABAS_JVM_OPTIONS=" + jvmOptions, turn.launcher().toString());
  }

  private static void oneNode(ContenderTurn turn, int size) throws Exception {
    URI http = URI.create("http://127.0.0.1:" + FreePorts.one());
    int jmxPort = FreePorts.one();
    String jmx =
        " -D%1$s.port=%2$s -D%1$s.authenticate=false -D%1$s.ssl=false -D%1$s.host=127.0.0.1"
            .formatted("com.sun.management.jmxremote", jmxPort);
    Map<String, String> settings =
        Map.of(
            "http.listener", http.toString(),
            "authorizer.class.name", "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
            "super.users", "User:ANONYMOUS");
    List<NewTopic> topics = topics(size, /* partitions= */ 1, /* replicas= */ 1);
    List<TopicPartition> partitions = Population.partitionsOf(topics);
    try (BrokerProcess node =
        BrokerProcess.barnabas(launcher(turn, HEAP + jmx), turn.directory(), settings)) {
      Stopwatch watch = new Stopwatch(turn, size + " on one node: ", List.of(node));
      try (Admin admin = Population.admin(node.clients())) {
        watch.prepare("create the topics", () -> Population.createTopics(admin, topics));
        watch.prepare("first writes", () -> Population.writeToAll(watch.nodes(), partitions));
        watch.prepare("create the ACLs", () -> Population.createAcls(admin, size));
        watch.prepare("create the groups", () -> Population.createGroups(admin, node, size));
        restarts(watch, node, partitions);
        for (String command : COMMANDS_OF_ONE_NODE) {
          watch.command(command);
        }
        pages(watch, http);
        watch.time("JMX: read all MBeans", () -> readAllBeans(jmxPort));
        files(watch);
        var filters = IntStream.range(0, 300).mapToObj(i -> Population.acl(i).toFilter()).toList();
        watch.time("delete 300 ACLs", () -> admin.deleteAcls(filters).all().get());
      }
    }
  }

  private static List<NewTopic> topics(int count, int partitions, int replicas) {
    return IntStream.range(0, count)
        .mapToObj(number -> new NewTopic(Population.topic(number), partitions, (short) replicas))
        .toList();
  }

  private static void restarts(Stopwatch watch, BrokerProcess node, List<TopicPartition> partitions)
      throws Exception {
    Stopwatch.Step restart =
        () -> {
          node.restart();
          Population.writeToAll(watch.nodes(), partitions);
        };
    watch.prepare("stop", () -> stop(node));
    watch.prepare("start after the stop", restart);
    node.kill();
    watch.prepare("start after SIGKILL", restart);
  }

  private static void stop(BrokerProcess node) throws IOException, InterruptedException {
    if (!node.stop(STOP_LIMIT_SECONDS)) {
      throw new IOException("the node did not stop in " + STOP_LIMIT_SECONDS + " s");
    }
  }

  private static void pages(Stopwatch watch, URI http) throws Exception {
    URI api = http.resolve("/api/v1/");
    String topic = Population.topic(7);
    watch.page("page Cluster", api, "cluster", "explain/cluster", "cluster/samples", "events");
    watch.page("page Node", api, "cluster", "explain/node?node=1", "nodes/1/settings");
    watch.page("page Topics", api, "topics");
    watch.page("page Topic", api, "topics/" + topic, "explain/topic?topic=" + topic);
    watch.page("page Topic, its groups", api, "groups?topic=" + topic);
    watch.page("page Topic, its deletion", api, "topics/" + topic + "/deletion");
    watch.page("page Groups", api, "groups");
    watch.page("page Group", api, "group?group=group-7", "explain/group?group=group-7");
    watch.page("page Clients", api, "clients");
    watch.page("page ACLs", api, "acls");
    watch.page("pages Users and Quotas", api, "users", "quotas");
    watch.page("/metrics", http, "/metrics");
  }

  @SuppressWarnings("BanJNDI") // The address is that of the node that this measure has started.
  private static void readAllBeans(int port) throws IOException, JMException {
    var url = new JMXServiceURL("service:jmx:rmi:///jndi/rmi://127.0.0.1:" + port + "/jmxrmi");
    try (JMXConnector connector = JMXConnectorFactory.connect(url)) {
      MBeanServerConnection server = connector.getMBeanServerConnection();
      for (ObjectName name : server.queryNames(new ObjectName("kafka.*:*"), null)) {
        server.getAttributes(
            name,
            Arrays.stream(server.getMBeanInfo(name).getAttributes())
                .map(MBeanAttributeInfo::getName)
                .toArray(String[]::new));
      }
    }
  }

  /** Exports the cluster, plans that file, and applies a small one with new topics and ACLs. */
  private static void files(Stopwatch watch) throws Exception {
    Path exported = watch.command("export");
    Files.copy(exported, exported.resolveSibling("all.yaml"));
    watch.command("apply all.yaml --dry-run");
    StringBuilder topics = new StringBuilder("topics:\n");
    StringBuilder users = new StringBuilder("users:\n");
    for (int i = 0; i < 300; i++) {
      topics.append("  team.topic-%s: {partitions: 1}\n".formatted(i));
      users.append("  team-%1$s: {acls: [{allow: [read], topic: team.topic-%1$s}]}\n".formatted(i));
    }
    Files.writeString(exported.resolveSibling("300-more.yaml"), topics.append(users));
    watch.command("apply 300-more.yaml");
  }

  private static void threeNodes(ContenderTurn turn, int size) throws Exception {
    List<NewTopic> topics = new ArrayList<>(topics(size / 15, 10, /* replicas= */ 2));
    List<NewTopic> wide = List.of(new NewTopic(WIDE, size / 3, (short) 2));
    Map<String, String> settings = Map.of("http.listener", "", "min.insync.replicas", "1");
    try (ClusterProcess cluster =
            ClusterProcess.barnabas(launcher(turn, HEAP), turn.directory(), 3, settings);
        Admin admin = Population.admin(cluster.clients())) {
      List<BrokerProcess> nodes = cluster.ids().stream().map(cluster::node).toList();
      Stopwatch watch = new Stopwatch(turn, size + " on three nodes: ", nodes);
      Until.holds("all nodes", () -> admin.describeCluster().nodes().get().size() == nodes.size());
      watch.prepare(
          "create the topics",
          () -> {
            Population.createTopics(admin, wide);
            Population.createTopics(admin, topics);
          });
      topics.addAll(wide);
      List<TopicPartition> partitions = Population.partitionsOf(topics);
      watch.prepare("first writes", () -> Population.writeToAll(nodes, partitions));
      watch.time("further writes", () -> Population.writeToAll(nodes, partitions));
      Population.commit(admin, WIDE, Population.partitionsOf(wide)).get();
      for (String command : COMMANDS_OF_THREE_NODES) {
        watch.command(command);
      }
      BrokerProcess last = nodes.getLast();
      watch.prepare("controlled shutdown", () -> stop(last));
      watch.prepare(
          "start until all are in sync",
          () -> {
            last.restart();
            awaitInSync(admin, topics);
          });
      watch.time(
          "failover after SIGKILL",
          () -> {
            nodes.get(1).kill();
            Population.writeToAll(List.of(nodes.getFirst(), last), partitions);
          });
      watch.command("explain cluster --json");
      cluster.killAll();
    }
  }

  private static void awaitInSync(Admin admin, List<NewTopic> topics)
      throws IOException, InterruptedException {
    List<String> names = topics.stream().map(NewTopic::name).toList();
    Until.holds(
        "all replicas in sync",
        STOP_LIMIT_SECONDS * 1_000L,
        () -> {
          // Asking more often would slow the nodes.
          Thread.sleep(1_000);
          return admin.describeTopics(names).allTopicNames().get().values().stream()
              .flatMap(topic -> topic.partitions().stream())
              .allMatch(partition -> partition.isr().size() == partition.replicas().size());
        });
  }
}
