package io.barnabas.balancer.handlers;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.api.simulated.ControlNode;
import io.barnabas.balancer.BalancerFeature;
import io.barnabas.metadata.Command;
import io.barnabas.metadata.Decision;
import io.barnabas.metadata.MetadataRecord;
import io.barnabas.metadata.PartitionImage;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.AlterPartitionReassignmentsRequestData;
import org.apache.kafka.common.message.AlterPartitionReassignmentsRequestData.ReassignablePartition;
import org.apache.kafka.common.message.AlterPartitionReassignmentsRequestData.ReassignableTopic;
import org.apache.kafka.common.message.AlterPartitionReassignmentsResponseData;
import org.apache.kafka.common.message.ListPartitionReassignmentsRequestData;
import org.apache.kafka.common.message.ListPartitionReassignmentsResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Brokers 1 to 4, topics a and b, whose partitions 0 and 1 are on 1 and 2. */
class ReassignmentHandlersTest {
  private static final int WAIT_MS = 1_000;

  private static void run(ControlNode.Body body) {
    ControlNode.run(node -> {
      node.install(
          new BalancerFeature(
              node.world(),
              node.settings(),
              node.controller(),
              node.client(),
              _ -> Optional.empty()));
      body.run(node);
    });
  }

  private static Command<Integer> topics() {
    List<MetadataRecord> records = new ArrayList<>();
    for (int id = 2; id <= 4; id++) {
      records.add(
          new MetadataRecord.BrokerRegistered(
              new MetadataRecord.BrokerImage(
                  id, id, new Uuid(9, id), Optional.empty(), List.of())));
    }
    for (String name : List.of("a", "b")) {
      Uuid id = new Uuid(5, name.hashCode());
      records.add(new MetadataRecord.TopicCreated(name, id));
      PartitionImage state = new PartitionImage(List.of(1, 2), List.of(1, 2), 2, 0, 0);
      records.add(new MetadataRecord.PartitionAdded(id, 0, state));
      records.add(new MetadataRecord.PartitionAdded(id, 1, state));
    }
    return (image, nowMs) -> new Decision<>(records, records.size());
  }

  private static ReassignablePartition partition(int index, Integer @Nullable ... replicas) {
    return new ReassignablePartition()
        .setPartitionIndex(index)
        .setReplicas(replicas == null ? null : Arrays.asList(replicas));
  }

  private static ReassignableTopic topic(String name, ReassignablePartition... partitions) {
    return new ReassignableTopic().setName(name).setPartitions(List.of(partitions));
  }

  private static List<String> alter(
      ControlNode node, boolean allowFactorChange, ReassignableTopic... topics) {
    AlterPartitionReassignmentsResponseData response =
        ControlNode.ask(
            node.handler(ApiKeys.ALTER_PARTITION_REASSIGNMENTS),
            1,
            new AlterPartitionReassignmentsRequestData()
                .setTimeoutMs(WAIT_MS)
                .setAllowReplicationFactorChange(allowFactorChange)
                .setTopics(List.of(topics)),
            AlterPartitionReassignmentsResponseData.class);
    assertThat(Errors.forCode(response.errorCode())).isEqualTo(Errors.NONE);
    List<String> results = new ArrayList<>();
    response
        .responses()
        .forEach(topic ->
            topic
                .partitions()
                .forEach(p ->
                    results.add(
                        "%s-%s %s"
                            .formatted(
                                topic.name(), p.partitionIndex(), Errors.forCode(p.errorCode())))));
    return results;
  }

  private static List<String> list(ControlNode node, @Nullable String topic) {
    ListPartitionReassignmentsRequestData request =
        new ListPartitionReassignmentsRequestData().setTopics(null);
    if (topic != null) {
      request.setTopics(
          List.of(
              new ListPartitionReassignmentsRequestData.ListPartitionReassignmentsTopics()
                  .setName(topic)
                  .setPartitionIndexes(List.of(7, 1, 0))));
    }
    List<String> ongoing = new ArrayList<>();
    ControlNode.ask(
            node.handler(ApiKeys.LIST_PARTITION_REASSIGNMENTS),
            0,
            request,
            ListPartitionReassignmentsResponseData.class)
        .topics()
        .forEach(found ->
            found
                .partitions()
                .forEach(p ->
                    ongoing.add(
                        "%s-%s %s +%s -%s"
                            .formatted(
                                found.name(),
                                p.partitionIndex(),
                                p.replicas(),
                                p.addingReplicas(),
                                p.removingReplicas()))));
    return ongoing;
  }

  /** As Apache Kafka does: its admin client takes an error without the partitions for a bug. */
  @Test
  void whatTakesTooLongIsRefusedByPartition() {
    run(node -> {
      node.controller().submit(topics()).join();
      AlterPartitionReassignmentsResponseData response =
          ControlNode.ask(
              node.handler(ApiKeys.ALTER_PARTITION_REASSIGNMENTS),
              1,
              new AlterPartitionReassignmentsRequestData()
                  .setTimeoutMs(0)
                  .setTopics(List.of(topic("b", partition(1, 3, 2), partition(0, 4)))),
              AlterPartitionReassignmentsResponseData.class);
      assertThat(Errors.forCode(response.errorCode())).isEqualTo(Errors.REQUEST_TIMED_OUT);
      assertThat(response.responses())
          .singleElement()
          .satisfies(topic ->
              assertThat(topic.partitions())
                  .extracting(each -> Errors.forCode(each.errorCode()))
                  .containsExactly(Errors.REQUEST_TIMED_OUT, Errors.REQUEST_TIMED_OUT));
    });
  }

  @Test
  void eachPartitionGetsAResultAndMovesAreListedUntilCancelled() {
    run(node -> {
      node.controller().submit(topics()).join();
      assertThat(
              alter(
                  node,
                  true,
                  topic("b", partition(1, 3, 2), partition(9, 1), partition(0, 4)),
                  topic("a", partition(1, 2, 9), partition(0, 2, 3, 4))))
          .containsExactly(
              "b-1 NONE",
              "b-9 UNKNOWN_TOPIC_OR_PARTITION",
              "b-0 NONE",
              "a-1 INVALID_REPLICA_ASSIGNMENT",
              "a-0 NONE");
      assertThat(list(node, null))
          .containsExactly(
              "a-0 [2, 3, 4, 1] +[3, 4] -[1]",
              "b-0 [4, 1, 2] +[4] -[1, 2]",
              "b-1 [3, 2, 1] +[3] -[1]");
      assertThat(list(node, "b"))
          .containsExactly("b-0 [4, 1, 2] +[4] -[1, 2]", "b-1 [3, 2, 1] +[3] -[1]");
      assertThat(list(node, "none")).isEmpty();
      Integer[] cancelled = null;
      assertThat(
              alter(
                  node,
                  false,
                  topic("b", partition(1, cancelled)),
                  topic("a", partition(1, cancelled), partition(1, 1, 2, 3))))
          .containsExactly(
              "b-1 NONE", "a-1 NO_REASSIGNMENT_IN_PROGRESS", "a-1 INVALID_REPLICATION_FACTOR");
      assertThat(list(node, "b")).containsExactly("b-0 [4, 1, 2] +[4] -[1, 2]");
    });
  }
}
