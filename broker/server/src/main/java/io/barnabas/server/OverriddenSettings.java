package io.barnabas.server;

import io.barnabas.metadata.ClusterImage;
import io.barnabas.settings.ListenerAddress;
import io.barnabas.settings.LiveSettings;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Warns the operator of settings of this node that the cluster's values override. Without the
 * warning, an edit of the node's file would silently have no effect.
 */
final class OverriddenSettings {
  private static final Logger LOG = LoggerFactory.getLogger(OverriddenSettings.class);

  private OverriddenSettings() {}

  /**
   * Logs a warning for each setting in the node's file that a dynamic setting overrides. Called at
   * startup.
   */
  static void log(LiveSettings settings, ClusterImage image) {
    warnings(settings, image).forEach(LOG::warn);
  }

  static List<String> warnings(LiveSettings settings, ClusterImage image) {
    String bootstrap = bootstrapOption(settings.atStart().advertisedListeners());
    return settings.overridden(image).stream()
        .map(one ->
            ("%s is %s, as the cluster says, although this node was started with %s. To change"
                    + " it: barnabas cluster config set%s%s %s=%s")
                .formatted(
                    one.name(),
                    one.value(),
                    one.atStart(),
                    bootstrap,
                    one.isOfAllNodes() ? "" : " --node " + settings.atStart().nodeId(),
                    one.name(),
                    one.atStart()))
        .toList();
  }

  /**
   * Returns the --bootstrap option for the suggested command. With several listeners it is left
   * out, because the node cannot know which one accepts the operator's credentials.
   */
  private static String bootstrapOption(List<ListenerAddress> listeners) {
    return listeners.size() == 1
        ? " --bootstrap %s:%s".formatted(listeners.getFirst().host(), listeners.getFirst().port())
        : "";
  }
}
