package io.barnabas.api;

import io.barnabas.metadata.ClusterImage;
import java.util.Map;
import java.util.function.Predicate;
import java.util.function.ToIntFunction;

/**
 * Describes how a feature's internal topic is created.
 *
 * @param replicationFactor computes the factor from the cluster metadata at the time of creation
 * @param mustBeRecreated tells whether an earlier release created the topic with the defaults for
 *     client topics, so that it must be deleted and created again
 */
public record InternalTopic(
    String name,
    int partitions,
    ToIntFunction<ClusterImage> replicationFactor,
    Map<String, String> configs,
    Predicate<ClusterImage> mustBeRecreated) {

  public InternalTopic {
    configs = Map.copyOf(configs);
  }

  public InternalTopic(
      String name,
      int partitions,
      ToIntFunction<ClusterImage> replicationFactor,
      Map<String, String> configs) {
    this(name, partitions, replicationFactor, configs, _ -> false);
  }
}
