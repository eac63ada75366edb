package io.barnabas.server;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.barnabas.api.Feature;
import io.barnabas.api.simulated.ControlNode;
import io.barnabas.cluster.topics.TopicsFeature;
import org.junit.jupiter.api.Test;

class FeatureListTest {
  @Test
  void twoFeaturesCannotServeOneApi() {
    ControlNode.run(
        NodeCatalog.SETTINGS,
        node -> {
          Feature topics =
              new TopicsFeature(
                  node.world().randomness(),
                  node.settings(),
                  node::image,
                  node.writer(),
                  node.quotas());
          assertThatThrownBy(() -> node.install(topics, topics))
              .hasMessage("Two features serve CREATE_TOPICS");
        });
  }
}
