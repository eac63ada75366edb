package io.barnabas.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.MetadataRecord;
import io.barnabas.settings.LiveSettings;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.config.ConfigResource;
import org.junit.jupiter.api.Test;

/** The operator is warned when a node begins to acknowledge records before they are on its disk. */
class DeferredFsyncWarningTest {
  private static ClusterImage with(ClusterImage image, String value) {
    return image.apply(
        List.of(
            new MetadataRecord.ConfigChanged(
                new ConfigResource(ConfigResource.Type.BROKER, ""),
                "log.flush.interval.messages",
                Optional.of(value))));
  }

  @Test
  void atTheStartAndAtEachChange() throws Exception {
    LiveSettings live =
        new LiveSettings(
            NodeCatalog.SETTINGS.parse(
                Map.of("log.dirs", "/data", "node.id", "1", "log.flush.interval.messages", "100")));
    DeferredFsyncWarning warning = new DeferredFsyncWarning(live::topicDefaults);
    ClusterImage image = ClusterImage.empty("c");
    assertThat(warning.accept(image)).isTrue();
    assertThat(warning.accept(image)).isFalse();
    assertThat(warning.accept(with(image, "1"))).isFalse();
    assertThat(warning.accept(with(image, "7"))).isTrue();
    assertThat(warning.accept(with(image, "8"))).isTrue();
  }
}
