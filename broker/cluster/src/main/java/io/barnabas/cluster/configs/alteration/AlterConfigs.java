package io.barnabas.cluster.configs.alteration;

import io.barnabas.cluster.configs.alteration.IncrementalAlterConfigs.Change;
import io.barnabas.cluster.configs.alteration.IncrementalAlterConfigs.ResourceResult;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.Command;
import io.barnabas.metadata.Decision;
import io.barnabas.metadata.settings.BrokerSettings;
import io.barnabas.metadata.settings.GroupBounds;
import java.util.List;
import java.util.Map;

/**
 * Replaces all settings of resources: a setting that the request does not name gets its default
 * again. Each resource is decided separately. The changes of one resource are made all or none.
 *
 * @param changes every operation of them sets a value
 * @param validateOnly whether to only validate
 * @param topicDefaults values of topics' settings where a topic has none
 * @param brokerSettings the settings that can be changed while brokers run
 */
public record AlterConfigs(
    List<Change> changes,
    boolean validateOnly,
    Map<String, String> topicDefaults,
    BrokerSettings brokerSettings,
    GroupBounds groupBounds)
    implements Command<List<ResourceResult>> {
  public AlterConfigs {
    changes = List.copyOf(changes);
    topicDefaults = Map.copyOf(topicDefaults);
  }

  /** One result for each resource, in the order in which the request first names it. */
  @Override
  public Decision<List<ResourceResult>> decide(ClusterImage image, long nowMs) {
    ConfigTargets targets = new ConfigTargets(image, topicDefaults, brokerSettings, groupBounds);
    return new ConfigAlteration(changes, validateOnly, /* replacesAll= */ true, targets).decide();
  }
}
