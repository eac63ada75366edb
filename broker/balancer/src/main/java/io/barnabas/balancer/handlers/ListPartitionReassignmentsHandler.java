package io.barnabas.balancer.handlers;

import io.barnabas.api.Handler;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.PartitionImage;
import io.barnabas.metadata.TopicImage;
import io.barnabas.net.Call;
import java.util.Collection;
import java.util.Comparator;
import java.util.TreeSet;
import java.util.function.Supplier;
import org.apache.kafka.common.message.ListPartitionReassignmentsRequestData;
import org.apache.kafka.common.message.ListPartitionReassignmentsResponseData;
import org.apache.kafka.common.protocol.ApiKeys;

/**
 * Handles ListPartitionReassignments (version 0), which lists the ongoing reassignments of all
 * topics or of the named partitions. The response omits partitions that are not moving or do not
 * exist.
 */
public final class ListPartitionReassignmentsHandler
    extends Handler<ListPartitionReassignmentsRequestData> {
  private final Supplier<ClusterImage> images;

  public ListPartitionReassignmentsHandler(Supplier<ClusterImage> images) {
    super(ApiKeys.LIST_PARTITION_REASSIGNMENTS, 0, 0);
    this.images = images;
  }

  @Override
  public void handle(ListPartitionReassignmentsRequestData request, Call call) {
    ClusterImage image = images.get();
    ListPartitionReassignmentsResponseData response = new ListPartitionReassignmentsResponseData();
    if (request.topics() == null) {
      image.topics().values().stream()
          .sorted(Comparator.comparing(TopicImage::name))
          .forEach(topic -> add(response, topic, topic.partitions().keySet()));
    } else {
      request
          .topics()
          .forEach(named ->
              image
                  .topicByName(named.name())
                  .ifPresent(topic -> add(response, topic, named.partitionIndexes())));
    }
    call.respond(response);
  }

  private static void add(
      ListPartitionReassignmentsResponseData response,
      TopicImage topic,
      Collection<Integer> partitions) {
    var ongoing =
        new ListPartitionReassignmentsResponseData.OngoingTopicReassignment().setName(topic.name());
    for (int index : new TreeSet<>(partitions)) {
      PartitionImage partition = topic.partitions().get(index);
      if (partition != null && partition.isReassigning()) {
        ongoing
            .partitions()
            .add(
                new ListPartitionReassignmentsResponseData.OngoingPartitionReassignment()
                    .setPartitionIndex(index)
                    .setReplicas(partition.replicas())
                    .setAddingReplicas(partition.addingReplicas())
                    .setRemovingReplicas(partition.removingReplicas()));
      }
    }
    if (!ongoing.partitions().isEmpty()) {
      response.topics().add(ongoing);
    }
  }
}
