package io.barnabas.records;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.api.simulated.DataNode;
import io.barnabas.api.simulated.FakeCall;
import io.barnabas.api.simulated.Wire;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.net.Access;
import io.barnabas.world.simulated.RunEnd;
import io.barnabas.world.simulated.SimulatedWorld;
import io.barnabas.world.simulated.SimulationOptions;
import java.util.Map;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;

/**
 * While a topic is created or deleted, a node may have its replica while the image lacks the
 * topic's id. ACLs match names, and must not be skipped then.
 */
class AclsByIdTest {
  private static final Access NO_RIGHTS = (_, _, _) -> false;

  private interface Body {
    void run(DataNode node, Uuid topic);
  }

  private static void withNamelessTopic(Body body) {
    SimulatedWorld world = new SimulatedWorld(1, SimulationOptions.defaults());
    DataNode.Body test =
        node -> {
          ClusterImage before = node.image();
          Uuid topic = node.topic("t", 1, Map.of());
          node.append(topic, 0, "secret");
          node.showHandlers(before);
          body.run(node, topic);
        };
    assertThat(world.run(() -> RecordsNode.with(world, 1, test))).isEqualTo(RunEnd.FINISHED);
  }

  @Test
  void nothingIsWrittenWithoutAnAcl() {
    withNamelessTopic((node, topic) -> {
      FakeCall call = new FakeCall(DataNode.PRODUCE, "test", NO_RIGHTS);
      node.handler(ApiKeys.PRODUCE).handle(Wire.produce(topic, 0, Wire.batch("forged")), call);
      assertThat(Errors.forCode(Wire.only(call.await(ProduceResponseData.class)).errorCode()))
          .isEqualTo(Errors.TOPIC_AUTHORIZATION_FAILED);
      assertThat(node.replicas.require(topic, 0).view().logEndOffset()).isEqualTo(1);
    });
  }

  @Test
  void nothingIsReadWithoutAnAcl() {
    withNamelessTopic((node, topic) -> {
      FakeCall call = new FakeCall(DataNode.FETCH, "test", NO_RIGHTS);
      node.handler(ApiKeys.FETCH).handle(Wire.fetch(topic, Wire.at(0, 0)), call);
      FetchResponseData.PartitionData response = Wire.only(call.await(FetchResponseData.class));
      assertThat(Errors.forCode(response.errorCode())).isEqualTo(Errors.UNKNOWN_TOPIC_ID);
      assertThat(response.records().sizeInBytes()).isZero();
    });
  }
}
