package io.barnabas.testkit;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.errors.NetworkException;
import org.apache.kafka.common.errors.NotEnoughReplicasException;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
@BarnabasTest(
    topics = {"errors", "order", "drops", "network", "lag"},
    tls = true,
    schemaRegistry = true,
    users = {"alice=a \"quoted\" secret", "bob=b"},
    settings = {
      "authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer",
      "super.users=User:alice"
    })
class NodeFaultsTest {
  private final TestCluster cluster;
  private final TestNode node;

  NodeFaultsTest(TestCluster cluster) {
    this.cluster = cluster;
    node = cluster.node(1);
  }

  private Map<String, Object> withoutRetries() {
    Map<String, Object> config = cluster.clientConfig();
    config.put("retries", 0);
    return config;
  }

  @Test
  void exactlyTheNextRequestsFailAndAreNotCarriedOut() throws Exception {
    node.failNextRequests("Produce", 2, "NOT_ENOUGH_REPLICAS");
    for (int left = 2; left > 0; left--) {
      assertThat(node.nodeProcess().send("check-faults").get().text())
          .contains(left + " Produce request");
      assertThatThrownBy(() -> Clients.write(withoutRetries(), "errors", "refused"))
          .hasCauseInstanceOf(NotEnoughReplicasException.class);
    }
    node.awaitFaultsHit();
    Clients.write(withoutRetries(), "errors", "taken");
    assertThat(Clients.read(cluster, "errors")).containsExactly("taken");
  }

  @Test
  void batchesInFlightDoNotOvertakeARefusedOne() {
    Map<String, Object> config = cluster.clientConfig();
    config.put("batch.size", 1);
    List<String> values = List.of("a", "b", "c", "d", "e");
    node.failNextRequests("Produce", 1, "NOT_ENOUGH_REPLICAS");
    node.delayResponses(Duration.ofMillis(50));
    try (var producer = Clients.producer(config)) {
      for (String value : values) {
        Future<?> unused = producer.send(new ProducerRecord<>("order", value));
      }
    }
    node.heal();
    assertThat(Clients.read(cluster, "order")).isEqualTo(values);
  }

  @Test
  void aResponseIsDroppedAfterTheWrite() {
    node.dropNextResponses("Produce", 1);
    node.dropNextResponses("Fetch", 1);
    assertThatThrownBy(() -> Clients.write(withoutRetries(), "drops", "written"))
        .hasCauseInstanceOf(NetworkException.class);
    assertThat(Clients.read(cluster, "drops")).containsExactly("written");
  }

  @Test
  void aCutClosesConnectionsUntilItIsHealed() throws Exception {
    node.cutClients();
    int port = Integer.parseInt(node.address().split(":", -1)[1]);
    try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
      assertThat(socket.getInputStream().read()).isEqualTo(-1);
    }
    node.heal();
    Clients.write(cluster.clientConfig(), "network", "healed");
  }

  @Test
  void healingReleasesADelayedResponse() throws Exception {
    try (var producer = Clients.producer(withoutRetries())) {
      producer.send(new ProducerRecord<>("network", "connected")).get();
      node.delayResponses(Duration.ofHours(1));
      Future<?> delayed = producer.send(new ProducerRecord<>("network", "delayed"));
      assertThatThrownBy(() -> delayed.get(300, TimeUnit.MILLISECONDS))
          .isInstanceOf(TimeoutException.class);
      node.heal();
      delayed.get();
    }
  }

  @Test
  void compactionIncludesTheActiveSegmentWhateverTheDirtyRatio() throws Exception {
    cluster.createTopic("table", 2, Map.of("cleanup.policy", "compact"));
    cluster.compact("table");
    cluster.createTopic(
        "latest", 1, Map.of("cleanup.policy", "compact", "min.cleanable.dirty.ratio", "1"));
    for (String last : List.of("first", "second")) {
      Clients.write(cluster.clientConfig(), "latest", "old", last);
      cluster.compact("latest");
      assertThat(Clients.read(cluster, "latest")).containsExactly(last);
    }
  }

  @Test
  void aGroupLagsUntilItHasCommitted() throws Exception {
    Clients.write(cluster.clientConfig(), "lag", "record");
    Map<String, Object> config = cluster.clientConfig();
    config.putAll(
        Map.of("group.id", "a group", "group.protocol", "consumer", "enable.auto.commit", false));
    try (var consumer = Clients.consumer(config)) {
      consumer.subscribe(List.of("lag"));
      assertThat(consumer.poll(Duration.ofMinutes(1))).hasSize(1);
      cluster.awaitStableGroup("a group", 1);
      assertThat(node.nodeProcess().send("check-lag", "a group").get().text())
          .endsWith(" is 1: no commit for lag-0.");
      assertThat(node.nodeProcess().send("check-stable", "a group", 2).get().text())
          .endsWith("1 member.");
      assertThat(node.nodeProcess().send("check-isr", 2).get().text())
          .startsWith("Node 1 is not in sync");
      assertThat(cluster.explain("group", "a group")).contains("a group", "problem");
      consumer.commitSync();
      cluster.awaitNoLag("a group");
    }
  }

  @Test
  void aclsApplyToUsers() {
    Map<String, Object> bob = cluster.clientConfig("bob");
    bob.put("enable.idempotence", false);
    assertThatThrownBy(() -> Clients.write(bob, "errors", "denied"))
        .hasCauseInstanceOf(TopicAuthorizationException.class);
  }

  @Test
  void theSchemaRegistryHasTheSameUsers() throws Exception {
    assertThat(statusOfSubject(cluster.clientConfig())).isEqualTo(404);
    assertThat(statusOfSubject(cluster.clientConfig("bob"))).isEqualTo(403);
    assertThat(cluster.springProperties())
        .containsEntry("spring.kafka.properties.schema.registry.url", cluster.schemaRegistryUrl());
  }

  private static int statusOfSubject(Map<String, Object> config) throws Exception {
    byte[] login = String.valueOf(config.get("basic.auth.user.info")).getBytes(UTF_8);
    HttpRequest request =
        HttpRequest.newBuilder(
                URI.create(config.get("schema.registry.url") + "/subjects/lag-value/versions"))
            .header("Authorization", "Basic " + Base64.getEncoder().encodeToString(login))
            .build();
    return HttpClient.newHttpClient()
        .send(request, HttpResponse.BodyHandlers.discarding())
        .statusCode();
  }

  @Test
  void mistakesAreNamed() {
    assertThatThrownBy(() -> node.dropNextResponses("Send", 1))
        .hasMessageStartingWith("Send is not an API");
    assertThatThrownBy(() -> node.failNextRequests("Fetch", 1, "OOPS"))
        .hasMessageStartingWith("OOPS is not");
    assertThatThrownBy(() -> cluster.compact("lag")).hasMessageContaining("cleanup.policy");
    assertThatThrownBy(() -> cluster.createTopic("lag", 1)).hasMessageContaining("exists");
  }
}
