package io.barnabas.api;

import io.barnabas.metadata.ClusterImage;
import java.util.Map;
import java.util.function.Predicate;
import java.util.function.ToIntFunction;

/**
 * How a feature's topic is created.
 *
 * @param replicationFactor may depend on the brokers that the cluster has then
 * @param isInTheWay whether an earlier release has created the topic like a client's, so that it
 *     must be deleted first
 */
public record InternalTopic(
    String name,
    int partitions,
    ToIntFunction<ClusterImage> replicationFactor,
    Map<String, String> configs,
    Predicate<ClusterImage> isInTheWay) {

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
