package io.barnabas.cluster.configs.alteration;

import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.Command;
import io.barnabas.metadata.Decision;
import io.barnabas.metadata.settings.BrokerSettings;
import io.barnabas.metadata.settings.GroupBounds;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.clients.admin.AlterConfigOp.OpType;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.protocol.Errors;

/**
 * Changes settings of topics, brokers, groups and subscriptions to clients' metrics. Each resource
 * is decided separately. The changes of one resource are made all or none.
 *
 * @param validateOnly whether to only validate
 * @param topicDefaults values of topics' settings where a topic has none, for appending to them
 * @param brokerSettings the settings that can be changed while brokers run
 */
public record IncrementalAlterConfigs(
    List<Change> changes,
    boolean validateOnly,
    Map<String, String> topicDefaults,
    BrokerSettings brokerSettings,
    GroupBounds groupBounds)
    implements Command<List<IncrementalAlterConfigs.ResourceResult>> {
  public IncrementalAlterConfigs {
    changes = List.copyOf(changes);
    topicDefaults = Map.copyOf(topicDefaults);
  }

  /** One result for each resource, in the order in which the request first names it. */
  @Override
  public Decision<List<ResourceResult>> decide(ClusterImage image, long nowMs) {
    ConfigTargets targets = new ConfigTargets(image, topicDefaults, brokerSettings, groupBounds);
    return new ConfigAlteration(changes, validateOnly, /* replacesAll= */ false, targets).decide();
  }

  /** The changes of one resource; a broker's name is its id, or "" for all brokers. */
  public record Change(ConfigResource resource, List<Op> ops) {
    public Change {
      ops = List.copyOf(ops);
    }
  }

  /**
   * The change of one setting.
   *
   * @param type the protocol's operation code ({@link OpType#id()}). An unknown code is refused.
   * @param value empty if the request has null
   */
  public record Op(String name, byte type, Optional<String> value) {
    public Op(String name, OpType type, Optional<String> value) {
      this(name, type.id(), value);
    }
  }

  /**
   * The result for one resource.
   *
   * @param message why it was refused
   */
  public record ResourceResult(ConfigResource resource, Errors error, Optional<String> message) {}
}
