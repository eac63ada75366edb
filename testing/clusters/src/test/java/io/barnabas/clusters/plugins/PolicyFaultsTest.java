package io.barnabas.clusters.plugins;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.api.simulated.Requests;
import io.barnabas.api.simulated.TestClient;
import io.barnabas.clusters.plugins.FakePlugins.FakePolicy;
import io.barnabas.clusters.plugins.FakePlugins.Fault;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData;
import org.apache.kafka.common.message.IncrementalAlterConfigsResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A policy that throws, hangs or is slow lets no unchecked change through. */
@Tag("slow")
class PolicyFaultsTest extends PluginFixture {
  @ParameterizedTest
  @EnumSource(names = {"THROWS", "HANGS"})
  void aFailingPolicyChangesNothingAndStopsNoNode(Fault fault) {
    run(cluster -> {
      Uuid topic = createLedBy(cluster, 1);
      script.inject(FakePolicy.class, fault, cluster.world());
      try (TestClient alice = cluster.client(cluster.other())) {
        assertThat(Requests.tryCreateTopic(alice, "u")).isEqualTo(Errors.UNKNOWN_SERVER_ERROR);
        assertThat(Requests.alterBroker(alice, "", "log.retention.ms", "5000"))
            .isEqualTo(Errors.UNKNOWN_SERVER_ERROR);
        assertThat(Requests.tryCreateTopic(alice, Topic.GROUP_METADATA_TOPIC_NAME))
            .isEqualTo(Errors.NONE);
      }
      assertThat(reported(cluster, cluster.controller()))
          .contains("alter.config.policy.class.name");
      assertNodesAreUnharmed(cluster, topic, 1);

      script.repair();
      sleep(cluster, 1);
      assertThat(cluster.newest().topicByName("u")).isEmpty();
      assertThat(cluster.newest().configsOf(new ConfigResource(ConfigResource.Type.BROKER, "")))
          .doesNotContainKey("log.retention.ms");
    });
  }

  private static IncrementalAlterConfigsRequestData append(String element) {
    var resource =
        new IncrementalAlterConfigsRequestData.AlterConfigsResource()
            .setResourceType(ConfigResource.Type.TOPIC.id())
            .setResourceName("t");
    resource
        .configs()
        .add(
            new IncrementalAlterConfigsRequestData.AlterableConfig()
                .setName("leader.replication.throttled.replicas")
                .setConfigOperation(AlterConfigOp.OpType.APPEND.id())
                .setValue(element));
    var request = new IncrementalAlterConfigsRequestData();
    request.resources().add(resource);
    return request;
  }

  @Test
  void aValueThatChangedWhileThePolicyRanIsCheckedAgain() {
    run(cluster -> {
      createLedBy(cluster, 1);
      script.deniedNames.add("0:1,0:2");
      script.inject(FakePolicy.class, Fault.IS_SLOW, cluster.world());
      ApiKeys api = ApiKeys.INCREMENTAL_ALTER_CONFIGS;
      try (TestClient first = cluster.client(cluster.controller());
          TestClient second = cluster.client(cluster.controller())) {
        first.send(api, 1, append("0:1"));
        sleep(cluster, 1);
        var late =
            second
                .call(api, 1, append("0:2"), IncrementalAlterConfigsResponseData.class)
                .responses()
                .getFirst();
        assertThat(Errors.forCode(late.errorCode())).isEqualTo(Errors.POLICY_VIOLATION);
        assertThat(late.errorMessage()).isEqualTo("Not this value.");
      }
      assertThat(cluster.newest().configsOf(new ConfigResource(ConfigResource.Type.TOPIC, "t")))
          .containsValue("0:1");
    });
  }
}
