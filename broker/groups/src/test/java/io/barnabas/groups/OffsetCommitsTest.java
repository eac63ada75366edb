package io.barnabas.groups;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.message.OffsetCommitResponseData;
import org.apache.kafka.common.message.OffsetCommitResponseData.OffsetCommitResponsePartition;
import org.apache.kafka.common.message.OffsetCommitResponseData.OffsetCommitResponseTopic;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

class OffsetCommitsTest {
  private static final int MANY = 200_000;

  private static OffsetCommitResponseTopic topic(String name, int partition) {
    return new OffsetCommitResponseTopic()
        .setName(name)
        .setPartitions(
            new ArrayList<>(
                List.of(new OffsetCommitResponsePartition().setPartitionIndex(partition))));
  }

  /** Comparing each topic with each other would hold up the coordinator for minutes. */
  @Test
  @Timeout(180)
  void aRequestMayNameManyTopics() {
    OffsetCommitResponseData known = new OffsetCommitResponseData();
    known.topics().add(topic("t0", 0));
    OffsetCommitResponseData unknown = new OffsetCommitResponseData();
    for (int i = 0; i < MANY; i++) {
      unknown.topics().add(topic("t" + i, 1));
    }
    OffsetCommitResponseData all = OffsetCommits.mergeResponses(known, unknown);
    assertThat(all.topics()).hasSize(MANY);
    assertThat(all.topics().getFirst().partitions())
        .extracting(OffsetCommitResponsePartition::partitionIndex)
        .containsExactly(0, 1);
  }
}
