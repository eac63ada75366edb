package io.barnabas.admin.explain.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.admin.explain.Finding;
import io.barnabas.admin.queues.QueueView;
import io.barnabas.reports.json.Json;
import io.barnabas.reports.queues.QueuePartition;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;

class QueueHeapFindingsTest {
  private static QueueView.Partition partition(int number, String more) {
    String report =
        """
        {"group":"g","topic":"jobs","partition":%s,"startOffset":0,"waiting":500,"inFlight":0,
         "backingOff":0,"pendingDeadLetters":0,"redelivered":0,"deadLetters":0,"discarded":0,
         "members":0,"maxInFlight":2000,"oldestDeliveryCount":0%s}\
        """
            .formatted(number, more);
    byte[] json = report.getBytes(StandardCharsets.UTF_8);
    return new QueueView.Partition(
        new TopicPartition("jobs", number),
        OptionalLong.of(500),
        OptionalLong.empty(),
        OptionalLong.empty(),
        Optional.of(Json.read(json, QueuePartition.class)));
  }

  @Test
  void eachLimitIsNamedAlsoWithoutMembersAndAnOlderReportHasNone() {
    List<QueueView.Partition> partitions =
        List.of(
            partition(0, ""),
            partition(1, ",\"heapLimit\":{\"records\":8,\"ofCoordinator\":false}"),
            partition(2, ",\"heapLimit\":{\"records\":1,\"ofCoordinator\":true}"));
    List<Finding> found =
        QueueHeapFindings.of(
            QueueView.of(partitions, Optional.empty(), true, OptionalLong.empty()));
    assertThat(found)
        .extracting(Finding::what)
        .containsExactly(
            "The heap of the partition's leader holds back records of jobs-1.",
            "The heap of the share coordinator holds back records of jobs-2.");
    assertThat(found.getFirst().why().orElseThrow()).contains("only 8 unfinished records");
  }
}
