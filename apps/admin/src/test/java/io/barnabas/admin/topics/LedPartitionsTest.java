package io.barnabas.admin.topics;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.lang.reflect.Proxy;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListOffsetsResult;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionInfo;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.SslAuthenticationException;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.apache.kafka.common.internals.KafkaFutureImpl;
import org.junit.jupiter.api.Test;

class LedPartitionsTest {
  @Test
  void aDeniedRequestIsNotTakenForAMissingLeader() {
    ApiException denied = new TopicAuthorizationException("denied");
    assertThatThrownBy(() -> offsetsAfter(denied)).isSameAs(denied);
  }

  @Test
  void thePartitionsOfABrokenLeaderAreLeftOut() {
    assertThat(offsetsAfter(new TimeoutException("no response"))).isEmpty();
    assertThat(offsetsAfter(new SslAuthenticationException("expired"))).isEmpty();
  }

  private static Map<TopicPartition, Long> offsetsAfter(ApiException failure) {
    var response = new KafkaFutureImpl<ListOffsetsResult.ListOffsetsResultInfo>();
    response.completeExceptionally(failure);
    var result = new ListOffsetsResult(Map.of(new TopicPartition("t", 0), response));
    Admin admin =
        (Admin)
            Proxy.newProxyInstance(
                Admin.class.getClassLoader(), new Class<?>[] {Admin.class}, (_, _, _) -> result);
    Node leader = new Node(1, "127.0.0.1", 9092);
    var partition = new TopicPartitionInfo(0, leader, List.of(leader), List.of(leader));
    return LedPartitions.of(admin, List.of(new TopicDescription("t", false, List.of(partition))))
        .offsets(OffsetSpec.latest());
  }
}
