package io.barnabas.takeover;

import io.barnabas.metadata.ClusterImage;
import io.barnabas.takeover.directory.NodeSurvey.Replica;
import io.barnabas.takeover.partition.ScannedLog.Part;
import io.barnabas.takeover.plan.Plan;
import java.util.List;
import java.util.Optional;
import java.util.function.ToLongFunction;

/**
 * The result of a takeover step (check, plan or apply). If there are obstacles, the step has
 * changed nothing.
 *
 * @param cluster empty if Kafka's metadata could not be read
 * @param node empty if the node's directories were not read
 */
public record Outcome(
    List<String> obstacles, List<String> notes, Optional<Cluster> cluster, Optional<Work> node) {
  /**
   * A summary of the metadata that a takeover plan carries over from Kafka.
   *
   * @param plan the plan's name
   * @param position the last change of Kafka's metadata, in words
   */
  public record Cluster(
      String clusterId,
      String plan,
      String position,
      List<Integer> brokers,
      int topics,
      int partitions,
      int acls,
      int scramCredentials,
      int quotas,
      int tokens) {
    static Cluster of(Plan plan) {
      ClusterImage image = plan.image();
      return new Cluster(
          image.clusterId(),
          plan.name(),
          plan.position().toString(),
          image.brokers().keySet().stream().sorted().toList(),
          image.topics().size(),
          image.topics().values().stream().mapToInt(topic -> topic.partitions().size()).sum(),
          image.security().acls().size(),
          image.security().scramCredentials().size(),
          image.security().quotas().size(),
          image.security().delegationTokens().size());
    }
  }

  /**
   * An estimate of the work and the downtime that the takeover of one node needs.
   *
   * @param rewrittenBytes the size after conversion of the segments with the message formats v0 and
   *     v1
   * @param pauseMs a rough forecast for an SSD, from the end of Kafka's process until the node
   *     serves
   */
  public record Work(
      int nodeId, int replicas, long linkedBytes, long rewrittenBytes, long pauseMs) {
    // START_MS and REPLICA_MS are fitted to measurements of the chaos scenario takeover-pause.
    private static final long START_MS = 1_500;
    private static final long REPLICA_MS = 4;
    private static final long READ_BYTES_PER_MS = 200_000;
    private static final long REWRITTEN_BYTES_PER_MS = 20_000;

    static Work of(int nodeId, List<Replica> replicas) {
      long linked = sum(replicas, part -> part.convertedBytes() > 0 ? 0 : part.bytes());
      long rewritten = sum(replicas, Part::convertedBytes);
      long pauseMs =
          START_MS
              + REPLICA_MS * replicas.size()
              + sum(replicas, Part::readBytes) / READ_BYTES_PER_MS
              + rewritten / REWRITTEN_BYTES_PER_MS;
      return new Work(nodeId, replicas.size(), linked, rewritten, pauseMs);
    }

    private static long sum(List<Replica> replicas, ToLongFunction<Part> bytes) {
      return replicas.stream().flatMap(replica -> replica.log().segments()).mapToLong(bytes).sum();
    }
  }
}
