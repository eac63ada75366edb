package io.barnabas.balancer;

import io.barnabas.api.pipeline.InternalClient;
import io.barnabas.balancer.control.BalancerDeclarations;
import io.barnabas.balancer.plan.BrokerLoads;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.MetadataRecord.BrokerImage;
import io.barnabas.metadata.RemoteSegmentsTopic;
import io.barnabas.net.peers.PeerLimits;
import io.barnabas.reports.tags.OperationFields;
import io.barnabas.reports.tiering.TieredPartition;
import io.barnabas.reports.tiering.TieringQuery;
import io.barnabas.world.Signal;
import io.barnabas.world.tasks.TaskBoard;
import io.barnabas.world.tasks.TaskStatus;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.DescribeClusterResponseData;
import org.apache.kafka.common.message.DescribeLogDirsRequestData;
import org.apache.kafka.common.message.DescribeLogDirsResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Fetches the disk usage of the active brokers with DescribeLogDirs. Used only by the balancer's
 * thread.
 */
final class LoadReports implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(LoadReports.class);
  private static final short VERSION = 5;
  private static final short QUERY_VERSION = 2;
  private static final int TIMEOUT_MS = 5_000;
  private static final long WAIT_NANOS = TimeUnit.MILLISECONDS.toNanos(2L * TIMEOUT_MS);

  private final InternalClient.Brokers brokers;
  private final Signal signal;
  private final TaskStatus status;
  private boolean hasWarned;

  LoadReports(InternalClient client, Signal signal, TaskBoard tasks) {
    status = tasks.of(BalancerDeclarations.BALANCER);
    brokers = client.toBrokers("barnabas-balancer-", PeerLimits.forControl());
    this.signal = signal;
  }

  /**
   * Requests the disk usage of all active brokers, and returns that of the brokers that respond in
   * time.
   *
   * @param withSizes whether to request the size of each replica too
   */
  BrokerLoads fetchLoads(ClusterImage image, boolean withSizes) {
    Map<Integer, CompletableFuture<ApiMessage>> asked = new TreeMap<>();
    for (BrokerImage broker : new TreeMap<>(image.brokers()).values()) {
      if (broker.isActive()) {
        DescribeLogDirsRequestData request = new DescribeLogDirsRequestData();
        if (withSizes) {
          request.setTopics(null);
        }
        asked.put(
            broker.id(),
            brokers.send(broker.id(), ApiKeys.DESCRIBE_LOG_DIRS, VERSION, request, TIMEOUT_MS));
      }
    }
    Map<Integer, List<BrokerLoads.Directory>> responses = new HashMap<>();
    asked.forEach((id, future) ->
        signal
            .await(future, WAIT_NANOS)
            .map(DescribeLogDirsResponseData.class::cast)
            .filter(response -> isGranted(id, response))
            .ifPresent(response -> responses.put(id, directories(response))));
    boolean asksTiering = withSizes && image.topicByName(RemoteSegmentsTopic.NAME).isPresent();
    return new BrokerLoads(responses, asksTiering ? copyBytes(responses.keySet()) : Map.of());
  }

  private Map<TopicPartition, Long> copyBytes(Set<Integer> responding) {
    TieringQuery query = new TieringQuery(Optional.empty());
    var request = OperationFields.toDescribeClusterRequest(query);
    List<CompletableFuture<ApiMessage>> asked =
        responding.stream()
            .sorted()
            .map(id ->
                brokers.send(id, ApiKeys.DESCRIBE_CLUSTER, QUERY_VERSION, request, TIMEOUT_MS))
            .toList();
    return asked.stream()
        .flatMap(future -> signal.await(future, WAIT_NANOS).stream())
        .flatMap(
            reply -> OperationFields.response((DescribeClusterResponseData) reply, query).stream())
        .flatMap(report -> report.partitions().stream())
        .collect(
            Collectors.toMap(
                each -> new TopicPartition(each.topic(), each.partition()),
                TieredPartition::copyBytes,
                Math::max));
  }

  private boolean isGranted(int broker, DescribeLogDirsResponseData response) {
    String subject = "broker " + broker;
    if (response.errorCode() != Errors.CLUSTER_AUTHORIZATION_FAILED.code()) {
      status.markNotDue(subject);
      return response.errorCode() == 0;
    }
    status.failed(
        subject, "It denies DescribeLogDirs. Add the principals of all nodes to super.users.");
    if (!hasWarned) {
      hasWarned = true;
      LOG.warn(
          "Broker {} does not let this node describe its log directories, so the balancer can only"
              + " replace lost replicas. Add the principals of all nodes to super.users.",
          broker);
    }
    return false;
  }

  private static List<BrokerLoads.Directory> directories(DescribeLogDirsResponseData response) {
    List<BrokerLoads.Directory> directories = new ArrayList<>();
    for (var result : response.results()) {
      if (result.errorCode() == 0) {
        Map<TopicPartition, Long> sizes = new HashMap<>();
        for (var topic : result.topics()) {
          for (var replica : topic.partitions()) {
            TopicPartition id = new TopicPartition(topic.name(), replica.partitionIndex());
            sizes.put(id, replica.partitionSize());
          }
        }
        directories.add(
            new BrokerLoads.Directory(
                result.totalBytes(), result.usableBytes(), sizes, result.isCordoned()));
      }
    }
    return directories;
  }

  @Override
  public void close() {
    brokers.close();
  }
}
