package io.barnabas.conformance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;

import io.barnabas.admin.client.MissingNode;
import io.barnabas.admin.client.Reports;
import io.barnabas.admin.cluster.ClusterOverview;
import io.barnabas.admin.cluster.ClusterSamples;
import io.barnabas.admin.cluster.ClusterView.Member.State;
import io.barnabas.admin.cluster.QuorumView;
import io.barnabas.admin.topics.PartitionPage;
import io.barnabas.admin.topics.PartitionView;
import io.barnabas.admin.topics.PartitionView.ReplicaPosition;
import io.barnabas.admin.topics.PartitionView.Source;
import io.barnabas.admin.topics.RetentionView;
import io.barnabas.admin.topics.TopicList;
import io.barnabas.harness.ClassPaths;
import io.barnabas.harness.ClusterProcess;
import io.barnabas.harness.JavaProcess;
import io.barnabas.harness.Until;
import io.barnabas.reports.Query;
import io.barnabas.reports.events.CausesQuery;
import io.barnabas.reports.events.EventKind;
import io.barnabas.reports.json.Json;
import io.barnabas.reports.node.NodeReport;
import io.barnabas.reports.replicas.PartitionsQuery;
import io.barnabas.reports.replicas.RetentionQuery;
import io.barnabas.reports.replicas.TopicReport;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Properties;
import java.util.function.Supplier;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.errors.ClusterAuthorizationException;
import org.apache.kafka.common.errors.SaslAuthenticationException;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The views that are made of the nodes' reports, on real processes. */
@Tag("slow")
class ReportsTest {
  private static final int RECORDS = 5;

  private record NewerQuery() implements Query<NodeReport> {}

  @TempDir private Path directory;

  private static Reports reports(Map<String, Object> settings) {
    Properties config = new Properties();
    config.putAll(settings);
    return new Reports(config);
  }

  private static void produce(String servers) throws Exception {
    try (Producer<String, String> producer =
        new KafkaProducer<>(
            Map.of("bootstrap.servers", servers), new StringSerializer(), new StringSerializer())) {
      for (int i = 0; i < RECORDS; i++) {
        producer.send(new ProducerRecord<>("orders", 0, "key", "value")).get();
      }
    }
  }

  private static TopicList topics(Reports reports, TopicList.Order order) {
    return TopicList.read(reports, new TopicList.Selection("", false, order, 0, 10), _ -> false);
  }

  private static List<ReplicaPosition> replicas(Reports reports) {
    return PartitionPage.read(reports, "orders", 0).partitions().getFirst().replicas();
  }

  @Test
  @Tag("soak")
  void viewsShowWhatTheyCanWhileNodesFail() throws Exception {
    String classPath = ClassPaths.ofBuild().barnabas();
    List<String> launcher =
        JavaProcess.command(
            StartCache.options(classPath, "-Xmx256m"),
            classPath,
            "io.barnabas.cli.Main",
            List.of());
    try (ClusterProcess cluster =
            ClusterProcess.barnabas(
                launcher,
                directory,
                3,
                Map.of("http.listener", "", "auto.leader.rebalance.enable", "false"));
        Reports reports = reports(Map.of("bootstrap.servers", cluster.bootstrapServers()))) {
      Until.holds(
          "all report",
          () ->
              ClusterOverview.read(reports).nodes().stream()
                      .filter(it -> it.isBroker() && it.state() == State.OK)
                      .count()
                  == 3);
      try (Admin admin = Admin.create(Map.of("bootstrap.servers", cluster.bootstrapServers()))) {
        admin
            .createTopics(
                List.of(
                    new NewTopic("orders", Map.of(0, List.of(1, 2, 3))),
                    new NewTopic("many", 7, (short) 1)))
            .all()
            .get();
      }
      produce(cluster.bootstrapServers());
      checkWhole(reports);
      checkPausedFollower(cluster, reports);
      checkWithoutQuorum(cluster, reports);
    }
  }

  private static void checkWhole(Reports reports) throws Exception {
    Until.holds(
        "all have the records",
        () ->
            replicas(reports).stream()
                .allMatch(
                    it -> it.isInSync() && it.highWatermark().equals(Optional.of((long) RECORDS))));
    assertThat(replicas(reports))
        .extracting(ReplicaPosition::source, ReplicaPosition::lag)
        .containsOnly(tuple(Source.OWN, Optional.of(0L)));
    assertThat(reports.askAny(new NewerQuery()).missing())
        .extracting(MissingNode::reason)
        .containsExactly(
            MissingNode.Reason.TOO_OLD, MissingNode.Reason.TOO_OLD, MissingNode.Reason.TOO_OLD);
    TopicList bySize = topics(reports, TopicList.Order.BYTES);
    assertThat(bySize.topics())
        .extracting(TopicReport::topic, TopicReport::offsets, TopicReport::bytes)
        .containsExactly(
            tuple("orders", (long) RECORDS, 3 * replicas(reports).getFirst().bytes().orElseThrow()),
            tuple("many", 0L, 0L));
    assertThat(topics(reports, TopicList.Order.PARTITIONS).topics().getFirst().topic())
        .isEqualTo("many");

    PartitionPage page =
        PartitionPage.read(reports, new PartitionsQuery(Optional.of("many"), false, 5, 50));
    assertThat(page.total()).isEqualTo(7);
    assertThat(page.partitions()).extracting(PartitionView::partition).containsExactly(5, 6);
    assertThat(page.partitions()).allMatch(it -> it.leaderEvent().isPresent());
    assertThatThrownBy(() -> PartitionPage.read(reports, "many", 7))
        .isInstanceOf(UnknownTopicOrPartitionException.class);
    assertThatThrownBy(() -> PartitionPage.read(reports, "none", 0))
        .isInstanceOf(UnknownTopicOrPartitionException.class);
    assertThat(
            RetentionView.read(reports, new RetentionQuery("many", OptionalInt.empty()))
                .partitions())
        .hasSize(7);

    Until.holds(
        "each node has a sample",
        () ->
            ClusterSamples.read(reports, 0).nodes().stream()
                    .filter(it -> !it.samples().isEmpty())
                    .count()
                == 3);
    Until.holds(
        "the quorum is known",
        () -> ClusterOverview.read(reports).quorum().voters().equals(List.of(1, 2, 3)));
  }

  private static void checkPausedFollower(ClusterProcess cluster, Reports reports)
      throws Exception {
    int follower =
        replicas(reports).stream().filter(it -> !it.isLeader()).findFirst().orElseThrow().node();
    Supplier<ReplicaPosition> position = () -> replicas(reports).get(follower - 1);
    cluster.node(follower).pause();
    try {
      Until.holds("it is out of sync", () -> !position.get().isInSync());
      produce(cluster.node(follower % 3 + 1).bootstrapServers());
      ReplicaPosition behind = position.get();
      assertThat(behind.source()).isEqualTo(Source.LEADER);
      assertThat(behind.lag()).contains((long) RECORDS);
      assertThat(behind.outOfSyncEvent().orElseThrow().causeNode()).hasValue(follower);

      Until.holds(
          "it is fenced",
          () -> ClusterOverview.read(reports).nodes().get(follower - 1).state() == State.FENCED);
      ClusterOverview overview = ClusterOverview.read(reports);
      assertThat(overview.missing())
          .anyMatch(it -> it.node() == follower && it.isSilent() && it.lastHeardMs().isPresent());
      assertThat(overview.nodes().get(follower - 1).lastEvent().orElseThrow().kind())
          .isEqualTo(EventKind.BROKER_FENCED);
      assertThat(overview.partitions().underReplicated()).isOne();
      assertThat(
              PartitionPage.read(reports, new PartitionsQuery(Optional.empty(), true, 0, 50))
                  .total())
          .isEqualTo(1 + overview.partitions().offline());
    } finally {
      cluster.node(follower).resume();
    }
    Until.holds(
        "it is back", () -> position.get().isInSync() && position.get().source() == Source.OWN);
  }

  private static void checkWithoutQuorum(ClusterProcess cluster, Reports reports) throws Exception {
    cluster.node(1).kill();
    cluster.node(2).kill();
    Until.holds(
        "the quorum is lost",
        () -> ClusterOverview.read(reports).quorum().state() == QuorumView.State.LEADERLESS);
    try (Reports fresh = reports(Map.of("bootstrap.servers", cluster.bootstrapServers()))) {
      ClusterOverview overview = ClusterOverview.read(fresh);
      assertThat(overview.activeController()).isEmpty();
      assertThat(overview.missing()).extracting(MissingNode::node).containsExactly(1, 2);
      assertThat(overview.nodes().getLast().disks()).hasSize(1);
      assertThat(replicas(fresh).getLast().logEndOffset()).contains(2L * RECORDS);
    }
  }

  @Test
  void reportsShowOnlyWhatTheAclsAllow() throws Exception {
    try (SecuredNode node = SecuredNode.start(List.of("bob"), Map.of());
        Admin admin = Admin.create(node.login(SecuredNode.SUPER_USER));
        Reports bob = reports(node.login("bob"))) {
      admin
          .createTopics(
              List.of(new NewTopic("open", 1, (short) 1), new NewTopic("secret", 1, (short) 1)))
          .all()
          .get();
      try (Producer<String, String> producer =
          new KafkaProducer<>(
              node.login(SecuredNode.SUPER_USER), new StringSerializer(), new StringSerializer())) {
        producer.send(new ProducerRecord<>("open", "value")).get();
        producer.send(new ProducerRecord<>("secret", "value")).get();
      }
      node.allow("bob", ResourceType.TOPIC, "open", AclOperation.DESCRIBE);

      assertThat(topics(bob, TopicList.Order.NAME).topics())
          .extracting(TopicReport::topic)
          .containsExactly("open");
      assertThat(
              PartitionPage.read(bob, new PartitionsQuery(Optional.empty(), false, 0, 50)).total())
          .isOne();
      for (String hidden : List.of("secret", "absent")) {
        assertThatThrownBy(() -> PartitionPage.read(bob, hidden, 0))
            .isInstanceOf(TopicAuthorizationException.class);
      }
      assertThat(
              bob.askAny(new CausesQuery(List.of(new TopicPartition("secret", 0))))
                  .firstOrThrow()
                  .events())
          .isEmpty();
      assertThatThrownBy(
              () -> RetentionView.read(bob, new RetentionQuery("open", OptionalInt.empty())))
          .isInstanceOf(TopicAuthorizationException.class);
      assertThatThrownBy(() -> ClusterOverview.read(bob))
          .isInstanceOf(ClusterAuthorizationException.class);
      assertThatThrownBy(() -> ClusterSamples.read(bob, 0))
          .isInstanceOf(ClusterAuthorizationException.class);

      node.allow("bob", ResourceType.CLUSTER, "kafka-cluster", AclOperation.DESCRIBE);
      assertThat(Json.of(ClusterOverview.read(bob))).contains("\"open\"").doesNotContain("secret");
      try (Reports stranger = reports(node.login("eve"))) {
        assertThatThrownBy(() -> ClusterOverview.read(stranger))
            .isInstanceOf(SaslAuthenticationException.class);
      }
    }
  }
}
