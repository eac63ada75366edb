package io.barnabas.server.settings;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.MetadataRecord;
import io.barnabas.server.NodeCatalog;
import io.barnabas.settings.LiveSettings;
import io.barnabas.settings.SettingsException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.config.ConfigResource;
import org.junit.jupiter.api.Test;

class LiveSettingsTest {
  private static final ConfigResource ALL_NODES =
      new ConfigResource(ConfigResource.Type.BROKER, "");

  private static ClusterImage changed(String name, String value) {
    return ClusterImage.empty("c")
        .apply(List.of(new MetadataRecord.ConfigChanged(ALL_NODES, name, Optional.of(value))));
  }

  @Test
  void whatTopicsInheritCanBeChanged() throws SettingsException {
    LiveSettings settings =
        new LiveSettings(NodeCatalog.SETTINGS.parse(Map.of("log.retention.ms", "9")));
    assertThat(settings.topicDefaults(changed("log.retention.ms", "10")))
        .containsEntry("retention.ms", "10");
  }

  @Test
  void topicsInheritACompressionLevel() throws SettingsException {
    LiveSettings settings =
        new LiveSettings(NodeCatalog.SETTINGS.parse(Map.of("compression.zstd.level", "6")));
    assertThat(settings.topicDefaults(changed("compression.gzip.level", "0")))
        .containsEntry("compression.zstd.level", "6")
        .containsEntry("compression.gzip.level", "0");
  }

  /** Released versions stored it, and a node must open what they wrote. */
  @Test
  void aStoredValueThatIsNoNumberIsNoHarm() throws SettingsException {
    LiveSettings settings = new LiveSettings(NodeCatalog.SETTINGS.parse(Map.of()));
    assertThat(settings.topicDefaults(changed("log.cleaner.min.cleanable.ratio", "NaN")))
        .containsEntry("min.cleanable.dirty.ratio", "0.5");
  }

  /** A directory of other nodes, or one that is no longer in log.dirs, stops nobody. */
  @Test
  void aCordonedDirectoryThatIsNotHereIsNoHarm() throws SettingsException {
    LiveSettings settings =
        new LiveSettings(NodeCatalog.SETTINGS.parse(Map.of("log.dirs", "/a,/b")));
    ClusterImage image = changed("cordoned.log.dirs", "/elsewhere,/b");
    assertThat(settings.topicDefaults(image)).containsEntry("cleanup.policy", "delete");
    assertThat(settings.isCordoned(Path.of("/a"), image)).isFalse();
    assertThat(settings.isCordoned(Path.of("/b"), image)).isTrue();
  }
}
