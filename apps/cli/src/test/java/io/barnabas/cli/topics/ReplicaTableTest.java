package io.barnabas.cli.topics;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.admin.topics.ReplicaProbe.Progress;
import io.barnabas.admin.topics.ReplicaView;
import io.barnabas.admin.topics.TopicView;
import io.barnabas.reports.json.Json;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartitionInfo;
import org.junit.jupiter.api.Test;

class ReplicaTableTest {
  private static final Node ONE = new Node(1, "one", 9092);
  private static final Node TWO = new Node(2, "two", 9092);
  private static final Node THREE = new Node(3, "", -1);

  @Test
  void rolesStatesAndLags() {
    TopicPartitionInfo partition =
        new TopicPartitionInfo(
            7, TWO, List.of(ONE, TWO, THREE), List.of(TWO), List.of(THREE), List.of());
    List<ReplicaView> replicas =
        ReplicaView.of(partition, Map.of(1, progress(4, 10), 2, progress(5, 1012)));
    OptionalLong none = OptionalLong.empty();
    var view =
        new TopicView.Partition(
            7, 2, List.of(1, 2, 3), List.of(2), none, none, Optional.of(replicas));
    assertThat(TopicsCommand.Describe.replicaTable(List.of(view)).toString())
        .isEqualTo(
            """
            PARTITION  NODE  ROLE      STATE     LEADER EPOCH  START    END  HIGH WATERMARK    LAG
                    7     1  follower  behind               4      3     10               9  1,002
                    7     2  leader    in sync              5      3  1,012           1,011      0
                    7     3  follower  eligible             -      -      -               -      -\
            """);
    assertThat(Json.of(replicas))
        .isEqualTo(
            """
            [{"node":1,"leader":false,"state":"behind","leaderEpoch":4,"startOffset":3,\
            "endOffset":10,"highWatermark":9,"lag":1002},\
            {"node":2,"leader":true,"state":"in sync","leaderEpoch":5,"startOffset":3,\
            "endOffset":1012,"highWatermark":1011,"lag":0},\
            {"node":3,"leader":false,"state":"eligible","leaderEpoch":null,"startOffset":null,\
            "endOffset":null,"highWatermark":null,"lag":null}]\
            """);
  }

  @Test
  void lagIsNeverNegativeAndIsUnknownWithoutALeader() {
    TopicPartitionInfo led =
        new TopicPartitionInfo(0, ONE, List.of(ONE, TWO), List.of(ONE, TWO), List.of(), List.of());
    assertThat(ReplicaView.of(led, Map.of(1, progress(1, 5), 2, progress(1, 6))))
        .extracting(ReplicaView::lag)
        .containsExactly(OptionalLong.of(0), OptionalLong.of(0));
    TopicPartitionInfo unled =
        new TopicPartitionInfo(0, null, List.of(ONE), List.of(), List.of(ONE), List.of());
    assertThat(ReplicaView.of(unled, Map.of(1, progress(1, 5))))
        .extracting(ReplicaView::lag)
        .containsExactly(OptionalLong.empty());
  }

  private static Progress progress(int epoch, long end) {
    return new Progress(
        OptionalInt.of(epoch), OptionalLong.of(3), OptionalLong.of(end), OptionalLong.of(end - 1));
  }
}
