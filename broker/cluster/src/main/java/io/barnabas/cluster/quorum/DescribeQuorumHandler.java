package io.barnabas.cluster.quorum;

import io.barnabas.api.Handler;
import io.barnabas.api.TaskReports;
import io.barnabas.control.Controller;
import io.barnabas.metadata.cluster.IntendedVoters;
import io.barnabas.net.Call;
import io.barnabas.quorum.QuorumMember;
import io.barnabas.quorum.QuorumStatus;
import io.barnabas.reports.json.Json;
import io.barnabas.reports.node.TasksReport;
import io.barnabas.reports.tags.TaggedField;
import io.barnabas.settings.ClusterSettings;
import io.barnabas.settings.ClusterSettings.Voter;
import io.barnabas.settings.NodeSettings;
import io.barnabas.world.tasks.TaskBoard;
import java.util.List;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.message.DescribeQuorumRequestData;
import org.apache.kafka.common.message.DescribeQuorumResponseData;
import org.apache.kafka.common.message.DescribeQuorumResponseData.Listener;
import org.apache.kafka.common.message.DescribeQuorumResponseData.ListenerCollection;
import org.apache.kafka.common.message.DescribeQuorumResponseData.Node;
import org.apache.kafka.common.message.DescribeQuorumResponseData.NodeCollection;
import org.apache.kafka.common.message.DescribeQuorumResponseData.PartitionData;
import org.apache.kafka.common.message.DescribeQuorumResponseData.ReplicaState;
import org.apache.kafka.common.message.DescribeQuorumResponseData.TopicData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;

/**
 * Lists the voters and observers of the metadata quorum, with the progress of each. Entries of the
 * quorum stand for Kafka's offsets in the topic {@code __cluster_metadata}.
 *
 * <p>Versions 0 to 2. Version 1 has times; 2 has directory ids and addresses.
 */
final class DescribeQuorumHandler extends Handler<DescribeQuorumRequestData> {
  /** Kafka's usual name for the listener of its quorum. */
  private static final String LISTENER = "CONTROLLER";

  private static final int FIRST_VERSION_WITH_ENDPOINTS = 2;

  private final Controller controller;
  private final NodeSettings settings;
  private final TaskBoard tasks;

  DescribeQuorumHandler(Controller controller, NodeSettings settings, TaskBoard tasks) {
    super(ApiKeys.DESCRIBE_QUORUM, 0, 2);
    this.controller = controller;
    this.settings = settings;
    this.tasks = tasks;
  }

  @Override
  public void handle(DescribeQuorumRequestData request, Call call) {
    if (!asksForMetadataPartition(request)) {
      call.respond(refusal(request));
      return;
    }
    QuorumStatus status = controller.quorumStatus();
    if (!status.leadership().active()) {
      call.respond(new DescribeQuorumResponseData().setErrorCode(Errors.NOT_CONTROLLER.code()));
      return;
    }
    DescribeQuorumResponseData response = toResponse(status, call.version());
    controller.upgradeClock().progress().addTo(response);
    ClusterSettings cluster = settings.cluster();
    List<Integer> named = cluster.voters().stream().map(Voter::nodeId).toList();
    IntendedVoters.of(controller.image(), named, cluster.bootstrapServers().size()).addTo(response);
    if (!status.conflicting().isEmpty()) {
      TaggedField.CONFLICTING_NODES.putInts(response, status.conflicting());
    }
    TasksReport own = TaskReports.of(tasks, /* keepsKafkaFiles= */ false, call.access());
    if (own.tasks().stream().anyMatch(TasksReport.Task::isFailing)
        || !own.dueCertificates().isEmpty()) {
      // A node that is only a controller serves no queries, so its failing tasks and expiring
      // certificates are reported in this response.
      TaggedField.CONTROLLER_TASKS.put(response, Json.bytesOf(own));
    }
    call.respond(response);
  }

  private static boolean asksForMetadataPartition(DescribeQuorumRequestData request) {
    return request.topics().size() == 1
        && request.topics().getFirst().topicName().equals(Topic.CLUSTER_METADATA_TOPIC_NAME)
        && request.topics().getFirst().partitions().size() == 1
        && request.topics().getFirst().partitions().getFirst().partitionIndex() == 0;
  }

  private static DescribeQuorumResponseData refusal(DescribeQuorumRequestData request) {
    Errors error = Errors.UNKNOWN_TOPIC_OR_PARTITION;
    return new DescribeQuorumResponseData()
        .setTopics(
            request.topics().stream()
                .map(topic ->
                    new TopicData()
                        .setTopicName(topic.topicName())
                        .setPartitions(
                            topic.partitions().stream()
                                .map(partition ->
                                    new PartitionData()
                                        .setPartitionIndex(partition.partitionIndex())
                                        .setErrorCode(error.code())
                                        .setErrorMessage(error.message()))
                                .toList()))
                .toList());
  }

  private static DescribeQuorumResponseData toResponse(QuorumStatus status, int version) {
    PartitionData partition =
        new PartitionData()
            .setPartitionIndex(0)
            .setLeaderId(status.leadership().leaderId().orElse(-1))
            .setLeaderEpoch(status.leadership().epoch())
            .setHighWatermark(status.committedIndex() + 1)
            .setCurrentVoters(replicas(status.voters(), version))
            .setObservers(replicas(status.listeners(), version));
    TopicData topic =
        new TopicData()
            .setTopicName(Topic.CLUSTER_METADATA_TOPIC_NAME)
            .setPartitions(List.of(partition));
    return new DescribeQuorumResponseData()
        .setTopics(List.of(topic))
        .setNodes(nodes(status, version));
  }

  private static List<ReplicaState> replicas(List<QuorumStatus.Progress> members, int version) {
    return members.stream()
        .map(progress ->
            new ReplicaState()
                .setReplicaId(progress.member().nodeId())
                .setReplicaDirectoryId(directoryId(progress.member(), version))
                .setLogEndOffset(progress.lastIndex() < 0 ? -1 : progress.lastIndex() + 1)
                .setLastFetchTimestamp(progress.lastContactMs())
                .setLastCaughtUpTimestamp(progress.lastCaughtUpMs()))
        .toList();
  }

  private static Uuid directoryId(QuorumMember member, int version) {
    return version < FIRST_VERSION_WITH_ENDPOINTS
        ? Uuid.ZERO_UUID
        : new Uuid(
            member.directoryId().getMostSignificantBits(),
            member.directoryId().getLeastSignificantBits());
  }

  /**
   * Returns the addresses of the quorum's voters for the response. As in Kafka, observers are left
   * out.
   */
  private static NodeCollection nodes(QuorumStatus status, int version) {
    return nodes(
        status.voters().stream()
            .map(QuorumStatus.Progress::member)
            .map(member -> new Voter(member.nodeId(), member.host(), member.port()))
            .toList(),
        version);
  }

  /** The quorum addresses of the voters; none in versions without that field. */
  static NodeCollection nodes(List<Voter> voters, int version) {
    NodeCollection nodes = new NodeCollection();
    for (Voter voter : version < FIRST_VERSION_WITH_ENDPOINTS ? List.<Voter>of() : voters) {
      ListenerCollection listeners = new ListenerCollection();
      listeners.add(new Listener().setName(LISTENER).setHost(voter.host()).setPort(voter.port()));
      nodes.add(new Node().setNodeId(voter.nodeId()).setListeners(listeners));
    }
    return nodes;
  }
}
