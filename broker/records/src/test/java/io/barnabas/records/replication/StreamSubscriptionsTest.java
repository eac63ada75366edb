package io.barnabas.records.replication;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.replica.link.LeaderConnector.FetchPosition;
import io.barnabas.replica.link.LeaderConnector.FetchSessionUpdate;
import io.barnabas.reports.tags.TaggedField;
import java.util.List;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchRequestData.FetchPartition;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.FetchResponseData.FetchableTopicResponse;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.junit.jupiter.api.Test;

class StreamSubscriptionsTest {
  private static final TopicIdPartition PARTITION = new TopicIdPartition(new Uuid(1, 1), 0, "t");

  private final StreamSubscriptions subscriptions =
      new StreamSubscriptions(PeerFetch.Bounds.DEFAULTS);

  private void moveTo(long offset) {
    FetchPosition position = new FetchPosition(PARTITION, 0, offset, 0, 0, 0, -1, false);
    subscriptions.apply(new FetchSessionUpdate(1, List.of(position), List.of(), 500));
  }

  private FetchPartition nextPosition() {
    FetchRequestData request = new FetchRequestData();
    subscriptions.moveChangesInto(request);
    assertThat(subscriptions.hasUnsentChanges()).isFalse();
    return request.topics().getFirst().partitions().getFirst();
  }

  private static FetchResponseData responseTo(FetchPartition position) {
    PartitionData entry = new PartitionData();
    TaggedField.SUBSCRIPTION_ID.putLong(
        entry, TaggedField.SUBSCRIPTION_ID.findLong(position).orElseThrow());
    var topic = new FetchableTopicResponse().setTopicId(PARTITION.topicId());
    return new FetchResponseData().setResponses(List.of(topic.setPartitions(List.of(entry))));
  }

  @Test
  void onlyTheFirstPositionThatIsSentSubscribes() {
    moveTo(1);
    moveTo(2);
    assertThat(TaggedField.SUBSCRIBES.isIn(nextPosition())).isTrue();
    moveTo(3);
    assertThat(TaggedField.SUBSCRIBES.isIn(nextPosition())).isFalse();
  }

  @Test
  void theEntriesOfAnEarlierSubscriptionAreDiscarded() {
    moveTo(1);
    FetchPartition earlier = nextPosition();
    assertThat(subscriptions.currentEntries(responseTo(earlier))).hasSize(1);
    subscriptions.apply(new FetchSessionUpdate(1, List.of(), List.of(PARTITION), 500));
    assertThat(subscriptions.currentEntries(responseTo(earlier))).isEmpty();
    moveTo(1);
    FetchPartition later = nextPosition();
    assertThat(TaggedField.SUBSCRIBES.isIn(later)).isTrue();
    assertThat(subscriptions.currentEntries(responseTo(earlier))).isEmpty();
    assertThat(subscriptions.currentEntries(responseTo(later))).hasSize(1);
  }
}
