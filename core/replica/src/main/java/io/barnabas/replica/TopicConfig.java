package io.barnabas.replica;

import io.barnabas.log.settings.LogConfig;
import io.barnabas.metadata.settings.TopicSettings;
import io.barnabas.replica.isr.TopicMode;
import io.barnabas.replica.throttle.ThrottledReplicas;
import java.util.HashMap;
import java.util.Map;

/** The settings of a topic that its replicas need, with the node's defaults applied. */
public record TopicConfig(
    LogConfig log,
    int minInsyncReplicas,
    ThrottledReplicas throttledSenders,
    ThrottledReplicas throttledFetchers,
    TopicMode mode) {
  private static final String MIN_INSYNC = "min.insync.replicas";
  private static final String THROTTLED_SENDERS = "leader.replication.throttled.replicas";
  private static final String THROTTLED_FETCHERS = "follower.replication.throttled.replicas";

  /** Combines an ordinary topic's own settings with the node's defaults. */
  public static TopicConfig of(
      String topic, Map<String, String> defaults, Map<String, String> own) {
    return of(topic, defaults, own, TopicMode.ORDINARY);
  }

  /**
   * Combines a topic's own settings with the node's defaults, for a topic that may be mirrored or
   * tiered.
   */
  public static TopicConfig of(
      String topic, Map<String, String> defaults, Map<String, String> own, TopicMode mode) {
    Map<String, String> all = new HashMap<>(TopicSettings.inheritedBy(topic, defaults));
    all.putAll(own);
    return new TopicConfig(
        LogConfig.of(all, mode.isMirrored()),
        Integer.parseInt(all.getOrDefault(MIN_INSYNC, "1").trim()),
        ThrottledReplicas.parse(all.getOrDefault(THROTTLED_SENDERS, "")),
        ThrottledReplicas.parse(all.getOrDefault(THROTTLED_FETCHERS, "")),
        mode);
  }
}
