package io.barnabas.clusters.schemas;

import static io.barnabas.clusters.schemas.RegistrySecurityTest.SECURED;
import static io.barnabas.clusters.schemas.RegistrySecurityTest.allowBob;
import static io.barnabas.clusters.schemas.RegistrySecurityTest.as;
import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.api.simulated.TestClient;
import io.barnabas.clusters.fixtures.SimulatedCluster;
import io.barnabas.log.settings.LogDeclarations;
import io.barnabas.reports.OperationRequest;
import io.barnabas.reports.node.TasksQuery;
import io.barnabas.reports.schemas.SchemaRequest;
import io.barnabas.reports.tags.OperationFields;
import io.barnabas.schemas.state.SchemaDeclarations;
import io.barnabas.world.heap.HeapAccount;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.message.DescribeClusterResponseData;
import org.apache.kafka.common.message.SaslAuthenticateRequestData;
import org.apache.kafka.common.message.SaslAuthenticateResponseData;
import org.apache.kafka.common.message.SaslHandshakeRequestData;
import org.apache.kafka.common.message.SaslHandshakeResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** One user of the registry leaves heap and places for queries to the others. */
@Tag("slow")
class RegistryFairnessTest {
  private static String large(int number) {
    return "{'type':'fixed','name':'F','size':%s,'doc':'%s'}".formatted(number, "x".repeat(30_000));
  }

  @Test
  void aUserThatFillsTheRegistryLeavesSpaceForOthers() {
    SimulatedCluster.run(
        1,
        3,
        true,
        SECURED,
        cluster -> {
          allowBob(cluster, AclOperation.WRITE);
          Rest ann = as(new Rest(cluster, 1), "ann:a");
          ann.register("first", "'int'");
          int leader = ann.leader();
          HeapAccount heap = cluster.world().machine(SimulatedCluster.machine(leader)).heap();
          // The share's limit cannot fall below its guarantee, a thousandth of the heap.
          long smallLimitBytes = Math.max(2 << 20, Runtime.getRuntime().maxMemory() / 900);
          while (heap.of(SchemaDeclarations.STORED_SCHEMAS).limitBytes() > smallLimitBytes) {
            heap.of(LogDeclarations.COMPACTION_MAPS).add(64 << 10);
          }

          // Each context is another subject, and the node forwards the changes.
          Rest bob = as(new Rest(cluster, leader % 3 + 1), "bob:b");
          String line = "POST /subjects/:.c%s:orders/versions";
          int stored = 0;
          while (bob.send(line.formatted(stored), Rest.schema(large(stored + 1))).status() == 200) {
            stored++;
          }
          assertThat(stored).isGreaterThan(20);
          assertThat(bob.refused(42205, line.formatted(stored), Rest.schema(large(stored + 1))))
              .contains("share of the heap");
          ann.register("second", large(1_000));
        });
  }

  @Test
  void aUserWithManySlowQueriesLeavesPlacesForOthers() {
    SimulatedCluster.run(
        2,
        3,
        true,
        SECURED,
        cluster -> {
          allowBob(cluster, AclOperation.WRITE);
          Rest ann = as(new Rest(cluster, 1), "ann:a");
          ann.register("first", "'int'");
          int node = ann.leader() % 3 + 1;
          List<TestClient> crowd = new ArrayList<>();
          for (int i = 0; i < 70; i++) {
            crowd.add(signedInAsBob(cluster.client(node)));
          }

          // Only the leader can confirm that a subject is missing.
          cluster.silence(ann.leader());
          var slow = new SchemaRequest("GET", "/subjects/orders/versions", "");
          for (TestClient each : crowd) {
            each.send(ApiKeys.DESCRIBE_CLUSTER, 2, OperationFields.toDescribeClusterRequest(slow));
          }
          cluster.world().threads().sleep(TimeUnit.MILLISECONDS.toNanos(50));
          try (TestClient admin = cluster.peer(node);
              TestClient bob = signedInAsBob(cluster.client(node))) {
            assertThat(ask(bob, slow)).isEqualTo(Errors.THROTTLING_QUOTA_EXCEEDED);
            assertThat(ask(admin, new TasksQuery())).isEqualTo(Errors.NONE);
          }
          crowd.forEach(TestClient::close);
        });
  }

  private static Errors ask(TestClient client, OperationRequest<?> query) throws IOException {
    var request = OperationFields.toDescribeClusterRequest(query);
    return Errors.forCode(
        client
            .call(ApiKeys.DESCRIBE_CLUSTER, 2, request, DescribeClusterResponseData.class)
            .errorCode());
  }

  private static TestClient signedInAsBob(TestClient client) throws IOException {
    var begin = new SaslHandshakeRequestData().setMechanism("PLAIN");
    var _ = client.call(ApiKeys.SASL_HANDSHAKE, 1, begin, SaslHandshakeResponseData.class);
    var login =
        new SaslAuthenticateRequestData().setAuthBytes("\0bob\0b".getBytes(StandardCharsets.UTF_8));
    assertThat(
            client
                .call(ApiKeys.SASL_AUTHENTICATE, 2, login, SaslAuthenticateResponseData.class)
                .errorCode())
        .isZero();
    return client;
  }
}
